using Cpctl.Agent.Tests.Simulated;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Registries;
using Cpctl.StaticPods.Rollouts;
using Cpctl.TestSupport;

namespace Cpctl.Agent.Tests.MainLoop;

/// <summary>The real agent gets another mirror or password. Its runtime pulls with any but "typo".</summary>
[Trait("Category", "Unit")]
public sealed class RegistrySettingsUpdaterTests : IDisposable
{
    private readonly Simulation _node = new();
    private string? _version;

    private string Mirror =>
        new Uri(File.ReadAllText(Path.Combine(_node.Paths.RegistryHostsDirectory, "registry.k8s.io/hosts.toml")).Split('"')[1]).Host;

    private string? Password => DockerConfigCredentials.Read(_node.Paths.RegistryCredentialsFile).For("registry.k8s.io/pause:1")?.Auth;

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData("proven", "cp1", "new")]
    [InlineData("proven", "cp2", "old")]
    [InlineData("paused", "cp1", "old")]
    [InlineData("refused", "cp1", "old")]
    public async Task Mirror_Changed_IsUsedOnlyInTheNodesTurn(string state, string turn, string expected)
    {
        await InstallAsync();
        _node.Kill();

        await OfferAsync("new", turn, state);

        Assert.Equal(expected, Mirror);
        Assert.Equal(expected == "new" ? 1 : 0, Line().Updated);
    }

    [Fact]
    public async Task Mirror_BreaksAPull_IsTakenBackUntilARetry()
    {
        await InstallAsync();

        await OfferAsync("typo", "cp1");
        await OfferAsync("typo", "cp1");

        Assert.Equal(("old", BatchRolloutSummary.Failed, 2), (Mirror, Line().Phase, _node.Node.Cri.Pulled.Count));
        Assert.Contains("pause@sha256:1 can't be pulled any more", Line().Message, StringComparison.Ordinal);

        _node.Node.Cri.ReachesRegistry = () => true;
        _node.Api.ControlPlane!.Metadata.Annotations = new Dictionary<string, string> { [BatchRolloutSummary.RetryAnnotation] = "1" };
        await _node.TurnAsync();
        Assert.Equal(("typo", BatchRolloutSummary.Complete), (Mirror, Line().Phase));
    }

    [Fact]
    public async Task Mirror_NothingCouldBePulledBefore_IsUsed()
    {
        await InstallAsync();
        _node.Node.Cri.ReachesRegistry = () => false;

        await OfferAsync("new", "cp1");

        Assert.Equal("new", Mirror);
    }

    [Fact]
    public async Task Mirror_RuntimeStopsDuringTheProof_HasNotPassed()
    {
        await InstallAsync();
        _node.Node.Cri.ReachesRegistry = () => Mirror == "new" ? throw new CriException("no socket", isUnreachable: true) : true;

        await OfferAsync("new", "cp1");
        _node.Kill();
        await OfferAsync("new", "cp2");

        Assert.Equal(("old", BatchRolloutSummary.RollingOut), (Mirror, Line().Phase));
    }

    [Fact]
    public async Task Mirror_RevisionWaitsForAnImage_IsUsedWithoutATurnDespiteAPause()
    {
        await InstallAsync();
        _node.Node.AbsentImages.Add("cpctl:next");
        _node.Offer(Simulation.Next(Simulation.First, spec => spec, "cpctl:next"));
        await _node.UntilAsync(() => _node.Report!.Waiting?.Contains("can't be pulled", StringComparison.Ordinal) == true);

        await OfferAsync("new", "cp2", "paused");

        Assert.Equal("new", Mirror);
        Assert.Equal(["cpctl:next", "cpctl:next"], _node.Node.Cri.Pulled);
    }

    [Theory]
    [InlineData("proven", "cp1", "old new", "new")]
    [InlineData("proven", "cp2", "old new", "old")]
    [InlineData("paused", "cp1", "old new", "old")]
    [InlineData("refused", "cp1", "old new", "old")]
    [InlineData("paused", "cp2", "new", "new")]
    [InlineData("refused", "cp2", "new", "new")]
    [InlineData("proven", "cp2", "neither", "old")]
    public async Task Password_Changed_WaitsForTheNodesTurnUnlessTheOldOneIsRevoked(
        string state,
        string turn,
        string valid,
        string expected
    )
    {
        await InstallWithPasswordAsync();
        _node.Node.Cri.Accepts = given => valid.Split(' ').Contains(given?.Auth);

        OfferPassword("new", "2");
        await OfferAsync("old", turn, state);

        Assert.Equal((expected, expected == "new" ? 1 : 0), (Password, Line().Updated));
    }

    [Fact]
    public async Task Password_Wrong_StopsAtTheFirstNodeUntilItIsCorrected()
    {
        await InstallWithPasswordAsync();

        OfferPassword("typo", "2");
        await OfferAsync("old", "cp1");
        await OfferAsync("old", "cp1");

        Assert.Equal(("old", BatchRolloutSummary.Failed, 2), (Password, Line().Phase, _node.Node.Cri.Pulled.Count));
        Assert.Contains("with the new credentials: the registry refuses access", Line().Message, StringComparison.Ordinal);

        OfferPassword("new", "3");
        await OfferAsync("old", "cp1");
        Assert.Equal(("new", BatchRolloutSummary.Complete), (Password, Line().Phase));
    }

    [Fact]
    public async Task Password_OldOneIsRevokedDuringAPause_IsTakenAtTheNextCheck()
    {
        await InstallWithPasswordAsync();
        OfferPassword("new", "2");
        await OfferAsync("old", "cp2", "paused");

        _node.Node.Cri.Accepts = given => given?.Auth == "new";
        await _node.UntilAsync(() => Password == "new");

        Assert.Equal(3, _node.Node.Cri.Pulled.Count);
    }

    [Fact]
    public async Task Password_SecretIsRewrittenOrTheAgentRestarts_NeedsNoTurn()
    {
        await InstallWithPasswordAsync();

        OfferPassword("old", "2");
        await OfferAsync("old", "cp2", "paused");
        _node.Kill();
        await _node.TurnAsync();

        Assert.Equal((BatchRolloutSummary.Complete, 0), (Line().Phase, _node.Node.Cri.Pulled.Count));
    }

    [Fact]
    public async Task Password_RevisionWaitsForAnImage_IsUsedWithoutATurnDespiteAPause()
    {
        await InstallWithPasswordAsync();
        _node.Node.AbsentImages.Add("cpctl:next");
        _node.Offer(Simulation.Next(Simulation.First, spec => spec, "cpctl:next"));
        await _node.UntilAsync(() => _node.Report!.Waiting?.Contains("can't be pulled", StringComparison.Ordinal) == true);

        OfferPassword("new", "2");
        await OfferAsync("old", "cp2", "paused");

        Assert.Equal("new", Password);
    }

    private async Task InstallWithPasswordAsync()
    {
        await InstallAsync();
        OfferPassword("old", "1");
        await OfferAsync("old", "cp1");
        _node.Node.Cri.Accepts = given => given?.Auth != "typo";
        _node.Node.Cri.Pulled.Clear();
    }

    private void OfferPassword(string password, string version)
    {
        var file = DockerConfigCredentials.Parse($$"""{"auths": {"registry.k8s.io": {"auth": "{{password}}"} } }""");
        _node.Memory.PendingCredentials = new(_version = version, file);
    }

    private async Task InstallAsync()
    {
        await _node.AfterFirstRevisionAsync();
        await OfferAsync("old", "cp2");
        _node.Node.Cri.Digests.Add("registry.k8s.io/pause@sha256:1");
        _node.Node.Cri.ReachesRegistry = () => Mirror != "typo";
    }

    private async Task OfferAsync(string mirror, string turn, string state = "proven")
    {
        var cluster = Waves.Cluster(state);
        cluster.Spec.Registries = [new() { Host = "registry.k8s.io", Mirrors = [$"http://{mirror}"] }];
        cluster.Status!.Conditions = [.. cluster.Status.Conditions, new() { Type = ConditionTypes.RolloutsComplete }];
        cluster.Status.Rollouts =
        [
            BatchRolloutTracker.Line(BatchRolloutSummary.Registries, cluster, new BatchRolloutStep.Assign([turn]), 0, 2, [turn]),
        ];
        _node.Api.ControlPlane = cluster;
        await _node.TurnAsync();
    }

    /// <summary>The line that the operator derives from the agent's report.</summary>
    private BatchRolloutSummary Line() =>
        RegistryRollout.Line(_node.Api.ControlPlane!, [Waves.Observed(_node.Report!.Node)], Waves.Now, _version)!;
}
