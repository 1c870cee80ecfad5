using System.CommandLine;
using System.Text;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cli.Options;
using Cpctl.Cli.Remote;
using Cpctl.Cli.Services;
using Cpctl.Cli.Tests.Documentation;
using Cpctl.Cli.Tests.Fuzz;
using Cpctl.NodeLocal.Tests;
using Cpctl.NodeLocal.Tests.Host;
using Cpctl.Workstation.Runner;

namespace Cpctl.Cli.Tests.Remote;

/// <summary>Where each command runs. The API is a server on the loopback address, and no test starts ssh.</summary>
[Trait("Category", "Unit")]
public sealed class PlacementTests : IDisposable
{
    private static readonly byte[] Forbidden = """{"kind": "Status", "reason": "Forbidden", "message": "no", "code": 403}"""u8.ToArray();

    private readonly TemporaryNode _machine = new();
    private readonly FakeHost _host = new();

    private CliServices Services => new(TestConsole.Silent, TimeProvider.System, _host, _machine.Paths);

    private Dictionary<string, Command> Commands =>
        CommandReference
            .Commands(CommandTree.Build(Services))
            .Select(entry => entry.Command)
            .Where(command => command.Action is not null)
            .ToDictionary(CommandNameFormatter.Of, StringComparer.Ordinal);

    public void Dispose() => _machine.Dispose();

    [Fact]
    public void EveryCommand_IsInTheTable_AndFewRunOnlyOnANode()
    {
        Assert.Equal(Commands.Keys.Order(StringComparer.Ordinal), CommandPlacementTable.All.Keys.Order(StringComparer.Ordinal));
        Assert.Equal(
            ["bootstrap", "join", "preflight"],
            CommandPlacementTable
                .All.Where(row => row.Value.Place == CommandLocation.OnlyOnNode)
                .Select(row => row.Key)
                .Order(StringComparer.Ordinal)
        );
    }

    [Fact]
    public void EveryNameInTheTable_IsAnOptionOrArgumentOfItsCommand()
    {
        var unknown =
            from command in Commands
            let row = CommandPlacementTable.All[command.Key]
            from name in row.Inputs.Concat([row.Output, row.OnlyWith?.Flag]).OfType<string>()
            where !command.Value.Options.Concat<Symbol>(command.Value.Arguments).Any(symbol => symbol.Name == name)
            select $"{command.Key} {name}";

        Assert.Empty(unknown);
    }

    [Theory]
    [InlineData("ControlPlane", "", "NodeIfKubeconfig")]
    [InlineData("ControlPlane", "file", "Node")]
    [InlineData("ControlPlane", "on", "Local")]
    [InlineData("ControlPlane", "on cluster", "Node")]
    [InlineData("NamedNode", "on", "Local")]
    [InlineData("NamedNode", "on node", "Node")]
    [InlineData("HereOrNode", "file", "Local")]
    [InlineData("HereOrNode", "node", "Node")]
    [InlineData("NewHost", "file", "Local")]
    [InlineData("NewHost", "file node", "Node")]
    [InlineData("Api", "", "Local")]
    [InlineData("Api", "file", "SshIfApiIsDown")]
    [InlineData("Here", "file cluster", "Local")]
    public void Routing_FollowsThePlaceAndTheOptions(string place, string facts, string route)
    {
        var chosen = CommandRouter.Of(Enum.Parse<CommandLocation>(place), Has("node"), Has("cluster"), Has("file"), Has("on"));

        Assert.Equal(Enum.Parse<CommandRoute>(route), chosen);

        bool Has(string fact) => facts.Split(' ').Contains(fact, StringComparer.Ordinal);
    }

    [Theory]
    [InlineData("restore objects b -i one -n shop --identity=two --node cp2 -y", "restore objects b -n shop -y", "2", null)]
    [InlineData("undelete ns shop -i one --from b --node cp2", "undelete ns shop --from b", "4", null)]
    [InlineData("backup diff -i one --node=cp2 -- b c", "backup diff b c", "2 3", null)]
    [InlineData("restore b -i one --patch p --node cp2 --take-over", "restore b --patch p --take-over", "1 3", null)]
    [InlineData("backup create --node cp2 -o b", "backup create -o b", "", 3)]
    [InlineData("etcd usage --node cp2", "etcd usage", "", null)]
    [InlineData("etcd usage b -i one --node cp2", "etcd usage b", "2", null)]
    public async Task ForwardedCommand_HasNeitherKeysNorTheChoiceOfANode(string line, string sent, string inputs, int? result)
    {
        var parsed = FormerOptionNames.Parse(CommandTree.Build(Services), line.Split(' '));
        var carried = new CommandForwarder(
            Services,
            parsed,
            CommandPlacementTable.All[CommandNameFormatter.Of(parsed.CommandResult.Command)],
            ["--node"]
        );

        var command = await carried.CommandAsync("cp2", access: null, TestContext.Current.CancellationToken);

        Assert.Equal((sent, inputs, result), (string.Join(' ', command.Arguments), string.Join(' ', command.Inputs), command.Result));
        Assert.Equal(line.Contains("-i ", StringComparison.Ordinal), command.Keys is not null);
    }

    [Theory]
    [InlineData("--yes", true)]
    [InlineData("--dry-run", false)]
    public async Task ForwardedCommand_Continues_UnlessItIsADryRun(string flag, bool continues)
    {
        var carried = new CommandForwarder(
            Services,
            CommandTree.Build(Services).Parse(["eject", flag]),
            CommandPlacementTable.All["eject"],
            []
        );

        Assert.Equal(continues, (await carried.CommandAsync(node: null, access: null, TestContext.Current.CancellationToken)).Continues);
    }

    [Theory]
    [InlineData("doctor", 3, "with --cluster-file")]
    [InlineData("eject --yes", 3, "does not permit")]
    [InlineData("restore --in-place --abort --node cp1", 3, "does not permit")]
    [InlineData("restore --in-place --abort", 2, "Name it with --node")]
    [InlineData("backup prune /srv/backups --context x", 2, "Name it with --node")]
    [InlineData("archive list --node cp1", 3, "does not permit")]
    [InlineData("archive list", 2, "Name it with --node")]
    [InlineData("restore b --node cp1", 2, "give --cluster-file")]
    [InlineData("restore b --cluster-file absent.yaml", 2, "Name it with --node")]
    [InlineData("etcd status --node cp1 --host cp1.invalid", 2, "--host does not work with --node")]
    [InlineData("etcd alarms --node cp1 disarm", 2, "Write --node after disarm.")]
    public async Task Command_WithoutTheRightsOrANode_IsRefusedAndCreatesNoPod(string line, int exitCode, string error)
    {
        using var api = Refusing();
        _host.Variables["KUBECONFIG"] = api.WriteKubeconfig(_machine.Paths.At("config"));

        var run = await CommandRun.OfAsync(_machine, _host, line.Split(' '));

        run.AssertError(exitCode, error);
        if (exitCode == 3)
            Assert.StartsWith($"cluster: {api.Address} (context x)\n", run.Error, StringComparison.Ordinal);
        Assert.DoesNotContain(api.Requests, request => request.Contains("/pods", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Command_OnANode_IgnoresBothVariables()
    {
        using var api = Refusing();
        _host.Variables["KUBECONFIG"] = api.WriteKubeconfig(_machine.Paths.At("config"));
        _host.Variables["CPCTL_CLUSTER_FILE"] = _machine.Paths.At("missing.yaml");
        Directory.CreateDirectory(_machine.Paths.StateDirectory);

        var run = await CommandRun.OfAsync(_machine, _host, "archive", "list");

        Assert.Equal((0, 0), (run.ExitCode, api.Requests.Count));
    }

    [Theory]
    [InlineData("token list", "missing", 3)]
    [InlineData("certs rotate etcd", "cluster.kubeconfig", 3)]
    [InlineData("certs rotate etcd", "missing", 2)]
    public async Task Command_WithTheClustersFile_UsesTheKubeconfigBesideIt_UnlessAWriteIsInDoubt(string line, string variable, int code)
    {
        using var api = Refusing();
        api.WriteKubeconfig(_machine.Paths.At("cluster.kubeconfig"));
        _host.Variables["KUBECONFIG"] = _machine.Paths.At(variable);
        _host.Variables["CPCTL_CLUSTER_FILE"] = _machine.Paths.At("cluster.yaml");

        var run = await CommandRun.OfAsync(_machine, _host, line.Split(' '));

        Assert.True(run.ExitCode == code, run.Error);
        Assert.Equal(code == 2, api.Requests.IsEmpty);
    }

    [Fact]
    public async Task Status_TheApiDoesNotServe_TurnsToTheHostsOfTheFile()
    {
        using var api = new DamagedApi(_ => (503, """{"kind": "Status", "code": 503}"""u8.ToArray()));
        api.WriteKubeconfig(_machine.Paths.At("cluster.kubeconfig"));

        // cpctl refuses this address before it starts ssh.
        var hosts = $"{{apiVersion: {CpctlApiGroup.Current}, kind: Hosts, spec: {{hosts: [{{address: 'a;b', role: control-plane}}]}}}}";
        var file = TemporaryNode.Write(_machine.Paths.At("cluster.yaml"), hosts);
        var run = await CommandRun.OfAsync(_machine, _host, "status", "--cluster-file", file);

        Assert.StartsWith("note: the command goes over ssh", run.Error, StringComparison.Ordinal);
        Assert.Contains("a;b is not a host", run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("note", "cp2")]
    [InlineData("kubernetes.io/config.mirror", "cp1")]
    public async Task Command_GoesToTheNodeOfItsPod_UnlessThatIsAMirrorPod(string annotation, string node)
    {
        const string ready = """ "status": {"conditions": [{"type": "Ready", "status": "True"}]} """;
        const string nodes = $$"""{"metadata": {"name": "cp1"}, {{ready}} }, {"metadata": {"name": "cp2"}, {{ready}} }""";
        var pod = $$"""{"metadata": {"name": "p", "annotations": {"{{annotation}}": "x"} }, "spec": {"nodeName": "cp2"} }""";
        using var api = new DamagedApi(path =>
            path.Contains("/nodes?", StringComparison.Ordinal) ? Listing(nodes)
            : path.Contains("/pods?", StringComparison.Ordinal) ? Listing(pod)
            : DamagedApi.NotFound
        );

        var run = await CommandRun.OfAsync(_machine, _host, "eject", "--kubeconfig", api.WriteKubeconfig(_machine.Paths.At("config")));

        Assert.Contains($"the command can't run on {node}", run.Error, StringComparison.Ordinal);

        static (int, byte[]) Listing(string items) => (200, Encoding.UTF8.GetBytes($$"""{"metadata": {}, "items": [{{items}}]}"""));
    }

    /// <param name="nodes">The labelled Nodes; a minus marks one that is not ready, and a star one that is cordoned.</param>
    [Theory]
    [InlineData("cp2 cp1", "", "", "", "cp1")]
    [InlineData("cp1- cp2", "", "", "", "cp2")]
    [InlineData("cp1* cp2", "", "", "", "cp2")]
    [InlineData("cp1* cp2", "", "", "cp1", "cp1")]
    [InlineData("a cp1", "cp1", "", "a", "cp1")]
    [InlineData("cp1 cp2 cp3-", "", "", "cp2 cp3", "cp2")]
    [InlineData("cp1 cp2-", "", "cp2", "cp1", "cp2")]
    [InlineData("cp1", "", "gone", "", "cp1")]
    [InlineData("a cp1-", "cp1", "", "", null)]
    public void NodeSelection_TakesTheRunsNode_ElseAReadyMember(string nodes, string members, string running, string backup, string? chosen)
    {
        KubeNode[] labelled = [.. Names(nodes).Select(NodeOf)];

        if (chosen is null)
            Assert.Throws<CpctlException>(() => Choose());
        else
            Assert.Equal(chosen, Choose());

        string Choose() => TargetNodeSelector.Choose(labelled, Names(members), Names(running), Names(backup));

        static string[] Names(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries);
    }

    private static KubeNode NodeOf(string name) =>
        new()
        {
            Metadata = new ObjectMeta { Name = name.TrimEnd('-', '*') },
            Spec = new KubeNodeSpec { Unschedulable = name.EndsWith('*') },
            Status = new KubeNodeStatus
            {
                Conditions = [new Condition { Type = "Ready", Status = name.EndsWith('-') ? ConditionStatus.False : ConditionStatus.True }],
            },
        };

    private static DamagedApi Refusing() => new(_ => (403, Forbidden));
}
