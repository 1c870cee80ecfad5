using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Membership;
using Cpctl.KubeClient.Runtime;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Etcd.Tests.Membership;

[Trait("Category", "Unit")]
public sealed class MembershipReporterTests
{
    private const string Refused = "cp4 can join when cp3 is healthy (etcd at 10.0.0.3:2379: No route to host), or removed";
    private const string Canceled = "cp4 can join when cp3 is healthy (etcd at 10.0.0.3:2379: The operation was canceled.), or removed";

    private readonly FakeTimeProvider _time = new(Views.Start);
    private readonly FakeKubernetes _api = new();
    private readonly MembershipReporter _reporter;

    public MembershipReporterTests()
    {
        _api.Put(ResourceTypes.ControlPlanes, new ControlPlane { Metadata = new ObjectMeta { Name = ControlPlane.OnlyName } });
        _reporter = new MembershipReporter(
            _api.For(MembershipController.Declaration),
            new EventRecorder(_api, "test", host: null, _time, NullLogger.Instance),
            _time,
            NullLogger.Instance
        );
    }

    /// <summary>
    /// What a machine without power answers is told in other words each time: the wait is the same one, and its text stays.
    /// </summary>
    [Fact]
    public async Task Status_TheSameWaitInOtherWords_IsToldOnceItLasts()
    {
        foreach (var reason in new[] { Refused, Canceled, Refused, Canceled, Refused })
        {
            await TellAsync(reason);
            _time.Advance(TimeSpan.FromSeconds(1));
        }

        Assert.Equal(Refused, Pending());
    }

    [Fact]
    public async Task Status_AWaitForAnotherThing_BeginsAnew()
    {
        await TellAsync(Refused);
        _time.Advance(TimeSpan.FromSeconds(5));
        await TellAsync("the learner of cp4 has not started yet");

        Assert.Null(Pending());
    }

    [Fact]
    public async Task Confirm_AnswerToARemovalWasLost_RecordsItsEventOnceAQuorumShowsIt()
    {
        var (lost, removed) = (new EtcdException(EtcdFailureKind.Unreachable, new(Views.PeerUrl(3)), "reset"), Views.Of(Views.Voter(1)));
        _reporter.Refused(new MembershipStep.RemoveVoter(3, "cp3", "it leaves"), lost);

        foreach (var (view, count) in new[] { (Views.ThirdDead, 0), (Views.WithoutQuorum(null), 0), (removed, 1), (removed, 1) })
        {
            await _reporter.ConfirmAsync(view, _api.GetControlPlane(), TestContext.Current.CancellationToken);
            Assert.Equal(count, _api.Writes.Count);
        }

        Assert.Equal(["EtcdRemoveVoter"], _api.EventReasons);
    }

    private Task TellAsync(string reason) =>
        _reporter.StatusAsync(
            Views.ThirdDead,
            new MembershipStep.Wait(reason),
            _api.GetControlPlane(),
            [],
            TestContext.Current.CancellationToken
        );

    private string? Pending() => _api.GetControlPlane().Status?.Etcd?.Pending;
}
