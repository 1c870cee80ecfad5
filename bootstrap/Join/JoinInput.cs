using Cpctl.Api.Contract;
using Cpctl.Bootstrap.Nodes;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Registries;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Signers;

namespace Cpctl.Bootstrap.Join;

/// <summary>The parsed and validated arguments of a join.</summary>
/// <param name="Host">The host of the cluster's endpoint.</param>
/// <param name="Token">The bootstrap token that admits this node.</param>
/// <param name="Pin">The hash of the cluster's CA, which authenticates the server.</param>
/// <param name="Node">Name and address of this node.</param>
public sealed record JoinInput(string Host, int Port, BootstrapToken Token, AuthorityPin Pin, NodeNaming Node, NodeRole Role)
{
    /// <summary>Credentials for registries that the user gave; null when there are none.</summary>
    public DockerConfigCredentials? RegistryCredentials { get; init; }

    /// <summary>The host:port of the API of the cluster to join; an IPv6 host is in brackets.</summary>
    public string Endpoint => Host.Contains(':', StringComparison.Ordinal) ? $"[{Host}]:{Port}" : $"{Host}:{Port}";

    /// <summary>Preflight checks whose errors are downgraded to warnings.</summary>
    public IReadOnlyList<string> Ignored { get; init; } = [];

    /// <summary>Whether the machine is already a running kubeadm worker of this cluster, whose pods must keep running.</summary>
    public bool IsAdoption { get; init; }

    /// <summary>The kubelet settings of an adopted worker's NodePool, needed from the kubelet's first start; null for none.</summary>
    public string? PoolKubelet { get; init; }

    public Uri Url => new($"https://{Endpoint}");

    /// <exception cref="CpctlException">Exit code 2: arguments are malformed. The error lists all of them.</exception>
    public static JoinInput Parse(JoinArguments arguments, NodeNaming node)
    {
        var problems = new List<string>();
        if (!EndpointParser.TryParse(arguments.Endpoint, out var host, out var port))
            problems.Add($"'{arguments.Endpoint}' is not an endpoint: it must be HOST:PORT");
        var token = BootstrapToken.TryParse(arguments.Token);
        if (token is null)
            problems.Add("--token must be six characters, a dot and sixteen characters");
        if (!AuthorityPin.TryParse(arguments.AuthorityHash, out var pin))
            problems.Add("--ca-cert-hash must be sha256: followed by 64 hexadecimal digits");
        if (token is null || problems.Count > 0)
        {
            throw new CpctlException(
                ExitCode.BadInput,
                "the join command is incomplete or was changed",
                string.Join('\n', problems),
                "Copy the complete command that `cpctl token create` prints on a control-plane node."
            );
        }

        return new JoinInput(host, port, token, pin, node, arguments.IsWorker ? NodeRole.Worker : NodeRole.ControlPlane)
        {
            Ignored = arguments.Ignored,
            RegistryCredentials = arguments.RegistryCredentials is { } file ? DockerConfigCredentials.Read(file) : null,
        };
    }
}
