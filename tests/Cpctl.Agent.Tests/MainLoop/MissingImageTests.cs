using Cpctl.Agent.Tests.Simulated;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Rendering;
using Cpctl.TestSupport;

namespace Cpctl.Agent.Tests.MainLoop;

/// <summary>A registry lacks an image of the new revision, or does not give it.</summary>
[Trait("Category", "Unit")]
public sealed class MissingImageTests : IDisposable
{
    private const string Image = "registry.k8s.io/kube-scheduler:v1.21.0";

    private static readonly Revision Upgrade = Simulation.Next(Simulation.First, spec =>
        spec with
        {
            Version = "v1.21.0",
            Etcd = spec.Etcd with { SnapshotCount = 5000 },
        }
    );

    private readonly Simulation _node = new();

    public void Dispose() => _node.Dispose();

    [Fact]
    public async Task StoppedPod_LostItsImage_IsAFaultUntilTheImageIsBack()
    {
        const string Running = "registry.k8s.io/kube-scheduler:v1.20.2";
        await _node.AfterFirstRevisionAsync();
        _node.Node.AbsentImages.Add(Running);
        _node.Node.KubeletIsDown = true;
        _node.Reboot();

        await _node.UntilAsync(() => _node.Failures.Lasting.Count > 0, limit: 45);
        Assert.Equal($"image {Running} is not on the node", Assert.Single(_node.Failures.Lasting).Error);

        _node.Node.AbsentImages.Clear();
        await _node.TurnAsync();
        Assert.Empty(_node.Failures.Lasting);
    }

    [Fact]
    public async Task NewRevision_ImageCannotBeHad_IsAFaultAndThenFailsWithNothingTouched()
    {
        await OfferUpgradeWithoutItsImageAsync();
        var before = _node.Node.Alive.Select(pod => pod.Id).ToList();

        await _node.UntilAsync(() => _node.Failures.Lasting.Any(failure => !failure.IsNotice), limit: 45);

        Assert.Contains(Image, Assert.Single(_node.Failures.Lasting).Error, StringComparison.Ordinal);
        Assert.Null(_node.State.Failed);

        await _node.UntilFallenBackAsync(from: 2);

        Assert.Contains(Image, _node.State.FailureReason, StringComparison.Ordinal);
        Assert.Contains("the registry does not have it", _node.State.FailureReason, StringComparison.Ordinal);
        Assert.Equal(Image, _node.Report!.Node.Status!.MissingImage);
        Assert.Equal(before, _node.Node.Alive.Select(pod => pod.Id));
    }

    [Fact]
    public async Task NewRevision_ImageComesLate_StatusSaysWhyAndTheRevisionIsApplied()
    {
        await OfferUpgradeWithoutItsImageAsync();

        await _node.UntilAsync(() =>
            _node.Report!.Node.Status!.Components.Any(component =>
                component is { Name: ComponentNames.ApiServer, Message: { } message }
                && message.Contains("the registry does not have it", StringComparison.Ordinal)
            )
        );
        _node.Node.AbsentImages.Clear();
        await _node.ConvergeAsync();

        Assert.Equal(2, _node.State.LastGood);
        Assert.Empty(_node.Node.Violations);
    }

    [Fact]
    public async Task NewRevision_RegistryLimitsRequests_WaitsAsLongAsItTakes()
    {
        await OfferUpgradeWithoutItsImageAsync();
        _node.Node.Cri.Refusal = "429 Too Many Requests";
        await _node.TurnsAsync(1000);

        Assert.Null(_node.State.Failed);
        Assert.InRange(_node.Node.Cri.Pulled.Count, 2, 20);
        _node.Node.AbsentImages.Clear();
        await _node.ConvergeAsync();
        Assert.Equal(2, _node.State.LastGood);
    }

    [Fact]
    public async Task NewRevision_MirrorIsNamedWhileTheRegistryIsLeftAlone_IsTriedAtOnce()
    {
        await OfferUpgradeWithoutItsImageAsync();
        _node.Node.Cri.Refusal = "429 Too Many Requests";
        await _node.UntilAsync(() => _node.Node.Cri.Pulled.Count == 1);
        await _node.TurnAsync();
        Assert.Single(_node.Node.Cri.Pulled);

        var spec = TestSpecs.Spec() with { Registries = [new RegistrySpec { Host = "registry.k8s.io", Mirrors = ["http://10.0.0.9"] }] };
        _node.Api.ControlPlane = new ControlPlane { Spec = spec };
        await _node.TurnAsync();

        Assert.Equal(2, _node.Node.Cri.Pulled.Count);
        var hosts = Path.Combine(_node.Paths.RegistryHostsDirectory, "registry.k8s.io/hosts.toml");
        Assert.Contains(
            "http://10.0.0.9",
            await File.ReadAllTextAsync(hosts, TestContext.Current.CancellationToken),
            StringComparison.Ordinal
        );
    }

    private async Task OfferUpgradeWithoutItsImageAsync()
    {
        await _node.AfterFirstRevisionAsync();
        _node.Node.AbsentImages.Add(Image);
        _node.Offer(Upgrade);
    }
}
