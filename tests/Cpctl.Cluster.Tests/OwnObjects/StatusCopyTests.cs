using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.OwnObjects;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Cpctl.TestSupport;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.Cluster.Tests.OwnObjects;

[Trait("Category", "Unit")]
public sealed class StatusCopyTests
{
    private readonly JsonObject _stored = JsonNode
        .Parse(File.ReadAllText(ReleaseFixture.PathOf("", "status-copy-format-1.json")))!
        .AsObject();
    private readonly ControlPlane _cluster = new()
    {
        Metadata = new() { Uid = "u1", Generation = 7 },
        Spec = new() { Version = "v1.34.3" },
    };

    [Fact]
    public void Restore_FileHasNoRetryAndAnUndoneVersion_BothChangesStayStopped()
    {
        _cluster.Status = Restore().Deserialize(ApiJson.Default.ControlPlaneStatus)!;

        Assert.Equal("v1.33.4", EffectiveSpec.Of(_cluster).Spec.Version);
        Assert.True(_cluster.Status is { ProvenGeneration: 0, ProvenKubelet: "{}", RevisionCanaries: [{ HasLeft: true, Retry: "" }] });
    }

    [Fact]
    public void Restore_TrialHasRunOut_ItsTimeBeginsAgain()
    {
        _stored["status.json"] = """{"upgrade":{"trial":{"phase":"Running","endsAt":"2026-01-01T00:00:00Z"}}}""";

        Assert.True(Restore().Deserialize(ApiJson.Default.ControlPlaneStatus)!.Upgrade?.Trial is { IsOpen: true, EndsAt: null });
    }

    [Fact]
    public void Write_LeavesOutObservationsAndRetriedFailures()
    {
        _cluster.Metadata.Annotations = new Dictionary<string, string> { [BatchRolloutSummary.RetryAnnotation] = "second" };
        _cluster.Status = Restore().Deserialize(ApiJson.Default.ControlPlaneStatus)! with
        {
            RenewedBy = "cp1",
            SettingsCanaries = [new() { Retry = "first" }],
        };

        Assert.Equal(_stored.ToJsonString(), StatusCopy.Write(_cluster).ToJsonString());
    }

    [Theory]
    [InlineData("formatVersion", "2")]
    [InlineData("status.json", "{")]
    [InlineData("status.json", """{"revisionCanaries":[null],"renewedBy":"cp1"}""")]
    public void Restore_CopyIsUnusable_OnlyLetsTheControllersContinue(string key, string value)
    {
        _stored[key] = value;

        Assert.Equal("""{"provenGeneration":0}""", Restore().ToJsonString());
    }

    [Theory]
    [InlineData("1", false, 0, true)]
    [InlineData("1", true, 1, true)]
    [InlineData("2", false, 1, false)]
    public async Task Reconcile_Recreated_GetsWhatIsUsableAndWarnsOfTheRest(
        string format,
        bool isFieldRefused,
        int warnings,
        bool keepsOthers
    )
    {
        var cluster = new FakeCluster(TestSpecs.Spec());
        _stored["formatVersion"] = format;
        cluster.Kubernetes.Put("configmaps", ObjectManifestBuilder.OfConfigMap("status-copy", "cpctl-system", _stored));
        FailureTracker.Current = new(cluster.Time);
        cluster.Kubernetes.Refuse = (verb, _) =>
            verb == "patch" && Interlocked.Exchange(ref isFieldRefused, false)
                ? new KubernetesApiException(HttpStatusCode.UnprocessableEntity, "Invalid", "status.upgrade.trial.phase: Unsupported value")
                : null;

        await cluster.WithAsync(async caches =>
        {
            var logger = NullLogger<StatusCopyController>.Instance;
            using var sut = new StatusCopyController(cluster.Kubernetes, caches.ControlPlanes, caches.ConfigMaps, cluster.Time, logger);
            Assert.True(caches.ControlPlanes.IsIncomplete(cluster.ControlPlane));
            await sut.ReconcileAsync(TestContext.Current.CancellationToken);
            Assert.False(caches.ControlPlanes.IsIncomplete(cluster.ControlPlane));
        });
        cluster.Time.Advance(FailureTracker.ReportAfter);

        Assert.Equal(warnings, FailureTracker.Current.Lasting.Count);
        Assert.Equal(keepsOthers, cluster.ControlPlane.Status!.ProvenKubelet is not null);
        Assert.Equal(warnings == 0, cluster.ControlPlane.Status.Upgrade is not null);
    }

    private JsonObject Restore() =>
        StatusCopy.Restore(new ConfigMap { Data = _stored.ToDictionary(one => one.Key, one => $"{one.Value}") }, _cluster);
}
