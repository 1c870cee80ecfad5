using System.Text.Json.Nodes;
using Cpctl.DevCluster.Images;
using Cpctl.DevCluster.Nodes;
using Cpctl.DevCluster.Processes;
using Cpctl.EndToEnd.Tests.Overview;

namespace Cpctl.EndToEnd.Tests.FromWorkstation;

/// <summary>This machine runs a node's commands with only a kubeconfig. No test calls cpctl on the node.</summary>
[Collection(SingleNodeCluster.Collection)]
[Trait("Category", "Nodes")]
public sealed class RunnerTests(SharedCluster cluster) : IAsyncLifetime
{
    private const string Leftovers = """
        ls -d /var/lib/cpctl-run-* /run/cpctl-runs/* 2> /dev/null || true
        systemctl list-units --all --no-legend 'cpctl-run-*'
        kubectl --kubeconfig /etc/kubernetes/admin.conf get pods -n kube-system -l cpctl.dev/run -o name
        """;

    private readonly DirectoryInfo _folder = TemporaryFolder.Create();
    private string _cpctl = "";

    private Node Node => cluster.Nodes[0];

    public async ValueTask InitializeAsync()
    {
        _cpctl = (await CpctlBinary.FindAsync(Log.Progress, Cancellation)).Path;
        await Node.CopyOutAsync("/etc/kubernetes/admin.conf", PathOf("admin.conf"), Cancellation);
    }

    public ValueTask DisposeAsync()
    {
        _folder.Delete(recursive: true);
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task Commands_OfANode_GiveTheirOutputAndExitCode_ButOnlyToAnAdministrator()
    {
        var status = (await RunAsync("etcd status -o json --kubeconfig admin.conf")).Says(0);
        Assert.StartsWith($"cluster: https://{cluster.Endpoint} (", status.Error, StringComparison.Ordinal);
        Assert.Contains($"\nnode: {Node.Name} (through the API)\n", status.Error, StringComparison.Ordinal);
        Assert.Single(JsonNode.Parse(status.Output)!["items"]!.AsArray());
        (await RunAsync("etcd defrag nobody --dry-run --kubeconfig admin.conf")).Says(2, "nobody");
        (await RunAsync($"archive list -o json --node {Node.Name} --kubeconfig admin.conf")).Says(0, "\"items\"");
        Assert.Contains($"checks on {Node.Name}", (await RunAsync("doctor --kubeconfig admin.conf")).Output, StringComparison.Ordinal);

        (await RunAsync("kubeconfig user viewer --cluster-role view -o viewer.conf --kubeconfig admin.conf")).Says(0);
        (await RunAsync($"certs break-glass --node {Node.Name} --kubeconfig viewer.conf")).Says(3, "does not permit");
        (await RunAsync("kubeconfig revoke viewer --kubeconfig admin.conf")).Says(0);
        await NothingStaysAsync();
    }

    [Fact]
    public async Task RestoreObjects_TheTerminalClosesAtTheQuestion_TheSameCommandAttachesAndTheKeyStaysHere()
    {
        await Node.KubectlAsync("create configmap carried --from-literal=colour=blue");
        var recipient = (await RunAsync("backup keygen -o recovery.key")).Says(0).Output.Trim();
        (await RunAsync($"backup create -r {recipient} -o b.tar.age --kubeconfig admin.conf")).Says(0, PathOf("b.tar.age"));
        await Node.KubectlAsync("delete configmap carried");

        await using (var first = await RestoreInTerminalAsync("first"))
        {
            await first.ShowsAsync("Type yes to continue");
            var keys = "grep -rlE 'AGE-SECRET-KEY-1[0-9A-Z]{58}' /var/lib/cpctl-run-*/in /run/cpctl-runs/*.keys; echo $?";
            Assert.Equal("1\n", await Node.BashAsync(keys));
        }

        await using var second = await RestoreInTerminalAsync("second");
        await second.ShowsAsync("attached to the same command", "Type yes to continue");
        await second.TmuxAsync("send-keys", "yes", "Enter");
        await second.ShowsAsync("exit 0");

        Assert.Equal("blue", await Node.KubectlAsync("get configmap carried -o jsonpath='{.data.colour}'"));
        await Node.KubectlAsync("delete configmap carried");
        await NothingStaysAsync();
    }

    private string PathOf(string name) => Path.Combine(_folder.FullName, name);

    private Task<CommandResult> RunAsync(string line) =>
        new Command(_cpctl, line.Split(' ')) { WorkingDirectory = _folder.FullName }.RunAsync(Cancellation);

    private async Task<WatchTerminal> RestoreInTerminalAsync(string name)
    {
        const string restore = "restore objects b.tar.age -i recovery.key -n default --kind configmap --name carried";
        var terminal = new WatchTerminal(PathOf(name));
        var script = $"cd {_folder.FullName}; {_cpctl} {restore} --kubeconfig admin.conf; echo exit $?; read _";
        await terminal.TmuxAsync("new-session", "-d", "-x", "200", "-y", "100", script);
        return terminal;
    }

    private Task NothingStaysAsync() =>
        Eventually.IsEmptyAsync("nothing stays on the node", TimeSpan.FromMinutes(1), () => Node.BashAsync(Leftovers));
}
