using System.Net;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cli.Rollout;
using Cpctl.Cli.Terminal;
using Cpctl.KubeClient;

namespace Cpctl.Cli.Tests.Rollout;

[Trait("Category", "Unit")]
public sealed class RolloutStatusTests : IDisposable
{
    private readonly SimulatedRollout _simulation = new();

    private RolloutStatusHandler Handler => new(_simulation.Api, _simulation.Console, _simulation.Time);

    public void Dispose() => _simulation.Dispose();

    [Fact]
    public async Task Show_InTheMiddle_TellsWhereEachNodeIsAndWhy()
    {
        _simulation.Put("RollingOut", "True", "1 of 3 nodes run revision 5; cp2 applies revision 5", latest: 5);
        _simulation.PutNode("cp1", target: 5, runs: 5);
        _simulation.PutNode("cp2", target: 5, runs: 4, message: "kube-apiserver-r5 has not started yet");
        _simulation.PutNode("cp3", target: 4, runs: 4);
        _simulation.PutNode("w1", target: 0, runs: null, role: NodeRoles.Worker);

        Assert.Equal(0, await ShowAsync());

        Assert.Equal(
            """
            revision 5: rolling out: 1 of 3 nodes run revision 5; cp2 applies revision 5

            NODE   STATE      REVISION   TARGET   WHY
            cp1    done       5          5        -
            cp2    applying   4          5        kube-apiserver: kube-apiserver-r5 has not started yet
            cp3    waiting    4          4        waits until the other nodes are done

            """,
            _simulation.Output.ToString()
        );
    }

    [Fact]
    public async Task Show_RevisionFailed_GivesTheReasonAndExitsWith1()
    {
        _simulation.Put("RevisionFailed", "False", "revision 5 failed on cp1", latest: 5);
        _simulation.PutNode("cp1", target: 5, runs: 4, failed: 5);

        Assert.Equal(1, await ShowAsync(OutputFormat.Json));

        Assert.Equal("failed", (string?)_simulation.Json["phase"]);
        Assert.Contains("unknown flag", (string?)_simulation.Json["nodes"]![0]!["why"], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("rollingOut", "RollingOut", 1, "rollingOut", 0)]
    [InlineData("failed", "ChangeFailed", 1, "failed", 1)]
    [InlineData("failed", "ChangeFailed", 0, "pending", 0)]
    public async Task Show_ControlPlaneIsDoneAndWorkersAreNot_IsNotComplete(
        string line,
        string reason,
        int seen,
        string phase,
        int exitCode
    )
    {
        PutCompleteRollout();
        var cluster = _simulation.ControlPlane;
        cluster.Status!.Conditions =
        [
            .. cluster.Status.Conditions,
            new()
            {
                Type = "RolloutsComplete",
                Status = "False",
                Reason = reason,
            },
        ];
        cluster.Status.Rollouts =
        [
            new()
            {
                Name = "workers",
                Phase = line,
                Message = "w1",
                Total = 3,
                ObservedGeneration = seen,
            },
        ];
        _simulation.Api.Put(ResourceTypes.ControlPlanes, cluster);

        Assert.Equal(exitCode, await ShowAsync(OutputFormat.Json));
        Assert.Equal((phase, line), ((string?)_simulation.Json["phase"], (string?)_simulation.Json["changes"]![0]!["phase"]));

        await ShowAsync();
        Assert.Matches(@"\nworkers +[a-z ]+ 0/3 +w1\n", _simulation.Output.ToString());
    }

    [Fact]
    public async Task Show_SpecIsInvalid_BlamesNoRevision()
    {
        _simulation.Put("RollingOut", "True", "0 of 1 nodes run revision 5", latest: 5);
        _simulation.PutNode("cp1", target: 4, runs: 4);
        var cluster = _simulation.ControlPlane;
        var progressing = cluster.Status!.Conditions[0];
        cluster.Status.Conditions = [progressing, progressing with { Type = "SpecValid", Status = "False", Message = "no such version" }];
        _simulation.Api.Put(ResourceTypes.ControlPlanes, cluster);

        Assert.Equal(1, await ShowAsync());

        Assert.StartsWith("failed: the spec gets no revision: no such version\n", _simulation.Output.ToString(), StringComparison.Ordinal);
        Assert.DoesNotContain("failed elsewhere", _simulation.Output.ToString(), StringComparison.Ordinal);
    }

    /// <summary>As right after `cpctl rollout resume`, which tells the user to watch. An update that is held stays paused.</summary>
    [Theory]
    [InlineData(false, "rollingOut")]
    [InlineData(true, "paused")]
    public async Task Show_ConditionSaysPausedAndNobodyPauses_GoesOnUnlessAnUpdateIsHeld(bool isHeld, string expected)
    {
        _simulation.Put("Paused", "False", "the rollout is paused", latest: 5);
        var cluster = _simulation.ControlPlane;
        cluster.Spec.Updates = new UpdatesSpec { Hold = isHeld };
        cluster.Status!.Updates = new UpdatesStatus { Target = new UpdateTarget { Kubernetes = cluster.Spec.Version } };
        _simulation.Api.Put(ResourceTypes.ControlPlanes, cluster);

        await ShowAsync(OutputFormat.Json);

        Assert.Equal(expected, (string?)_simulation.Json["phase"]);
    }

    [Theory]
    [InlineData("AsExpected", "False", 1, "complete")]
    [InlineData("Paused", "False", 1, "paused")]
    [InlineData("RollingOut", "True", 1, "rollingOut")]
    [InlineData("Starting", "Unknown", 1, "pending")]
    [InlineData("AsExpected", "False", 2, "pending")]
    [InlineData("RevisionPending", "True", 1, "pending")]
    public async Task Show_Condition_IsThePhase(string reason, string status, long generation, string expected)
    {
        _simulation.Put(reason, status, "so it is", latest: 5, paused: reason == "Paused", generation: generation);

        await ShowAsync(OutputFormat.Json);

        Assert.Equal(expected, (string?)_simulation.Json["phase"]);
    }

    [Theory]
    [InlineData("generation 2 of the spec has no revision yet: no key", "generation 2 of the spec has no revision yet: no key")]
    [InlineData("revision 5 was deleted", "generation 2 of the spec has no revision yet (revision 5 was deleted)")]
    public async Task Show_PendingGeneration_SaysSoOnce(string message, string expected)
    {
        _simulation.Put("RevisionPending", "True", message, latest: 5, generation: 2);

        await ShowAsync(OutputFormat.Json);

        Assert.Equal(expected, (string?)_simulation.Json["reason"]);
    }

    [Fact]
    public async Task Show_ConditionIsOlderThanWhatANodeIsTold_IsNotComplete()
    {
        _simulation.Put("AsExpected", "False", "every node runs revision 5", latest: 5);
        _simulation.PutNode("cp1", target: 6, runs: 5);

        await ShowAsync(OutputFormat.Json);

        Assert.Equal("rollingOut", (string?)_simulation.Json["phase"]);
    }

    [Fact]
    public async Task Show_SilentNode_SaysSinceWhen()
    {
        _simulation.Put("RollingOut", "True", "…", latest: 5);
        _simulation.PutNode("cp1", target: 4, runs: 4);
        _simulation.Time.Advance(TimeSpan.FromMinutes(5));
        _simulation.Put("RollingOut", "True", "…", latest: 5);

        await ShowAsync(OutputFormat.Json);

        Assert.Equal("silent", (string?)_simulation.Json["nodes"]![0]!["state"]);
        Assert.Contains("12:00:00Z", (string?)_simulation.Json["nodes"]![0]!["why"], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Watch_UntilItIsOver_TellsEachStepOnceAndExitsWith0()
    {
        _simulation.Put("RollingOut", "True", "0 of 1 nodes run revision 5", latest: 5);
        _simulation.PutNode("cp1", target: 5, runs: 4);
        var watching = WatchAsync();
        _simulation.Time.Advance(TimeSpan.FromSeconds(1));
        _simulation.Time.Advance(TimeSpan.FromSeconds(1));
        PutCompleteRollout();

        Assert.Equal(0, await _simulation.PassAsync(watching));
        Assert.Equal(
            ["revision 5: rolling out: 0 of 1 nodes run revision 5", "revision 5: complete: every node runs revision 5"],
            _simulation.Error.ToString().Split('\n', StringSplitOptions.RemoveEmptyEntries)
        );
    }

    [Theory]
    [InlineData("RevisionFailed", "failed")]
    [InlineData("Paused", "paused")]
    public async Task Watch_ItWillNotEnd_ExitsWith1(string reason, string phase)
    {
        _simulation.Put(reason, "False", "so it is", latest: 5, paused: reason == "Paused");

        var code = await WatchAsync();

        Assert.Equal(1, code);
        Assert.Contains(phase, _simulation.Error.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Watch_TimeIsOver_ExitsWith1()
    {
        _simulation.Put("RollingOut", "True", "slow", latest: 5);

        Assert.Equal(1, await WatchAsync(TimeSpan.Zero));
    }

    /// <summary>Who may only read is refused for that, which explains nothing about operators.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Show_NobodyRenewsTheStatus_IsStalledAndExitsWith1(bool mayWrite)
    {
        PutCompleteRollout();
        _simulation.Time.Advance(TimeSpan.FromSeconds(20));
        const string Refusal =
            "controlplanes.cpctl.dev \"cluster\" is forbidden: User \"viewer\" cannot patch resource \"controlplanes/status\"";
        if (!mayWrite)
            RefuseWrites(HttpStatusCode.Forbidden, "Forbidden", Refusal);

        Assert.Equal(1, await _simulation.PassAsync(ShowAsync(OutputFormat.Json)));

        Assert.Equal("stalled", (string?)_simulation.Json["phase"]);
        Assert.Contains(
            "no operator works: the status was last renewed at 2026-01-01 12:00:00Z by the operator on cp1",
            (string?)_simulation.Json["reason"],
            StringComparison.Ordinal
        );
        Assert.DoesNotContain("refused", (string?)_simulation.Json["reason"], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Show_AnAgentHasSeenTheSilence_IsStalledWithoutWaiting()
    {
        _simulation.Put("OperatorSilent", "Unknown", "no operator is working", latest: 5);
        _simulation.PutNode("cp1", target: 5, runs: 5);
        _simulation.Time.Advance(TimeSpan.FromSeconds(30));

        Assert.Equal(1, await _simulation.PassAsync(ShowAsync(OutputFormat.Json)));

        Assert.Equal(("stalled", ""), ((string?)_simulation.Json["phase"], _simulation.Error.ToString()));
    }

    /// <summary>Agents' reports are refused as well, so nothing in the API says why: the command finds out by itself.</summary>
    [Fact]
    public async Task Show_AWebhookRefusesEveryWrite_NamesItAndWhatToDo()
    {
        PutCompleteRollout();
        _simulation.Time.Advance(TimeSpan.FromSeconds(20));
        RefuseWrites(
            HttpStatusCode.InternalServerError,
            "InternalError",
            "Internal error occurred: failed calling webhook \"all.example.com\": failed to call webhook: "
                + "Post \"https://all.default.svc:443/\": connection refused"
        );

        Assert.Equal(1, await _simulation.PassAsync(ShowAsync(OutputFormat.Json)));

        var reason = (string?)_simulation.Json["reason"];
        Assert.Contains(
            "writes are refused: the API server can't call the admission webhook \"all.example.com\"",
            reason,
            StringComparison.Ordinal
        );
        Assert.Contains("delete its configuration", reason, StringComparison.Ordinal);
    }

    /// <summary>The clocks of this machine and of the operator's differ: that says nothing.</summary>
    [Theory]
    [InlineData(-3600)]
    [InlineData(3600)]
    public async Task Show_TheStatusIsRenewedByAnotherClock_IsBelieved(int seconds)
    {
        PutRenewed(seconds);
        var showing = ShowAsync(OutputFormat.Json);
        _simulation.Time.Advance(TimeSpan.FromSeconds(1));
        PutRenewed(seconds);

        Assert.Equal(0, await _simulation.PassAsync(showing));
        Assert.Equal("complete", (string?)_simulation.Json["phase"]);
    }

    [Fact]
    public async Task Watch_CompleteByAnOperatorThatIsGone_EndsOnlyWhenAnotherSaysSo()
    {
        PutCompleteRollout();
        _simulation.Time.Advance(TimeSpan.FromMinutes(1));
        var watching = WatchAsync();
        for (var i = 0; i < 40; i++)
        {
            _simulation.Time.Advance(TimeSpan.FromSeconds(1));
            await Task.Yield();
        }

        Assert.False(watching.IsCompleted);
        Assert.Contains("no operator works", _simulation.Error.ToString(), StringComparison.Ordinal);
        _simulation.Put("AsExpected", "False", "every node runs revision 5", latest: 5);

        Assert.Equal(0, await _simulation.PassAsync(watching));
    }

    private void PutCompleteRollout()
    {
        _simulation.Put("AsExpected", "False", "every node runs revision 5", latest: 5);
        _simulation.PutNode("cp1", target: 5, runs: 5);
    }

    private void RefuseWrites(HttpStatusCode status, string reason, string message) =>
        _simulation.Api.Refuse = (verb, _) => verb is "get" or "list" ? null : new KubernetesApiException(status, reason, message);

    private void PutRenewed(int seconds)
    {
        _simulation.Put("AsExpected", "False", "every node runs revision 5", latest: 5);
        var controlPlane = _simulation.ControlPlane;
        controlPlane.Status!.RenewedAt += TimeSpan.FromSeconds(seconds);
        _simulation.Api.Put(ResourceTypes.ControlPlanes, controlPlane);
    }

    private Task<int> ShowAsync(OutputFormat format = OutputFormat.Table) =>
        Handler.ShowAsync(format, TestContext.Current.CancellationToken);

    private Task<int> WatchAsync(TimeSpan? timeout = null) =>
        Handler.WatchAsync(OutputFormat.Table, timeout, TestContext.Current.CancellationToken);
}
