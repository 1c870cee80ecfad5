using System.Net;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cli.Backup;
using Cpctl.Cli.Services;
using Cpctl.Cluster.Nodes.Requests;
using Cpctl.KubeClient;
using Cpctl.Pki.Rotation;
using Cpctl.Pki.Signers;
using Cpctl.Pki.Tests;
using Cpctl.StaticPods.NodeObjects;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Cli.Tests.EarlierReleases;

/// <summary>Today's commands and the operator of 6eba5cd9, which renews no status and ignores the requests that were added later.</summary>
[Trait("Category", "Unit")]
public sealed class LegacyOperatorCheckTests : IDisposable
{
    private readonly ReleaseFixture _release = new("6eba5cd9");
    private readonly FakeKubernetes _api = new();

    public LegacyOperatorCheckTests()
    {
        _api.Put(ResourceTypes.ControlPlanes, _release.List(ResourceTypes.ControlPlanes).Single());
        _api.Put(ResourceTypes.ControlPlaneNodes, _release.List(ResourceTypes.ControlPlaneNodes).Single());
        _api.Put(ResourceTypes.Leases, RecordedLease);
    }

    private ControlPlane ControlPlane => _api.Get(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName);

    private Lease RecordedLease =>
        _release
            .List(ResourceTypes.Leases, WellKnownNames.SystemNamespace)
            .Single(lease => lease.Metadata.Name == WellKnownNames.OperatorLease);

    public void Dispose() => _release.Dispose();

    [Fact]
    public async Task Renewal_TheLeaseIsFresh_IsNoProblem() => Assert.Null(await ProblemAsync(TimeSpan.Zero));

    [Fact]
    public async Task Renewal_NobodyRenewsTheLease_NoOperatorWorks() =>
        Assert.StartsWith(
            "no operator works: the operators' lease was last renewed at ",
            await ProblemAsync(TimeSpan.FromMinutes(1)),
            StringComparison.Ordinal
        );

    [Fact]
    public async Task Renewal_TheLeaseWasReleased_NoOperatorWorks()
    {
        _api.Put(ResourceTypes.Leases, RecordedLease with { Spec = RecordedLease.Spec! with { HolderIdentity = "" } });

        Assert.StartsWith("no operator works", await ProblemAsync(TimeSpan.Zero), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Renewal_TheLeaseIsRenewedByAnotherClock_IsNoProblem()
    {
        var lease = RecordedLease;
        _api.Refuse = (_, _) =>
        {
            lease.Spec!.RenewTime += TimeSpan.FromSeconds(2);
            _api.Put(ResourceTypes.Leases, lease);
            return null;
        };

        Assert.Null(await ProblemAsync(TimeSpan.FromHours(1)));
    }

    [Fact]
    public async Task Renewal_TheUserMayNotReadLeases_BelievesTheStatusAsThatReleaseDid()
    {
        Refuse("leases", HttpStatusCode.Forbidden);

        Assert.Null(await ProblemAsync(TimeSpan.FromHours(1)));
    }

    [Fact]
    public async Task RolloutPause_SetsTheFieldThatThisOperatorReads()
    {
        await new RolloutPauseSetter(_api).SetAsync(paused: true, dryRun: false, Cancellation);
        Assert.True(ControlPlane.Spec.Rollout.Paused);

        await new RolloutPauseSetter(_api).SetAsync(paused: false, dryRun: false, Cancellation);
        Assert.False(PauseAnnotation.IsRolloutPaused(ControlPlane));
    }

    [Fact]
    public Task BackupPause_IsRefused() =>
        AssertRefusedAsync(() => new BackupPauseHandler(_api, TestConsole.Silent).SetAsync(paused: true, dryRun: false, Cancellation));

    [Fact]
    public Task Evict_IsRefusedInsteadOfBecomingAPlainRemoval()
    {
        var removal = new NodeRemovalRequester(_api, TimeProvider.System, TextWriter.Null, TextWriter.Null);
        return AssertRefusedAsync(() => removal.RemoveAsync("cp1", evict: true, dryRun: false, wait: false, Cancellation));
    }

    [Fact]
    public Task RotationToAProvidedAuthority_IsRefused()
    {
        var rotation = new RotationRequester(_api, RotationName.Etcd, SignerSet.TryLoad(_release.Paths)!.FrontProxy.Active);
        return AssertRefusedAsync(() => rotation.CheckAsync(ControlPlane, Cancellation));
    }

    [Fact]
    public Task Pool_IsRefused()
    {
        Refuse("nodepools", HttpStatusCode.NotFound);
        return AssertRefusedAsync(() => new NodePoolAssigner(_api).ChangeAsync("cp1", "gpu", dryRun: false, Cancellation));
    }

    private async Task AssertRefusedAsync(Func<Task> command)
    {
        var refusal = await Assert.ThrowsAsync<CpctlException>(command);

        Assert.Equal(ExitCode.Refused, refusal.Code);
        Assert.Contains("earlier release of cpctl", refusal.Why, StringComparison.Ordinal);
        Assert.Empty(_api.Writes);
    }

    private void Refuse(string plural, HttpStatusCode status) =>
        _api.Refuse = (_, path) =>
            path.Contains($"/{plural}", StringComparison.Ordinal) ? new KubernetesApiException(status, $"{status}", "refused") : null;

    private Task<string?> ProblemAsync(TimeSpan later) =>
        new StaleStatusGuard(_api, TestConsole.Silent, new ImpatientTime(_release.RecordedAt + later)).ProblemAsync(
            ControlPlane,
            Cancellation
        );
}
