using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Bootstrap.Install;
using Cpctl.NodeLocal;

namespace Cpctl.Workstation.Files;

/// <summary>The Hosts object of a cluster file. The file needs no ControlPlane, so it can also list a kubeadm cluster's hosts.</summary>
public sealed class HostsFile
{
    private HostsFile(string path, HostsSpec spec)
    {
        Hosts = spec.Hosts;
        Program = spec.Cpctl is { } name ? Path.GetFullPath(name, Path.GetDirectoryName(Path.GetFullPath(path))!) : null;
    }

    internal IReadOnlyList<HostEntry> Hosts { get; }

    /// <summary>The name, or else the address, of each control-plane host.</summary>
    public IEnumerable<string> ControlPlaneHosts =>
        Hosts.Where(host => host.Role == NodeRole.ControlPlane).Select(host => host.Name ?? host.Address);

    /// <summary>The full path of the cpctl binary to install on the hosts; null for the running binary.</summary>
    internal string? Program { get; }

    /// <summary>Where <c>cpctl apply</c> writes the kubeconfig of a file's cluster.</summary>
    public static string KubeconfigOf(string path) => Path.ChangeExtension(Path.GetFullPath(path), ".kubeconfig");

    /// <exception cref="CpctlException">The file is missing or invalid, or has no Hosts (exit code 2).</exception>
    public static async Task<HostsFile> ReadAsync(string path, CancellationToken cancellationToken) =>
        (await ConfigFile.ReadChangesAsync(path, cancellationToken)).Hosts is { } hosts
            ? new HostsFile(path, Parse(hosts))
            : throw new CpctlException(
                ExitCode.BadInput,
                $"{path} names no machines",
                "it has no Hosts",
                "Add a document of kind Hosts; `cpctl apply --help` shows one."
            );

    /// <summary>Parses a Hosts spec that has passed the schema, and fills in each host's ssh user.</summary>
    internal static HostsSpec Parse(JsonObject fields)
    {
        var spec = fields.Deserialize(HostsJson.Default.HostsSpec)!;
        return spec with { Hosts = [.. spec.Hosts.Select(host => host with { User = host.User ?? spec.User })] };
    }
}
