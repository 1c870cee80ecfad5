using System.Text.Json;
using System.Text.Json.Serialization;
using Cpctl.Api.Contract.Configuration;

namespace Cpctl.NodeLocal;

/// <summary>A node's name, role and addresses, and the cluster that it belongs to; kept in /var/lib/cpctl/node.json.</summary>
/// <param name="Name">The Kubernetes node name.</param>
/// <param name="Ip">The address other nodes reach it by.</param>
/// <param name="Role">Control plane or worker.</param>
/// <param name="ClusterId">The cluster's GUID, which is stored with its CA keys.</param>
/// <param name="Endpoint">The cluster's control-plane endpoint, host:port.</param>
/// <param name="RuntimeSocket">Where the node's container runtime listens. Earlier releases wrote null, which means
/// <see cref="RuntimeSockets.Containerd"/>.</param>
public sealed record NodeIdentity(string Name, string Ip, NodeRole Role, Guid ClusterId, string Endpoint, string? RuntimeSocket = null)
{
    /// <summary>The node's address in the other IP family; null in a single-stack cluster.</summary>
    public string? SecondIp { get; init; }

    /// <summary>The addresses in the format of the kubelet's --node-ip: one, or two separated by a comma.</summary>
    [JsonIgnore]
    public string Addresses => SecondIp is null ? Ip : $"{Ip},{SecondIp}";

    /// <summary>The resolv.conf with DNS servers that pods can reach; null for /etc/resolv.conf.</summary>
    public string? ResolverFile { get; init; }

    /// <summary>Reads the identity, or null when the node has none yet.</summary>
    /// <exception cref="InvalidDataException">The file is there and does not hold an identity.</exception>
    public static NodeIdentity? TryLoad(NodePaths paths)
    {
        if (!File.Exists(paths.NodeIdentityFile))
            return null;

        try
        {
            return
                JsonSerializer.Deserialize(File.ReadAllBytes(paths.NodeIdentityFile), NodeJson.Default.NodeIdentity)
                    is { Name: not null, Ip: not null, Endpoint: not null } identity
                ? identity
                : throw new InvalidDataException($"{paths.NodeIdentityFile} is not a node identity: a field is missing");
        }
        catch (JsonException e)
        {
            throw new InvalidDataException($"{paths.NodeIdentityFile} is not a node identity: {e.Message}", e);
        }
    }

    /// <summary>Compares two node identities, ignoring the API endpoint, which can change while the node runs.</summary>
    public bool IsSameNode(NodeIdentity other) => this == other with { Endpoint = Endpoint };

    /// <returns>False if the file already held this identity.</returns>
    public bool Save(NodePaths paths) =>
        AtomicFile.Write(
            paths.NodeIdentityFile,
            JsonSerializer.SerializeToUtf8Bytes(this, NodeJson.Default.NodeIdentity),
            FileModes.Secret
        );
}

[JsonConverter(typeof(JsonStringEnumConverter<NodeRole>))]
public enum NodeRole
{
    [JsonStringEnumMemberName("control-plane")]
    ControlPlane,

    [JsonStringEnumMemberName("worker")]
    Worker,
}
