using System.Text.Json.Nodes;
using Cpctl.Agent.Tests.Simulated;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.NodeLocal;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Rendering.Components;

namespace Cpctl.Agent.Tests.MainLoop;

/// <summary>A kubelet that is down does not make a revision fail, unless the revision caused it.</summary>
[Trait("Category", "Unit")]
public sealed class KubeletSimulationTests : IDisposable
{
    private static readonly Revision ServerChanged = Simulation.Next(Simulation.First, spec => spec with { Version = "v1.21.0" });

    private static readonly Revision KubeletChanged = Simulation.Next(Simulation.First, spec => spec with { Kubelet = MaxPods(1) });

    private readonly Simulation _node = new();

    private string KubeletText => File.ReadAllText(_node.Paths.KubeletConfigFile);

    public void Dispose() => _node.Dispose();

    [Fact]
    public async Task NewRevision_KubeletIsDown_WaitsHoweverLongAndGoesOnAfterwards()
    {
        await _node.AfterFirstRevisionAsync();
        _node.Node.KubeletIsDown = true;
        _node.Offer(ServerChanged);
        await _node.TurnsAsync(500);

        Assert.Null(_node.State.Failed);
        Assert.Equal(AgentPhases.Waiting, _node.Report!.Node.Status!.Phase);

        _node.Node.KubeletIsDown = false;
        await _node.ConvergeAsync();

        Assert.Equal(2, _node.State.LastGood);
        Assert.DoesNotContain("check that the kubelet starts pods", _node.Steps);
        Assert.Empty(_node.Node.Violations);
    }

    /// <summary>An edit during the trial makes another revision with the same files, and does not prove them.</summary>
    [Fact]
    public async Task NewRevision_AnotherComesDuringTheTrial_IsHeldToTheSameFiles()
    {
        await _node.AfterFirstRevisionAsync();
        _node.Node.KubeletFailsWith = text => text.Contains("maxPods", StringComparison.Ordinal);
        _node.Offer(KubeletChanged);
        await _node.UntilAsync(() => KubeletText.Contains("maxPods", StringComparison.Ordinal));

        _node.Offer(Simulation.Next(KubeletChanged, spec => spec with { Kubelet = MaxPods(1), ApiServer = new() { EventTTL = "2h" } }));
        await _node.UntilFallenBackAsync(from: 3);

        Assert.Contains("the kubelet is not healthy", _node.State.FailureReason, StringComparison.Ordinal);
        Assert.DoesNotContain("maxPods", KubeletText, StringComparison.Ordinal);
    }

    /// <summary>Every join makes a revision, so this happens when a cluster grows while its kubelets change.</summary>
    [Fact]
    public async Task NewRevision_AnotherComesWhileTheTestPodStarts_GetsItsOwnTestPod()
    {
        await OfferKubeletThatStartsNothingAsync();
        await _node.UntilAsync(() => File.Exists(_node.Paths.Manifest(KubeletTestPodManifest.PodName)));

        _node.Offer(Simulation.Next(KubeletChanged, spec => spec with { Kubelet = MaxPods(1), Version = "v1.20.3" }));
        _node.Node.KubeletStartsNothingWith = _ => false;
        await _node.ConvergeAsync();

        Assert.Null(_node.State.Failed);
        Assert.Equal(3, _node.State.LastGood);
        Assert.Empty(_node.Node.Violations);
    }

    [Fact]
    public async Task NewRevision_KubeletAnswersAndStartsNoPod_GoesBackWithoutAnApiAndIsProvedAtARetry()
    {
        await OfferKubeletThatStartsNothingAsync();
        await _node.TurnAsync();
        _node.Api.IsDown = true;

        await _node.UntilAsync(() =>
            _node.Report!.Node.Status!.Components[^1].Message?.Contains("does not start a pod", StringComparison.Ordinal) == true
        );
        Assert.False(_node.Report!.Node.Status!.Components[^1].Ready);
        await _node.UntilFallenBackAsync(from: 2);

        Assert.Contains("does not start a pod", _node.State.FailureReason, StringComparison.Ordinal);
        Assert.Equal(1, _node.State.LastGood);
        Assert.DoesNotContain("maxPods", File.ReadAllText(_node.Paths.KubeletConfigFile), StringComparison.Ordinal);
        Assert.False(File.Exists(_node.Paths.Manifest(KubeletTestPodManifest.PodName)));

        (_node.Api.IsDown, _node.Node.KubeletStartsNothingWith) = (false, _ => false);
        await _node.RollOutAsync(KubeletChanged, retry: 1);

        Assert.Equal(2, _node.State.LastGood);
        Assert.Empty(_node.Node.Violations);
    }

    /// <summary>No pod starts after the boot, so no agent either: the host has the kubelet start with what was proved.</summary>
    [Fact]
    public async Task NewRevision_NodeBootsBeforeTheProof_StartsWithTheOldFilesAndGivesUpInTime()
    {
        await OfferKubeletThatStartsNothingAsync();
        await _node.UntilAsync(() => KubeletText.Contains("maxPods", StringComparison.Ordinal));

        _node.Reboot();

        Assert.DoesNotContain("maxPods", KubeletText, StringComparison.Ordinal);
        await _node.UntilFallenBackAsync(from: 2);
        Assert.Equal(1, _node.State.LastGood);
        AssertNoTrial();
        Assert.Empty(_node.Node.Violations);
    }

    [Fact]
    public async Task NewRevision_AgentEndsBeforeTheProof_TheHostGoesBackAndTheRevisionCountsAsFailed()
    {
        await OfferKubeletThatStartsNothingAsync();
        await _node.UntilAsync(() => KubeletText.Contains("maxPods", StringComparison.Ordinal));

        _node.LoseAgentUntilTheTrialIsOver();
        await _node.ConvergeAsync();

        Assert.Equal((2, 1), (_node.State.Failed, _node.State.LastGood));
        Assert.Contains("the host restored the previous configuration", _node.State.FailureReason, StringComparison.Ordinal);
        Assert.DoesNotContain("maxPods", KubeletText, StringComparison.Ordinal);
        AssertNoTrial();

        _node.Node.KubeletStartsNothingWith = _ => false;
        await _node.RollOutAsync(KubeletChanged, retry: 1);

        Assert.Equal(2, _node.State.LastGood);
        AssertNoTrial();
    }

    [Fact]
    public async Task NewRevision_AnotherOneComesBeforeTheProof_TheOldFilesAreStillThoseThatWereProved()
    {
        await _node.AfterFirstRevisionAsync();
        var proved = KubeletText;
        _node.Node.KubeletStartsNothingWith = text => text.Contains("maxPods", StringComparison.Ordinal);
        _node.Offer(KubeletChanged);
        await _node.UntilAsync(() => KubeletText.Contains("maxPods: 1", StringComparison.Ordinal));
        _node.Offer(Simulation.Next(KubeletChanged, spec => spec with { Kubelet = MaxPods(2) }));
        await _node.UntilAsync(() => KubeletText.Contains("maxPods: 2", StringComparison.Ordinal));

        _node.Reboot();

        Assert.Equal(proved, KubeletText);
    }

    [Fact]
    public async Task NewRevision_KubeletStartsPods_ProvesItAndLeavesNothing()
    {
        await _node.AfterFirstRevisionAsync();
        _node.Offer(KubeletChanged);

        await _node.ConvergeAsync();

        Assert.Equal(2, _node.State.LastGood);
        Assert.Contains("note that the kubelet starts pods", _node.Steps);
        Assert.Equal(FileModes.Secret, File.GetUnixFileMode(_node.Paths.KubeletConfigFile));
        AssertNoTrial();
        Assert.False(File.Exists(_node.Paths.Manifest(KubeletTestPodManifest.PodName)));
        Assert.Empty(_node.Node.Violations);
    }

    private static KubeletSpec MaxPods(int count) => new() { Configuration = new JsonObject { ["maxPods"] = count } };

    private async Task OfferKubeletThatStartsNothingAsync()
    {
        await _node.AfterFirstRevisionAsync();
        _node.Node.KubeletStartsNothingWith = text => text.Contains("maxPods", StringComparison.Ordinal);
        _node.Offer(KubeletChanged);
    }

    private void AssertNoTrial()
    {
        Assert.False(Directory.Exists(_node.Paths.KubeletProvedDirectory));
        Assert.False(File.Exists(_node.Paths.KubeletTrialFile));
        Assert.False(File.Exists(_node.Paths.KubeletPutBackFile));
    }
}
