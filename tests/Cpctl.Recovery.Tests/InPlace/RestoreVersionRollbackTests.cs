using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Recovery.InPlace;

namespace Cpctl.Recovery.Tests.InPlace;

[Trait("Category", "Unit")]
public sealed class RestoreVersionRollbackTests
{
    private static readonly RestoreVersionRollback Back = new("v1.33.4", "3.5.31-0");

    [Theory]
    [InlineData("v1.33.4", "3.5.31", "3.6.11-0", "3.5.31-0")]
    [InlineData("v1.33.4", "3.4.44", "3.5.31-0", "3.5.31-0")] // etcd 3.5 has no downgrade.
    [InlineData("v1.34.0", "3.6.11", "3.6.11-0", null)]
    public void Of_SpecWasAlreadyEdited_GoesByWhatRan(string ran, string snapshotEtcd, string etcdNow, string? expectedEtcd)
    {
        var present = new ControlPlaneSpec
        {
            Version = "v1.34.3",
            Etcd = new() { Version = etcdNow },
        };
        var backup = new ControlPlane
        {
            Spec = present,
            Status = new() { Version = ran },
        };

        Assert.Equal(
            expectedEtcd is null ? null : new RestoreVersionRollback(ran, expectedEtcd),
            RestoreVersionRollback.Of(backup, snapshotEtcd, present)
        );
    }

    [Theory]
    [InlineData("v1.34.3", false)]
    [InlineData("v1.35.0", true)]
    public void Objection_RefusesMoreThanOneMinorVersion(string running, bool isRefused) =>
        Assert.Equal(isRefused, Back.Objection(running) is not null);

    [Fact]
    public void ApplyTo_AfterAnAutomaticUpdate_WritesTheVersionsAndHoldsUpdates()
    {
        var stored = JsonNode.Parse(
            """
            {"metadata":{"name":"cluster"},
             "spec":{"version":"v1.34.0","images":{"apiServer":"r/api:v1.34.0@sha256:1"},"updates":{"source":"s"}},
             "status":{"latestRevision":12,"upgrade":{},"updates":{"target":{"kubernetes":"v1.34.3","cpctlImage":"r/cpctl:0.4.0"}}}}
            """
        )!;

        Back.ApplyTo(stored.AsObject());

        var expected = JsonNode.Parse(
            """
            {"metadata":{"name":"cluster","annotations":{"cpctl.dev/restored-version":"12/v1.33.4"}},
             "spec":{"version":"v1.33.4","etcd":{"version":"3.5.31-0"},"images":{"apiServer":"r/api:v1.33.4","cpctl":"r/cpctl:0.4.0"},
                     "updates":{"source":"s","hold":true}},
             "status":{"latestRevision":12,"updates":{}}}
            """
        );
        Assert.True(JsonNode.DeepEquals(expected, stored), stored.ToJsonString());
    }
}
