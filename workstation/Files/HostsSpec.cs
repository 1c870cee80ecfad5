using System.Text.Json;
using System.Text.Json.Serialization;
using Cpctl.NodeLocal;
using Cpctl.Workstation.Ssh;

namespace Cpctl.Workstation.Files;

/// <summary>The spec of the kind Hosts. Paths are relative to the file's folder.</summary>
/// <param name="User">The ssh user of hosts that name none.</param>
/// <param name="Cpctl">The cpctl for the hosts: a program, or a folder with the files of a release. Null for the running one.</param>
/// <param name="Kubelet">The kubelet for hosts that have none: a program or a URL. Null for Kubernetes' own download.</param>
/// <param name="Images">Archives of images that new hosts load.</param>
/// <param name="Manifests">The files, URLs and charts that become entries in spec.manifests.</param>
/// <param name="RegistryCredentials">Docker's config.json.</param>
/// <param name="Ignore">Preflight checks whose errors are only warnings.</param>
internal sealed record HostsSpec(
    IReadOnlyList<HostEntry> Hosts,
    string? User = null,
    string? Cpctl = null,
    string? Kubelet = null,
    IReadOnlyList<string>? Images = null,
    IReadOnlyList<ManifestSource>? Manifests = null,
    string? RegistryCredentials = null,
    IReadOnlyList<string>? Ignore = null,
    ProxySpec? Proxy = null
);

/// <summary>The proxy through which hosts reach registries, package sources and downloads.</summary>
/// <param name="Url">Null for each host's own setting; empty for no proxy.</param>
/// <param name="NoProxy">Further NO_PROXY entries, besides those set on the host and the cluster's addresses.</param>
internal sealed record ProxySpec(string? Url = null, IReadOnlyList<string>? NoProxy = null);

/// <summary>One machine in the cluster file.</summary>
/// <param name="Name">The node's name; null for the machine's host name.</param>
/// <param name="NodeIP">The node's address, or two with dual stack; null for the one at which ssh reaches it.</param>
internal sealed record HostEntry(
    string Address,
    NodeRole Role,
    string? User = null,
    int? Port = null,
    string? Name = null,
    string? NodeIP = null,
    string? Pool = null,
    string? Zone = null
)
{
    [JsonIgnore]
    public SshTarget Target => new(Address, User, Port);
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(HostsSpec))]
[JsonSerializable(typeof(NodeIdentity))]
internal sealed partial class HostsJson : JsonSerializerContext;
