using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Checks;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Upgrades;
using Cpctl.TestSupport;

namespace Cpctl.StaticPods.Tests.Upgrades;

/// <summary>Tests the preview of what applying a changed ControlPlane file would do.</summary>
[Trait("Category", "Unit")]
public sealed class SpecPreviewTests
{
    [Theory]
    [InlineData("{}", "", "")]
    [InlineData("""{"apiServer": {"eventTTL": "2h"}}""", "kube-apiserver", "kube-apiserver: --event-ttl 1h → 2h")]
    [InlineData("""{"rollout": {"minReadySeconds": 7}}""", "", "settings: rollout.minReadySeconds")]
    [InlineData(
        """{"scheduler": {"extraEnv": {"A": "b"}}, "etcd": {"snapshotCount": 5000}}""",
        "etcd kube-scheduler",
        "etcd: --snapshot-count 10000 → 5000"
    )]
    [InlineData(
        """{"encryption": {"resources": ["pods"]}}""",
        "kube-apiserver",
        "encryption.resources [] → [pods]: rotates the encryption key"
    )]
    public void Of_AChange_NamesWhatRestartsAndWhatDiffers(string fields, string restarts, string change)
    {
        var preview = Preview(fields);

        Assert.True(preview.Possible);
        Assert.Equal(restarts, string.Join(' ', preview.Restarts));
        Assert.True(
            change.Length == 0 ? preview.Changes.Count == 0 : preview.Changes.Any(one => one.StartsWith(change, StringComparison.Ordinal)),
            string.Join("; ", preview.Changes)
        );
    }

    [Theory]
    [InlineData("null", 1)]
    [InlineData("""{"vxlan": "Always"}""", 0)]
    public void Of_ThePodNetwork_ItsRemovalIsADeletion(string value, int deletions) =>
        Assert.Equal(deletions, Preview($$"""{"podNetwork": {{value}} }""", network: new()).Deletions.Count);

    [Fact]
    public void Of_AKms_SaysThatTheEncryptionKeyIsRotated()
    {
        var preview = Preview("""{"encryption": {"kms": {"name": "vault", "endpoint": "unix:///run/kms/plugin.sock"}}}""", "v1.33.0");

        Assert.Contains(ComponentNames.ApiServer, preview.Restarts);
        Assert.Contains(preview.Changes, change =>
            change.StartsWith(
                "encryption.kms none → vault at unix:///run/kms/plugin.sock: rotates the encryption key",
                StringComparison.Ordinal
            )
        );
    }

    [Fact]
    public void Of_WhatTheOperatorRefuses_IsRefusedAndSaysWhy()
    {
        var preview = Preview("""{"networking": {"podSubnet": "10.99.0.0/16"}}""");

        Assert.False(preview.Possible);
        Assert.Contains(preview.Findings, finding => finding is { Severity: Severity.Error, About: "spec.networking.podSubnet" });
    }

    private static SpecPreview Preview(string fields, string version = "v1.20.2", PodNetworkSpec? network = null)
    {
        var present = TestSpecs.Spec(version);
        present.PodNetwork = network;
        return SpecPreview.Of(
            present,
            new UpgradePlanInputs
            {
                Wanted = KubectlApplyPrediction.Applied(present, JsonNode.Parse(fields)!.AsObject()),
                Running = [present],
                Nodes =
                [
                    new UpgradeNode
                    {
                        Name = "cp1",
                        Kubernetes = present.Version,
                        Etcd = present.EtcdVersion,
                        Kubelet = present.Version,
                    },
                ],
            }
        );
    }
}
