using Cpctl.Cluster.KubeProxy;

namespace Cpctl.Cluster.Tests.KubeProxy;

[Trait("Category", "Unit")]
public class KubeProxyVersionTests
{
    // Versions of API servers and kubelets, then what runs, then what is to run.
    [Theory]
    [InlineData("v1.30.2", "v1.30.2 v1.30.2", "v1.30.2 v1.30.2", null, "v1.30.2")] // a new cluster
    [InlineData("v1.30.2", "v1.30.2", "v1.30.0", null, "v1.30.2")] // patches of kubelets don't matter
    [InlineData("v1.31.0", "v1.30.2 v1.31.0 v1.30.2", "v1.30.2", "v1.30.2", "v1.30.2")] // in the middle of an upgrade
    [InlineData("v1.31.0", "v1.31.0 v1.31.0 v1.31.0", "v1.30.2", "v1.30.2", "v1.30.2")] // the kubelets are not upgraded yet
    [InlineData("v1.31.0", "v1.31.0", "v1.31.0 v1.30.2", "v1.30.2", "v1.30.2")] // one of them is behind
    [InlineData("v1.31.0", "v1.31.0", "v1.31.0 v1.31.0", "v1.30.2", "v1.31.0")]
    [InlineData("v1.31.0", "v1.31.0", "v1.30.2", null, "v1.30.2")] // nothing runs yet, and the kubelet is older
    [InlineData("v1.31.0", "v1.30.2 v1.31.0", "v1.30.2", null, "v1.30.2")]
    [InlineData("v1.30.2", "v1.30.2", "v1.30.2", "v1.31.0", "v1.30.2")] // a wrong version: newer than the API server
    [InlineData("v1.30.3", "v1.30.2", "v1.30.2", "v1.31.0", "v1.30.2")] // and no API server runs the wanted version yet
    [InlineData("v1.33.0", "v1.33.0", "v1.32.4 v1.31.0", "v1.29.5", "v1.31.0")] // too old for the API server
    [InlineData("v1.23.0", "v1.23.0", "v1.21.4", "v1.20.2", "v1.21.4")] // the allowed skew was smaller before 1.28
    [InlineData("v1.30.2", "v1.30.2", "v1.30.2", "latest", "v1.30.2")]
    [InlineData("v1.30.3", "v1.30.2", "v1.30.2+k3s1", "latest", "v1.30.2")]
    [InlineData("v1.30.2", "v1.30.2", "", null, "v1.30.2")] // no Node yet
    [InlineData("v1.30.2", "", "v1.30.2", "v1.29.0", null)] // the API servers' versions are unknown
    public void Choose_WhatRuns_GivesVersion(string wanted, string servers, string kubelets, string? running, string? expected) =>
        Assert.Equal(
            expected,
            KubeProxyVersion.Choose(wanted, new KubeProxyRenderInputs("api:6443", "", List(servers), List(kubelets)) { Running = running })
        );

    private static string[] List(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries);
}
