using Cpctl.Recovery.Kinds;

namespace Cpctl.Recovery.Tests.Kinds;

[Trait("Category", "Unit")]
public sealed class KindNamesTests
{
    [Theory]
    [InlineData("persistentvolumeclaims", "pvc", true)]
    [InlineData("persistentvolumeclaims", "pv", false)]
    [InlineData("deployments", "Deployment.apps", true)]
    [InlineData("networkpolicies", "networkpolicy", true)]
    [InlineData("storageclasses", "storageclass", true)]
    [InlineData("ingress", "ingresses.networking.k8s.io", true)]
    [InlineData("widgets.example.com", "widget", true)]
    [InlineData("widgets.example.com", "widgets.example.org", false)]
    [InlineData("services.serving.knative.dev", "svc", false)]
    public void Include_TypeOfAKey_IsNamedAsForKubectl(string stored, string text, bool expected) =>
        Assert.Equal(expected, KindNames.OfStored(stored).Include(text));
}
