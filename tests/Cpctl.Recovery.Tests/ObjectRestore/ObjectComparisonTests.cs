using Cpctl.Recovery.ObjectRestore;
using Cpctl.Recovery.Objects;
using Cpctl.Recovery.Tests.Objects;

namespace Cpctl.Recovery.Tests.ObjectRestore;

/// <summary>Tests what a restore changes in an object, and which differences it reports.</summary>
[Trait("Category", "Unit")]
public sealed class ObjectComparisonTests
{
    [Theory]
    [InlineData("Pod shop/a", "spec: {nodeName: a, priority: 10}", "spec: {nodeName: b, priority: 20, overhead: {cpu: 1}}", false)]
    [InlineData("Pod shop/a", "spec: {hostname: a}", "spec: {hostname: b}", true)]
    [InlineData("ClusterRole a", "aggregationRule: {}, rules: [{verbs: [get]}]", "aggregationRule: {}", false)]
    [InlineData("ClusterRole a", "rules: [{verbs: [get]}]", "", true)]
    [InlineData("Namespace a", "spec: {}", "spec: {finalizers: [kubernetes]}", false)]
    [InlineData("Service shop/a", "spec: {clusterIP: 10.0.0.5}", "spec: {clusterIP: 10.0.0.6}", false)]
    [InlineData("Widget shop/a", "spec: {a: null, b: 1}", "spec: {b: 1}", false)]
    [InlineData("Widget shop/a", "spec: {a: {}, b: 1}", "spec: {b: 1}", true)]
    public void Differs_Fields_CountUnlessExplained(string name, string past, string live, bool expected) =>
        Assert.Equal(expected, ObjectComparison.Differs(Sample.Object(name, past, "uid: old"), Sample.Object(name, live, "uid: new")));

    [Theory]
    [InlineData("[{kind: Widget, name: w, uid: new}]", false)]
    [InlineData("[{kind: Widget, name: other, uid: new}]", true)]
    [InlineData("[]", true)]
    public void Owners_CountByName(string owners, bool differs)
    {
        var past = Sample.Object("Secret shop/a", metadata: "uid: old, ownerReferences: [{kind: Widget, name: w, uid: old}]");
        var live = Sample.Object("Secret shop/a", metadata: $"uid: new, ownerReferences: {owners}");

        var diff = ObjectDiff.Between(past.Name, ObjectComparison.HideExplained(past, live), live.Json, showsSecrets: false);

        Assert.Equal((differs, differs), (ObjectComparison.Differs(past, live), diff.Length > 0));
    }

    [Theory]
    [InlineData("spec: {a: 1}", "spec: {}", "spec: {}", "spec.a was 1, and is absent (the kind's schema lacks it now")]
    [InlineData("", "spec: {a: 1}", "spec: {a: 1}", "spec.a was absent, and is 1 (a default or a mutating")]
    [InlineData("spec: [{a: 1}]", "spec: [{a: 1}]", "spec: [{a: 2}]", "spec[0].a was 1, and is 2 (it was changed after the write)")]
    [InlineData("spec: {a: 1}", "spec: {}", "spec: {a: 1}", null)]
    [InlineData("spec: {a: 1}", "spec: {a: 1}", "spec: {a: 1, b: 2}", null)]
    [InlineData("spec: {replicas: 1}", "spec: {replicas: 1}", "spec: {replicas: 5}", null)]
    [InlineData("hooks: [{caBundle: a}]", "hooks: [{caBundle: a}]", "hooks: [{caBundle: b}]", null)]
    [InlineData("status: {phase: a}", "status: {phase: a}", "status: {phase: b}", null)]
    public void Unexplained_AnswerAndLaterRead_TellTheCause(string past, string stored, string live, string? expected)
    {
        var found = ObjectComparison.Unexplained(Widget(past), Widget(stored), Widget(live), hasStatus: false);

        if (expected is null)
            Assert.Empty(found);
        else
            Assert.StartsWith(expected, Assert.Single(found), StringComparison.Ordinal);
    }

    [Fact]
    public void Unexplained_Secret_ShowsNoValue()
    {
        var live = Sample.Object("Secret shop/a", "data: {key: bmV3}");

        var found = ObjectComparison.Unexplained(Sample.Object("Secret shop/a", "data: {key: b2xk}"), live, live, hasStatus: false);

        Assert.StartsWith("data.key was (hidden), and is (hidden)", Assert.Single(found), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("rolebindings.rbac.authorization.k8s.io", "subjects: [{name: 'system:serviceaccounts:NS'}]")]
    [InlineData("rolebindings.rbac.authorization.k8s.io", "subjects: [{name: 'system:serviceaccount:NS:shop'}]")]
    [InlineData("rolebindings.rbac.authorization.k8s.io", "subjects: [{name: 'system:serviceaccounts:shopping'}, {name: shop}]")]
    [InlineData("services", "spec: {externalName: db.NS.svc.cluster.local}")]
    [InlineData(
        "networkpolicies.networking.k8s.io",
        "spec: {ingress: [{from: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: NS, team: shop}}}]}]}"
    )]
    [InlineData(
        "networkpolicies.networking.k8s.io",
        "spec: {egress: [{to: [{namespaceSelector: {matchExpressions: [{key: kubernetes.io/metadata.name, values: [a, NS]}]}}]}]}"
    )]
    public void Into_ReferenceToTheOwnNamespace_NamesTheCopy(string kind, string fields)
    {
        var copy = RestoreRequestBody.Into(Of("shop"), "copy");

        Assert.Equal("", ObjectDiff.Between(copy.Name, Of("copy").Json, copy.Json, showsSecrets: true));

        ApiObject Of(string ns) => As(kind, Sample.Object($"Widget {ns}/a", fields.Replace("NS", ns, StringComparison.Ordinal)));
    }

    [Fact]
    public void Into_OwnerOutsideTheNamespace_IsDropped()
    {
        var past = Sample.Object(
            "Secret shop/a",
            metadata: "ownerReferences: [{apiVersion: v1, kind: Namespace, name: shop}, {apiVersion: v1, kind: Service, name: web}]"
        );

        Assert.Equal("web", (string?)Assert.Single(RestoreRequestBody.Into(past, "copy", Sample.Kinds).Owners)["name"]);
    }

    [Fact]
    public void ToStatus_ObservedGenerations_StayCurrentOrStale()
    {
        var past = Widget("status: {observedGeneration: 7, conditions: [{observedGeneration: 6}]}");
        past.Metadata["generation"] = 7;

        Assert.Equal(
            """{"status":{"observedGeneration":1,"conditions":[{"observedGeneration":0}]}}""",
            RestoreRequestBody.ToStatus(past, Widget("")).ToJsonString()
        );
    }

    [Fact]
    public void LateFields_Quota_AreOnlyItsExceededObjectCounts()
    {
        var quota = Widget(
            "spec: {hard: {count/pods: '1', count/jobs.batch: '1', count/secrets: '2'}}, "
                + "status: {used: {count/pods: '2', count/jobs.batch: '2', count/secrets: '2'}}"
        );

        Assert.Equal("count/jobs.batch", Assert.Single(AdmissionRules.LateFields(As("resourcequotas", quota)))[^1]);
    }

    [Theory]
    [InlineData("StatefulSet", "spec: {replicas: 3}", "replicas: 3", "replicas: 1", false)]
    [InlineData("StatefulSet", "spec: {replicas: 3, podManagementPolicy: Parallel}", "replicas: 3", "replicas: 1", true)]
    [InlineData("Deployment", "spec: {replicas: 3}", "", "", false)]
    [InlineData("Job", "spec: {}", "active: 1", "", true)]
    [InlineData("Job", "spec: {}", "active: 1", "succeeded: 1", false)]
    public void Pods_AreMissing_OnlyBelowWhatTheWorkloadHadAndCanMakeAtOnce(string kind, string spec, string was, string now, bool expected)
    {
        Assert.Equal(expected, WorkloadPods.AreMissing(Of(was), Of(now)));

        ApiObject Of(string status) => Sample.Object($"{kind} shop/a", $"{spec}, status: {{{status}}}");
    }

    private static ApiObject Widget(string fields) => Sample.Object("Widget shop/a", fields);

    private static ApiObject As(string id, ApiObject obj) => obj with { Kind = new("", "v1", "Other", id, IsNamespaced: true) };
}
