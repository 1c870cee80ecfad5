using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.DevCluster.Clusters;
using Cpctl.DevCluster.Images;
using Cpctl.DevCluster.Installation;
using Cpctl.DevCluster.Nodes;
using Cpctl.DevCluster.Processes;

namespace Cpctl.DevCluster.Workstations;

/// <summary>
/// This machine as the workstation of <c>cpctl apply</c>: a folder with an ssh key, ssh's configuration and cluster.yaml.
/// </summary>
public sealed class SshWorkstation(Cluster cluster, Toolchain toolchain, Progress progress) : IDisposable
{
    /// <summary>The environment variable that names another program for the workstation's side, such as the .NET tool.</summary>
    private const string ProgramVariable = "CPCTL_WORKSTATION";

    private const string StartSshd = """
        install -d -o admin -m 700 /home/admin/.ssh && cat > /home/admin/.ssh/authorized_keys
        ssh-keygen -q -t ed25519 -N '' -f /etc/ssh/ssh_host_ed25519_key && systemctl enable --now ssh
        """;

    /// <summary>Removes what cpctl is to install. The images stay in containerd's folder, because no registry has them.</summary>
    private const string Strip = """
        set -e
        systemctl disable --now kubelet containerd
        dpkg --force-unsafe-io --force-depends --purge containerd containernetworking-plugins runc nftables
        rm -rf /usr/bin/kubelet /lib/systemd/system/kubelet.service* /etc/containerd /opt/cni /run/containerd
        systemctl daemon-reload
        """;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("cpctl-workstation-");

    public string FilePath => PathOf("cluster.yaml");

    /// <summary>The cpctl that the workstation runs.</summary>
    public string Program { get; set; } = DevPaths.Variable(ProgramVariable) ?? toolchain.Cpctl!.Path;

    /// <summary>Further variables of cpctl's environment.</summary>
    public Dictionary<string, string> Variables { get; } = [];

    public string PathOf(string name) => Path.Combine(_folder.FullName, name);

    /// <summary>Adds a machine that accepts this workstation's key, and whose host key the workstation knows.</summary>
    /// <param name="isBare">True for a machine without containerd, nft, a kubelet and cpctl.</param>
    public async Task<Node> AddAsync(string name, bool isBare, CancellationToken cancellationToken)
    {
        await ConfigureSshAsync(cancellationToken);
        var tools = toolchain with
        {
            NodeImage = await new EngineImages(progress, cancellationToken).HostAsync(toolchain.NodeImage),
            CpctlPackage = isBare ? null : toolchain.CpctlPackage,
        };
        var node = await cluster.AddNodeAsync(name, tools, cancellationToken: cancellationToken);
        var key = await File.ReadAllTextAsync(PathOf("id.pub"), cancellationToken);
        (await node.ExecAsync(["bash", "-c", StartSshd], key, cancellationToken: cancellationToken)).EnsureSuccess();
        if (isBare)
            await node.ShellAsync(Strip, cancellationToken);
        await TrustAsync(node, cancellationToken);
        return node;
    }

    /// <summary>Makes the node's present host key the only one that ssh knows for its address.</summary>
    public async Task TrustAsync(Node node, CancellationToken cancellationToken)
    {
        var key = await node.ReadFileAsync("/etc/ssh/ssh_host_ed25519_key.pub", cancellationToken);
        var others = (await File.ReadAllLinesAsync(PathOf("known_hosts"), cancellationToken)).Where(line =>
            !line.StartsWith($"{node.Address} ", StringComparison.Ordinal)
        );
        await File.WriteAllLinesAsync(PathOf("known_hosts"), [.. others, $"{node.Address} {key.Trim()}"], cancellationToken);
    }

    /// <summary>Writes cluster.yaml with a virtual address. Nodes whose names begin with w are workers.</summary>
    /// <param name="change">Changes the spec of the ControlPlane and that of the Hosts.</param>
    /// <param name="documents">More YAML documents.</param>
    public Task WriteAsync(IEnumerable<Node> nodes, Action<JsonObject, JsonObject>? change = null, string documents = "")
    {
        var controlPlane = ControlPlaneFile.Create(toolchain, $"{cluster.Settings.VirtualAddress}:{ComponentPorts.ApiServer}");
        controlPlane["spec"]!["virtualIP"] = new JsonObject { ["address"] = cluster.Settings.VirtualAddress };
        var spec = new JsonObject
        {
            ["user"] = "admin",
            ["cpctl"] = DevPaths.Variable(ProgramVariable) is null ? null : toolchain.Cpctl!.Path,
            ["kubelet"] = toolchain.Kubernetes.Binary("kubelet"),
            ["hosts"] = new JsonArray([
                .. nodes.Select(node => new JsonObject
                {
                    ["address"] = node.Address,
                    ["role"] = node.Name.StartsWith('w') ? NodeRoles.Worker : NodeRoles.ControlPlane,
                }),
            ]),
        };
        change?.Invoke(controlPlane["spec"]!.AsObject(), spec);
        var hosts = new JsonObject
        {
            ["apiVersion"] = CpctlApiGroup.Current,
            ["kind"] = "Hosts",
            ["spec"] = spec,
        };
        return File.WriteAllTextAsync(FilePath, $"{ControlPlaneFile.Text(controlPlane)}---\n{ControlPlaneFile.Text(hosts)}{documents}");
    }

    /// <summary>Runs a command of cpctl that uses ssh, in the workstation's folder.</summary>
    /// <param name="onLine">Receives each line of the output as it is printed.</param>
    public Task<CommandResult> RunAsync(IEnumerable<string> arguments, Action<string>? onLine, CancellationToken cancellationToken) =>
        new Command(Program, [.. arguments, "--ssh-config", PathOf("ssh_config")])
        {
            WorkingDirectory = _folder.FullName,
            Environment = Variables,
            OnLine = line =>
            {
                progress.Say($"  workstation | {line}");
                onLine?.Invoke(line);
            },
        }.RunAsync(cancellationToken);

    public void Dispose() => _folder.Delete(recursive: true);

    private async Task ConfigureSshAsync(CancellationToken cancellationToken)
    {
        if (File.Exists(PathOf("id")))
            return;
        await new Command("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", PathOf("id")).OutputAsync(cancellationToken);
        await File.WriteAllTextAsync(PathOf("known_hosts"), "", cancellationToken);
        await File.WriteAllTextAsync(
            PathOf("ssh_config"),
            $"IdentityFile {PathOf("id")}\nIdentityAgent none\nUserKnownHostsFile {PathOf("known_hosts")}\nGlobalKnownHostsFile /dev/null\n",
            cancellationToken
        );
    }
}
