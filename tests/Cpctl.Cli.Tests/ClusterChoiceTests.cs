using Cpctl.Api.Contract;
using Cpctl.Cli.Services;
using Cpctl.Cli.Tests.Documentation;
using Cpctl.Cli.Tests.Fuzz;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Tests;
using Cpctl.NodeLocal.Tests.Host;

namespace Cpctl.Cli.Tests;

/// <summary>Which cluster a command uses. HOME and KUBECONFIG are those of the fake host, so no test reads the developer's files.</summary>
[Trait("Category", "Unit")]
public sealed class ClusterChoiceTests : IDisposable
{
    private readonly TemporaryNode _node = new();
    private readonly FakeHost _host = new();

    public void Dispose() => _node.Dispose();

    private CliServices Services => new(TestConsole.Silent, TimeProvider.System, _host, _node.Paths);

    [Theory]
    [InlineData("option variable admin home", null, "option.invalid", false)]
    [InlineData("variable admin home", null, "variable.invalid", false)]
    [InlineData("admin home", null, "admin.invalid", true)]
    [InlineData("home", null, "home.invalid", false)]
    [InlineData("option", "other", "other.invalid", false)]
    [InlineData("variable", "other", "other.invalid", false)]
    [InlineData("admin", "other", "other.invalid", false)]
    [InlineData("home", "other", "other.invalid", false)]
    public void AccessOf_TakesTheFirstSource_AndOnlyAdminConfIsTheNodesOwn(string sources, string? context, string server, bool isOwn)
    {
        foreach (var source in sources.Split(' '))
            Provide(source, $"http://{source}.invalid:6443");
        var cluster = new ClusterTarget(sources.StartsWith("option", StringComparison.Ordinal) ? _node.Paths.At("option") : null, context);

        var access = ClusterConnection.AccessOf(Services, cluster);

        Assert.Equal((server, context ?? "usual"), (access.Endpoints[0].Host, access.Context));
        Assert.Equal((isOwn, isOwn ? 2 : 1), (ClusterConnection.IsOwn(Services, cluster), access.Endpoints.Count));
    }

    [Fact]
    public void AccessOf_OnAWorker_FollowsTheHomeFileToAnotherClusterOnlyWithAContext()
    {
        Provide("home", "http://home.invalid:6443");
        new NodeIdentity("w1", "10.0.0.5", NodeRole.Worker, Guid.Empty, "own.invalid:6443").Save(_node.Paths);

        var refusal = Assert.Throws<CpctlException>(() => ClusterConnection.AccessOf(Services, new ClusterTarget()));

        Assert.Contains("--context usual", refusal.Remedy, StringComparison.Ordinal);
        Assert.Equal("home.invalid", ClusterConnection.AccessOf(Services, new ClusterTarget(Context: "usual")).Endpoints[0].Host);
        Provide("home", "http://own.invalid:6443");
        Assert.Equal("own.invalid", ClusterConnection.AccessOf(Services, new ClusterTarget()).Endpoints[0].Host);
    }

    [Theory]
    [InlineData("token list", 0, true)]
    [InlineData("token list --context usual", 0, true)]
    [InlineData("token list --context typo", 2, false)]
    [InlineData("backup prune", 2, false)]
    [InlineData("for-workstation dns", 2, false)]
    [InlineData("reset --yes", 0, false)]
    public async Task Command_WithOnlyAHomeFile_UsesItUnlessItActsOnThisMachine(string line, int exitCode, bool isAsked)
    {
        using var api = new DamagedApi(_ => (200, """{"metadata": {}, "items": []}"""u8.ToArray()));
        Provide("home", api.Address);

        var run = await CommandRun.OfAsync(_node, _host, line.Split(' '));

        Assert.Equal((exitCode, isAsked), (run.ExitCode, !api.Requests.IsEmpty));
    }

    [Theory]
    [InlineData("token delete abcdef", "cluster: SERVER (context usual)")]
    [InlineData("backup prune", "cluster: SERVER (context usual)")]
    [InlineData("rollout undo", "cluster: https://own.invalid:6443 (node cp1)")]
    [InlineData("rollout undo --node cp2", "cluster: SERVER (context usual)")]
    [InlineData("join lb.invalid:6443 --token x --ca-cert-hash y", "cluster: lb.invalid:6443 (to join)")]
    [InlineData("backup verify /nonexistent.tar --drill --dry-run", "cluster: https://own.invalid:6443 (node cp1)")]
    [InlineData("backup verify /nonexistent.tar", null)]
    [InlineData("token list", null)]
    [InlineData("reset --help", null)]
    public async Task Write_NamesItsClusterFirstAndOnce_AndAReadDoesNot(string line, string? expected)
    {
        using var api = new DamagedApi(_ => DamagedApi.NotFound);
        Provide("variable", api.Address);
        new NodeIdentity("cp1", "10.0.0.1", NodeRole.ControlPlane, Guid.Empty, "own.invalid:6443").Save(_node.Paths);

        var run = await CommandRun.OfAsync(_node, _host, line.Split(' '));

        var lines = run.Error.Replace(api.Address, "SERVER", StringComparison.Ordinal).Split('\n');
        Assert.Equal(expected, lines[0].StartsWith("cluster: ", StringComparison.Ordinal) ? lines[0] : null);
        Assert.DoesNotContain(lines.Skip(1), later => later.StartsWith("cluster: ", StringComparison.Ordinal));
    }

    [Fact]
    public void EveryCommandWithKubeconfig_HasContext()
    {
        var commands = CommandReference.Commands(CommandTree.Build(Services)).ToList();

        Assert.Contains("cpctl status", With("--context"));
        Assert.Equal(With("--kubeconfig"), With("--context"));

        IEnumerable<string> With(string name) =>
            commands.Where(entry => entry.Command.Options.Any(option => option.Name == name)).Select(entry => entry.Path);
    }

    private void Provide(string source, string server)
    {
        var file = source switch
        {
            "admin" => _node.Paths.AdminKubeconfig,
            "home" => _node.Paths.At("home/.kube/config"),
            _ => _node.Paths.At(source),
        };
        _host.Variables["HOME"] = _node.Paths.At("home");
        if (source == "variable")
            _host.Variables["KUBECONFIG"] = file;
        TemporaryNode.Write(
            file,
            $$"""
            current-context: usual
            contexts: [{name: usual, context: {cluster: a} }, {name: other, context: {cluster: b} }]
            clusters: [{name: a, cluster: {server: "{{server}}"} }, {name: b, cluster: {server: "http://other.invalid:6443"} }]
            """
        );
    }
}
