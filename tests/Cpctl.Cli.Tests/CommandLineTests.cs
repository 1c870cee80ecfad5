using System.Text.Json.Nodes;
using Cpctl.Bootstrap;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Tests;
using Cpctl.NodeLocal.Tests.Host;

namespace Cpctl.Cli.Tests;

[Trait("Category", "Unit")]
public sealed class CommandLineTests : IDisposable
{
    private const string Token = "abcdef.0123456789abcdef";
    private const string Pin = "sha256:0000000000000000000000000000000000000000000000000000000000000000";
    private readonly TemporaryNode _node = new();
    private readonly FakeHost _host = new();

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData("bootstrap --no-such-option", "--no-such-option", "cpctl bootstrap --help")]
    [InlineData("bootstarp", "bootstarp", "cpctl --help")]
    [InlineData("", "command", "cpctl --help")]
    [InlineData("join", "--token", "cpctl join --help")]
    [InlineData("token", "command", "cpctl token --help")]
    [InlineData("token create --ttl soon", "soon", "cpctl token create --help")]
    [InlineData("token create --ttl -5m", "-5m", "cpctl token create --help")]
    [InlineData("token create --count 3", "--count requires --worker", "cpctl token create --help")]
    [InlineData("node userdata", "--pool", "cpctl node userdata --help")]
    [InlineData("node userdata --pool gpu --count 0", "1 or more", "cpctl node userdata --help")]
    [InlineData("node userdata --pool gpu --format butane", "butane", "cpctl node userdata --help")]
    [InlineData("token delete", "id", "cpctl token delete --help")]
    [InlineData("status -o xml", "xml", "cpctl status --help")]
    [InlineData("verify --timeout soon", "soon", "cpctl verify --help")]
    [InlineData("completion tcsh", "tcsh", "cpctl completion --help")]
    [InlineData("render --config x", "--output", "cpctl render --help")]
    [InlineData("endpoint move", "endpoint", "cpctl endpoint move --help")]
    [InlineData("rollout", "command", "cpctl rollout --help")]
    [InlineData("diff", "--filename", "cpctl diff --help")]
    [InlineData("rollout diff", "from", "cpctl rollout diff --help")]
    [InlineData("rollout diff one", "one", "cpctl rollout diff --help")]
    [InlineData("rollout status -o wide", "wide", "cpctl rollout status --help")]
    [InlineData("certs", "command", "cpctl certs --help")]
    [InlineData("etcd repair --yes", "--yes is not an option", "cpctl etcd repair --help")]
    [InlineData("certs inspect -x", "-x is not an option", "cpctl certs inspect --help")]
    [InlineData("certs inspect", "files", "cpctl certs inspect --help")]
    [InlineData("restore", "backup", "cpctl restore --help")]
    [InlineData("restore --in-place", "backup", "cpctl restore --help")]
    [InlineData("restore b --in-place --patch p", "with kubectl", "cpctl restore --help")]
    [InlineData("restore b --pki d --config c --patch p", "--patch works only with a bundle", "cpctl restore --help")]
    [InlineData("restore --at latest", "backup", "cpctl restore --help")]
    [InlineData("restore --dry-run objects b -n shop --yes", "every option after", "cpctl restore objects --help")]
    [InlineData("restore objects b -n shop --authority-pin abc", "sha256:", "cpctl restore objects --help")]
    [InlineData("backup open b --for soon", "soon", "cpctl backup open --help")]
    [InlineData("backup verify b --dry-run", "--dry-run works only with --drill", "cpctl backup verify --help")]
    [InlineData("restore --abort", "--in-place", "cpctl restore --help")]
    [InlineData("restore b --in-place --node-name cp9", "--in-place", "cpctl restore --help")]
    [InlineData("reset --skip-backup --yes", "--skip-backup works only with --filename", "cpctl reset --help")]
    [InlineData("reset --ssh-config c --yes", "--ssh-config works only with --filename", "cpctl reset --help")]
    [InlineData("reset -f c --cri-socket s", "--cri-socket works only without --filename", "cpctl reset --help")]
    [InlineData("reset --yes -f", "-f", "cpctl reset --help")]
    [InlineData("preflight --ignore swop", "Did you mean swap?", "cpctl preflight --help")]
    [InlineData("bootstrap --ignore etcd-data", "can't be ignored", "cpctl bootstrap --help")]
    [InlineData("restore b --ignore leftovers", "can't be ignored", "cpctl restore --help")]
    [InlineData("preflight --dry-run", "--fix", "cpctl preflight --help")]
    [InlineData("preflight --worker", "--join", "cpctl preflight --help")]
    [InlineData("preflight --join --config x", "--filename", "cpctl preflight --help")]
    [InlineData("kubeconfig", "command", "cpctl kubeconfig --help")]
    [InlineData("kubeconfig user", "name", "cpctl kubeconfig user --help")]
    [InlineData("kubeconfig user jane --ttl soon", "soon", "cpctl kubeconfig user --help")]
    [InlineData("config validate", "file", "cpctl config validate --help")]
    [InlineData("release build i.json --kubernetes v1.30.2", "--etcd", "cpctl release build --help")]
    [InlineData("release build i.json --withdraw v1.30.2", "--reason", "cpctl release build --help")]
    [InlineData("release build i.json --cpctl 0.2.0", "--kubernetes", "cpctl release build --help")]
    [InlineData("release sign i.json", "--key", "cpctl release sign --help")]
    [InlineData("release publish a b", "--public-key", "cpctl release publish --help")]
    [InlineData("release verify x", "--public-key", "cpctl release verify --help")]
    [InlineData("preflight --firewall", "--firewall works only with --join", "cpctl preflight --help")]
    [InlineData("preflight --pod-network", "only with --join", "cpctl preflight --help")]
    [InlineData("preflight --join --pod-subnet 10.244.0.0", "must be a range", "cpctl preflight --help")]
    [InlineData("preflight --join --image x", "--image", "cpctl preflight --help")]
    public async Task Run_BadUsage_NamesItAndTheHelpAndExitsWith2(string line, string named, string help)
    {
        var run = await RunAsync(line);
        run.AssertError(2, named);
        Assert.EndsWith($"See: {help}\n", run.Error, StringComparison.Ordinal);
        Assert.Equal("", run.Output);
    }

    [Theory]
    [InlineData("restore objects -n shop", "no backup was named")]
    [InlineData("restore --in-place --at latest", "no backup was named")]
    [InlineData("backup diff --at 100 --to 200", "no backup was named")]
    [InlineData("bootstrap --config /nonexistent.yaml", "/nonexistent.yaml")]
    [InlineData("bootstrap --manifest /nonexistent.yaml", "/nonexistent.yaml")]
    [InlineData("render --config /nonexistent.yaml --output /nonexistent", "/nonexistent.yaml")]
    [InlineData("join nowhere:port --token x --ca-cert-hash y", "nowhere:port", "--token", "--ca-cert-hash")]
    [InlineData("recover --dry-run quorum --yes", "Write the options after quorum.")]
    [InlineData("etcd alarms --host a disarm", "Write --host after disarm.")]
    [InlineData("etcd status --host a;b", "is not a host")]
    [InlineData("recover", "needs a file or a subcommand")]
    [InlineData("images list --kubeconfig /nonexistent.conf", "--filename")]
    [InlineData("backup list s3://", "does not name a bucket")]
    public async Task Run_InputThatIsMissingOrMalformed_NamesItAndExitsWith2(string line, params string[] named)
    {
        var run = await RunAsync(line);

        run.AssertError(2, named);
    }

    [Theory]
    [InlineData("--help")]
    [InlineData("bootstrap --help")]
    [InlineData("join --help")]
    [InlineData("token create --help")]
    [InlineData("reset --help")]
    [InlineData("restore --help")]
    public async Task Run_Help_DescribesAndExitsWith0(string line)
    {
        var run = await RunAsync(line);
        Assert.Equal((0, ""), (run.ExitCode, run.Error));
        Assert.Contains("Usage:", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Run_Help_HidesWhatIsNotForPeople()
    {
        var help = (await RunAsync("--help")).Output;
        Assert.All(["agent", "operator", "etcd-launch"], hidden => Assert.DoesNotContain($"  {hidden} ", help, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Run_Version_IsTheSameInEveryFormat()
    {
        Assert.Equal($"cpctl {BuildInfo.Version}\n", (await RunAsync("version")).Output);
        Assert.Equal(BuildInfo.Version, JsonNode.Parse((await RunAsync("version -o json")).Output)!["version"]!.GetValue<string>());
        Assert.Contains(BuildInfo.Version, (await RunAsync("version -o yaml")).Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("bash", "complete -o default -F _cpctl cpctl")]
    [InlineData("zsh", "compdef _cpctl cpctl")]
    [InlineData("fish", "complete -c cpctl")]
    public async Task Run_Completion_PrintsAScript(string shell, string expected) =>
        Assert.Contains(expected, (await RunAsync($"completion {shell}")).Output, StringComparison.Ordinal);

    [Theory]
    [InlineData("cpctl b", "bootstrap")]
    [InlineData("cpctl token ", "create")]
    [InlineData("cpctl status -o ", "json")]
    public async Task Run_Suggestion_KnowsWhatComesNext(string typed, string expected)
    {
        var run = await CommandRun.OfAsync(_node, _host, $"[suggest:{typed.Length}]", typed);
        Assert.Contains(expected, run.Output.Split('\n'));
    }

    [Fact]
    public async Task Bootstrap_ConfigWithProblems_NamesAllAndExitsWith2()
    {
        var file = TemporaryNode.Write(
            _node.Paths.At("bad.yaml"),
            "apiVersion: cpctl.dev/v1beta1\nkind: ControlPlane\nspec: {version: newest, colour: blue}\n"
        );
        var run = await CommandRun.OfAsync(_node, _host, "bootstrap", "--config", file);
        run.AssertError(2, "spec.version", "spec.colour", "bad.yaml:3");
    }

    [Fact]
    public async Task Bootstrap_EverythingWrong_TellsAllAtOnceAndChangesNothing()
    {
        _host.IsRoot = false;
        _host.Programs.Clear();
        var run = await RunAsync("bootstrap --config " + GoodConfig());
        run.AssertError(1, "root", "containerd", "kubelet", "nft");
        Assert.Empty(WrittenFiles());
    }

    [Fact]
    public async Task Bootstrap_NodeOfAnotherCluster_IsRefusedWith3()
    {
        new NodeIdentity("other", "10.0.0.9", NodeRole.ControlPlane, Guid.NewGuid(), "10.0.0.9:6443").Save(_node.Paths);
        var run = await RunAsync("bootstrap --config " + GoodConfig());
        run.AssertError(3, "is already node other");
    }

    [Fact]
    public async Task Bootstrap_WhileAnotherRuns_SaysSoWith3()
    {
        using var other = FileLock.TryAcquire(_node.Paths.BootstrapLock);
        var run = await RunAsync("bootstrap --config " + GoodConfig());
        run.AssertError(3, "another cpctl command is running");
    }

    [Theory]
    [InlineData("bootstrap")]
    [InlineData("reset --yes")]
    [InlineData("images load images.tar")]
    public async Task Run_TwoContainerRuntimes_NamesBothAndExitsWith2(string line)
    {
        foreach (var socket in new[] { "/run/containerd/containerd.sock", "/run/crio/crio.sock" })
            TemporaryNode.Write(_node.Paths.At(socket));
        var run = await RunAsync(line);
        run.AssertError(2, "containerd.sock and /run/crio/crio.sock", "--cri-socket");
    }

    [Fact]
    public async Task Join_MachineNotReady_LeavesItAsItWas()
    {
        _host.Programs.Clear();
        var run = await RunAsync($"join 127.0.0.1:1 --token {Token} --ca-cert-hash {Pin}");
        Assert.Equal(1, run.ExitCode);
        Assert.Empty(WrittenFiles());
    }

    [Fact]
    public async Task Status_NothingAnswers_ExitsWith2WithoutKubeconfigAnd4WithOne()
    {
        var absent = _node.Paths.At("absent.conf");
        Assert.Equal(2, (await RunAsync($"status --kubeconfig {absent}")).ExitCode);
        var kubeconfig = TemporaryNode.Write(
            _node.Paths.At("dead.conf"),
            """
            apiVersion: v1
            kind: Config
            current-context: c
            contexts: [{name: c, context: {cluster: c, user: u}}]
            clusters: [{name: c, cluster: {server: "https://127.0.0.1:1"}}]
            users: [{name: u, user: {token: t}}]
            """
        );
        var run = await RunAsync($"status --kubeconfig {kubeconfig}");
        run.AssertError(4, "neither the API nor this node's agent");
    }

    [Fact]
    public async Task Reset_CleanMachine_HasNothingToDo()
    {
        var run = await RunAsync("reset --yes");
        run.AssertOutput(0, "Nothing to do");
        Assert.Empty(WrittenFiles());
    }

    [Fact]
    public async Task Reset_WithoutTerminalAndYes_AsksForYes()
    {
        TemporaryNode.Write(_node.Paths.KubeletConfigFile);
        var run = await RunAsync("reset");
        run.AssertError(2, "--yes");
    }

    [Fact]
    public async Task Reset_DryRun_SaysWhatItWouldDoAndDoesNot()
    {
        TemporaryNode.Write(_node.Paths.KubeletConfigFile);
        var run = await RunAsync("reset --dry-run");
        run.AssertOutput(0, "would");
        Assert.True(File.Exists(_node.Paths.KubeletConfigFile));
    }

    private string GoodConfig() =>
        TemporaryNode.Write(
            _node.Paths.At("cluster.yaml"),
            "apiVersion: cpctl.dev/v1beta1\nkind: ControlPlane\nmetadata: {name: cluster}\nspec: {version: v1.20.2, images: {cpctl: local/cpctl:1}}\n"
        );

    private IEnumerable<string> WrittenFiles() =>
        Directory
            .EnumerateFiles(_node.Paths.Root, "*", SearchOption.AllDirectories)
            .Where(file => !file.EndsWith("cluster.yaml", StringComparison.Ordinal));

    private Task<CommandRun> RunAsync(string line) =>
        CommandRun.OfAsync(_node, _host, line.Split(' ', StringSplitOptions.RemoveEmptyEntries));
}
