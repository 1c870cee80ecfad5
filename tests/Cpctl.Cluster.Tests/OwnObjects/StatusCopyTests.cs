using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.OwnObjects;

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

    private JsonObject Restore() =>
        StatusCopy.Restore(new ConfigMap { Data = _stored.ToDictionary(one => one.Key, one => $"{one.Value}") }, _cluster);
}
