using Cpctl.Api.Contract;
using Cpctl.Recovery.Kinds;

namespace Cpctl.Recovery.Tests.Kinds;

[Trait("Category", "Unit")]
public sealed class KindNamesTests
{
    private static readonly KindNames[] Known =
    [
        new("services", "serving.knative.dev", ["Service", "ksvc"]) { Categories = ["all", "knative"] },
        new("networkpolicies", "crd.projectcalico.org", ["NetworkPolicy"]),
        new("clusters", "cluster.x-k8s.io", ["Cluster", "cl"]),
        new("clusters", "postgresql.cnpg.io", ["Cluster"]),
        .. KindNames.BuiltIn,
    ];

    [Theory]
    [InlineData("services", "services")]
    [InlineData("Service.v1.", "services")]
    [InlineData("ksvc", "services.serving.knative.dev")]
    [InlineData("services.serving", "services.serving.knative.dev")]
    [InlineData("knative", "services.serving.knative.dev")]
    [InlineData("networkpolicy", "networkpolicies.networking.k8s.io")]
    [InlineData("Deployment.v1.apps", "deployments.apps")]
    [InlineData("clusters.v1beta1.cluster.x-k8s.io", "clusters.cluster.x-k8s.io")]
    [InlineData("cm,secret", "configmaps secrets")]
    [InlineData(
        "all",
        "services.serving.knative.dev pods replicationcontrollers services daemonsets.apps deployments.apps replicasets.apps "
            + "statefulsets.apps horizontalpodautoscalers.autoscaling cronjobs.batch jobs.batch"
    )]
    public void Resolve_Name_ChoosesWhatKubectlChooses(string text, string expected)
    {
        Assert.Equal(expected, string.Join(' ', KindNames.Resolve([text], Known).Select(kind => kind.Id)));
        Assert.Equal(expected, string.Join(' ', Known.Where(kind => kind.IsMeant(text, Known)).Select(kind => kind.Id)));
    }

    [Theory]
    [InlineData("podss", "Did you mean pods?")]
    [InlineData("cm,secretes", "Did you mean secrets?")]
    [InlineData("deployments.aps", "Did you mean deployments.apps?")]
    [InlineData("cluster", "Choose one of clusters.cluster.x-k8s.io, clusters.postgresql.cnpg.io.")]
    public void Resolve_TypoOrAmbiguousName_IsRefused(string text, string expected)
    {
        var error = Assert.Throws<CpctlException>(() => KindNames.Resolve([text], Known));

        Assert.Equal((ExitCode.BadInput, expected), (error.Code, error.Remedy));
    }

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
    [InlineData("services.serving.knative.dev", "services", false)]
    [InlineData("controllers", "rc", true)]
    public void Include_TypeOfAKey_IsNamedAsForKubectl(string stored, string text, bool expected) =>
        Assert.Equal(expected, KindNames.OfStored(stored).Include(text));
}
