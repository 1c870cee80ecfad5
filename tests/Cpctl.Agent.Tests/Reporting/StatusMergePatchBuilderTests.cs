using System.Net;
using System.Text.Json.Nodes;
using Cpctl.Agent.Reporting;
using Cpctl.Agent.Tests.Simulated;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Agent.Tests.Reporting;

[Trait("Category", "Unit")]
public sealed class StatusMergePatchBuilderTests
{
    [Fact]
    public void Of_AStatusWithoutAFailure_ClearsTheFailure()
    {
        var status = StatusMergePatchBuilder.Of(
            new ControlPlaneNodeStatus
            {
                CurrentRevision = 2,
                Etcd = new EtcdNodeStatus { WantsToJoin = false },
            }
        )["status"]!.AsObject();

        Assert.Equal(2, status["currentRevision"]!.GetValue<long>());
        Assert.True(status.ContainsKey("failedRevision"));
        Assert.Null(status["failedRevision"]);
        Assert.Null(status["failureReason"]);
        Assert.True(status.ContainsKey("missingImage"));
        Assert.False(status["etcd"]!["wantsToJoin"]!.GetValue<bool>());
        Assert.True(status["etcd"]!.AsObject().ContainsKey("memberId"));
    }

    /// <summary>A merge keeps what is not named, and a part of a status that says less than before would go on saying it.</summary>
    [Theory]
    [InlineData("etcd")]
    [InlineData("operator")]
    [InlineData("signers")]
    [InlineData("virtualIP")]
    public void Of_APartThatSaysNothing_NamesEachOfItsFields(string part)
    {
        var status = new ControlPlaneNodeStatus
        {
            Etcd = new EtcdNodeStatus(),
            Operator = new OperatorStatus(),
            Signers = new NodeSigningKeysStatus(),
            VirtualIP = new VirtualIPStatus(),
        };
        var fields = ApiJson
            .Default.GetTypeInfo(ApiJson.Default.ControlPlaneNodeStatus.Properties.Single(property => property.Name == part).PropertyType)!
            .Properties.Select(property => property.Name);

        var patch = StatusMergePatchBuilder.Of(status)["status"]![part]!.AsObject();

        Assert.All(fields, name => Assert.True(patch.ContainsKey(name), name));
    }

    [Fact]
    public void Of_NoEndpointTriedYet_KeepsTheLastReport() =>
        Assert.False(StatusMergePatchBuilder.Of(new ControlPlaneNodeStatus())["status"]!.AsObject().ContainsKey("endpoints"));

    [Fact]
    public void Essence_OnlyWhatGrowsAllTheTimeDiffers_IsTheSame()
    {
        var one = new ControlPlaneNodeStatus
        {
            Phase = "Ready",
            Etcd = new EtcdNodeStatus { RaftIndex = 1, DbSize = 1 },
        };
        var other = one with
        {
            LastHeartbeat = DateTimeOffset.UnixEpoch,
            Etcd = new EtcdNodeStatus { RaftIndex = 2, DbSize = 2 },
        };

        Assert.Equal(StatusMergePatchBuilder.SignificantFields(one), StatusMergePatchBuilder.SignificantFields(other));
        Assert.NotEqual(
            StatusMergePatchBuilder.SignificantFields(one),
            StatusMergePatchBuilder.SignificantFields(one with { Phase = "Applying" })
        );
    }

    [Fact]
    public async Task Reporter_ApiComesBack_SendsTheNewestStatus()
    {
        var (api, time) = (new SimulatedApi { IsDown = true }, new FakeTimeProvider { AutoAdvanceAmount = TimeSpan.FromMilliseconds(10) });
        var reporter = new BackgroundStatusSender(api, new FailureTracker(time), time, NullLogger.Instance);

        reporter.Publish(new ControlPlaneNodeStatus { Phase = "Applying" });
        await reporter.ReportAsync(TestContext.Current.CancellationToken);
        Assert.Equal("connection refused", reporter.Problem);
        reporter.Publish(new ControlPlaneNodeStatus { Phase = "Ready" });
        api.IsDown = false;
        await reporter.ReportAsync(TestContext.Current.CancellationToken);

        Assert.Null(reporter.Problem);
        Assert.Equal("Ready", Phase(api.Patches[^1]));
    }

    [Fact]
    public async Task Reporter_MachineFailsWhileTheNodeCannotBeObserved_SendsThat()
    {
        var (api, time) = (new SimulatedApi(), new FakeTimeProvider());
        var reporter = new BackgroundStatusSender(api, new FailureTracker(time), time, NullLogger.Instance);
        reporter.Publish(new ControlPlaneNodeStatus { Machine = new() { Phase = "Applying" } });
        await reporter.ReportAsync(TestContext.Current.CancellationToken);

        reporter.Machine = () =>
            new()
            {
                Phase = "Failed",
                Updates = new() { Failure = "containerd.service does not start" },
            };
        await reporter.ReportAsync(TestContext.Current.CancellationToken);

        var machine = api.Patches[^1]["status"]!["machine"]!;
        Assert.Equal("Failed", (string?)machine["phase"]);
        Assert.True(machine["updates"]!.AsObject().ContainsKey("id"), "the stored id of pending updates is cleared");
    }

    [Fact]
    public async Task Reporter_APolicyRefusesTheReport_NamesItAndWhatToDo()
    {
        const string Message =
            "controlplanenodes.cpctl.dev \"cp1\" is forbidden: ValidatingAdmissionPolicy 'frozen' with binding 'all' denied request: not today";
        var api = new SimulatedApi { PatchRefusal = new KubernetesApiException(HttpStatusCode.UnprocessableEntity, "Invalid", Message) };
        var time = new FakeTimeProvider { AutoAdvanceAmount = TimeSpan.FromMilliseconds(10) };
        var reporter = new BackgroundStatusSender(api, new FailureTracker(time), time, NullLogger.Instance);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        var running = reporter.RunAsync(stop.Token);

        reporter.Publish(new ControlPlaneNodeStatus { Phase = "Ready" });
        await time.AdvanceUntilAsync(() => reporter.Problem != "no answer yet", TimeSpan.FromSeconds(1));

        Assert.StartsWith(
            "the ValidatingAdmissionPolicy \"frozen\" with binding \"all\" denies it (exclude",
            reporter.Problem,
            StringComparison.Ordinal
        );
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
    }

    private static string Phase(JsonObject patch) => patch["status"]!["phase"]!.GetValue<string>();
}
