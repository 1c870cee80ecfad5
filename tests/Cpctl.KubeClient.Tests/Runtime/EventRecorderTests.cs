using System.Net;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient.Runtime;
using Cpctl.KubeClient.Tests.Testing;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.KubeClient.Tests.Runtime;

[Trait("Category", "Unit")]
public sealed class EventRecorderTests
{
    private readonly ControlPlane _about = new()
    {
        Metadata = new ObjectMeta { Name = "cluster", Uid = "u1" },
    };
    private readonly FakeKubernetes _api = new();

    [Fact]
    public async Task Record_TheSameTwice_CountsUpOneEventInDefault()
    {
        var sut = CreateSut();

        await sut.RecordAsync(_about, EventSeverity.Warning, "RevisionFailed", "it did not start", Eventually.Within);
        await sut.RecordAsync(_about, EventSeverity.Warning, "RevisionFailed", "it did not start", Eventually.Within);

        var stored = Assert.Single(_api.Events());
        Assert.Equal(2, (int)stored["count"]!);
        Assert.Equal("default", (string?)stored["metadata"]!["namespace"]);
        Assert.Equal(
            ("Warning", "RevisionFailed", "ControlPlane"),
            ((string?)stored["type"], (string?)stored["reason"], (string?)stored["involvedObject"]!["kind"])
        );
        Assert.Equal("cpctl-operator", (string?)stored["source"]!["component"]);
    }

    [Fact]
    public async Task Record_VeryLongMessage_IsCut()
    {
        await CreateSut().RecordAsync(_about, EventSeverity.Normal, "Long", new string('x', 5000), Eventually.Within);

        Assert.Equal(1024, ((string)Assert.Single(_api.Events())["message"]!).Length);
    }

    [Fact]
    public async Task Record_ServerSaysNo_IsNoError()
    {
        _api.Refuse = (_, _) => new KubernetesApiException(HttpStatusCode.Forbidden, "Forbidden", "no");

        await CreateSut().RecordAsync(_about, EventSeverity.Normal, "Any", "thing", Eventually.Within);

        Assert.Empty(_api.Events());
    }

    private EventRecorder CreateSut() => new(_api, "cpctl-operator", "cp1", TimeProvider.System, NullLogger.Instance);
}
