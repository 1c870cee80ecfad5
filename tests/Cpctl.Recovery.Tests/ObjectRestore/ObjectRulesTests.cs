using Cpctl.Recovery.ObjectRestore;
using Cpctl.Recovery.Objects;
using Cpctl.Recovery.Tests.Objects;

namespace Cpctl.Recovery.Tests.ObjectRestore;

/// <summary>The decisions about single objects.</summary>
[Trait("Category", "Unit")]
public sealed class ObjectRulesTests
{
    private const string Controlled = "ownerReferences: [{kind: Widget, name: w, controller: true}]";
    private const string Deleting = "deletionTimestamp: '2026-01-01T00:00:00Z'";
    private const string Retained = "persistentVolumeReclaimPolicy: Retain";
    private const string Claimed = "claimRef: {namespace: shop, name: data, uid: old}";

    [Theory]
    [InlineData("Secret cpctl-system/signers", "", "", RestoreExclusions.OfCpctl)]
    [InlineData("Namespace cpctl-system", "", "", RestoreExclusions.OfCpctl)]
    [InlineData("NodePool small", "", "", RestoreExclusions.OfCpctl)]
    [InlineData("CustomResourceDefinition nodepools.cpctl.dev", "spec: {group: cpctl.dev}", "", RestoreExclusions.OfCpctl)]
    [InlineData("ClusterRole cpctl:agent:cp1", "", "", RestoreExclusions.OfCpctl)]
    [InlineData("Deployment kube-system/coredns", "", "labels: {cpctl.dev/manifests: spec.dns}", RestoreExclusions.OfCpctl)]
    [InlineData("Secret kube-system/bootstrap-token-abcdef", "type: bootstrap.kubernetes.io/token", "", RestoreExclusions.OfCpctl)]
    [InlineData("Node cp1", "", "", RestoreExclusions.OfNodes)]
    [InlineData("ConfigMap shop/kube-root-ca.crt", "", "", RestoreExclusions.OfControllers)]
    [InlineData("Endpoint shop/web", "", "managedFields: [{manager: kube-controller-manager}]", RestoreExclusions.OfControllers)]
    [InlineData("Job shop/migrate", "status: {conditions: [{type: Complete, status: 'True'}]}", "", RestoreExclusions.Finished)]
    [InlineData("Pod shop/once", "status: {phase: Succeeded}", "", RestoreExclusions.Finished)]
    [InlineData("Job shop/migrate", "status: {conditions: [{type: Suspended, status: 'True'}]}", "", null)]
    [InlineData("Endpoint shop/outside", "", "managedFields: [{manager: kubectl}]", null)]
    [InlineData("Secret shop/password", "", Controlled, null)]
    [InlineData("Secret shop/release", "type: helm.sh/release.v1", "", null)]
    [InlineData("Deployment shop/cpctl", "", "labels: {cpctl.dev/manifests: mine}", null)]
    [InlineData("Namespace shop", "", Controlled, null)]
    [InlineData("PersistentVolume local", "", "ownerReferences: [{kind: Node, name: w1}]", null)]
    public void RestoreExclusions_Object_HasItsReason(string name, string fields, string metadata, string? expected) =>
        Assert.Equal(expected, RestoreExclusions.Why(Sample.Object(name, fields, metadata), isCopy: false));

    [Theory]
    [InlineData("ConfigMap shop/a", "data: {a: b}", "uid: u, resourceVersion: '4', " + Controlled, "data: {a: b}")]
    [InlineData("Pod shop/a", "spec: {nodeName: cp1, hostname: a}, status: {phase: Running}", "", "spec: {hostname: a}")]
    [InlineData("Widget shop/a", "status: {plain: field}", "", "status: {plain: field}")]
    [InlineData("PersistentVolume a", "spec: {" + Claimed + "}", "", "spec: {claimRef: {namespace: shop, name: data}}")]
    [InlineData(
        "PersistentVolumeClaim shop/a",
        "spec: {volumeName: v}",
        "annotations: {pv.kubernetes.io/bind-completed: 'yes'}",
        "spec: {volumeName: v}"
    )]
    [InlineData(
        "Job shop/a",
        "spec: {selector: {matchLabels: {controller-uid: u}}, template: {metadata: {labels: {controller-uid: u, app: a}}}}",
        "labels: {batch.kubernetes.io/controller-uid: u}",
        "spec: {template: {metadata: {labels: {app: a}}}}"
    )]
    [InlineData("Job shop/a", "spec: {manualSelector: true, selector: {}}", "", "spec: {manualSelector: true, selector: {}}")]
    [InlineData(
        "Secret shop/a",
        "type: kubernetes.io/service-account-token, data: {token: dA==}",
        "annotations: {kubernetes.io/service-account.uid: u}",
        "type: kubernetes.io/service-account-token"
    )]
    public void ToCreate_Object_LacksWhatTheClusterAssigns(string name, string fields, string metadata, string expected) =>
        AreEqual(Sample.Object(name, expected), RestoreRequestBody.ToCreate(Sample.Object(name, fields, metadata)));

    [Theory]
    [InlineData(
        "Service",
        "spec: {clusterIP: 10.0.0.5, clusterIPs: [10.0.0.5], ports: [{port: 80, nodePort: 30080}]}",
        "spec: {ports: [{port: 80}]}"
    )]
    [InlineData("Service", "spec: {type: LoadBalancer, externalIPs: [192.0.2.1], loadBalancerIP: 192.0.2.2}", "spec: {type: LoadBalancer}")]
    [InlineData("Service", "spec: {clusterIP: None}", "spec: {clusterIP: None}")]
    [InlineData("PersistentVolumeClaim", "spec: {volumeName: v, storageClassName: s}", "spec: {storageClassName: s}")]
    [InlineData("RoleBinding", "subjects: [{namespace: shop}, {namespace: other}]", "subjects: [{namespace: copy}, {namespace: other}]")]
    public void Into_Object_SharesNothingWithTheOriginal(string kind, string fields, string expected) =>
        AreEqual(Sample.Object($"{kind} copy/a", expected), RestoreRequestBody.Into(Sample.Object($"{kind} shop/a", fields), "copy"));

    [Theory]
    [InlineData("spec.clusterIPs: Invalid value: failed to allocate IP 10.0.0.5: provided IP is already allocated", "address 10.0.0.5")]
    [InlineData("spec.ports[1].nodePort: Invalid value: 30443: provided port is already allocated", "node port 30443")]
    [InlineData("spec.ports[0].nodePort: Invalid value: 30080: provided port is not in the valid range.", "node port 30080")]
    [InlineData("failed to allocate requested HealthCheck NodePort 31000: provided port is already allocated", "node port 31000")]
    [InlineData("spec.clusterIPs[0]: Invalid value: may not change once set", null)]
    public void ReleaseTaken_Refusal_RemovesThatAddressOnce(string refusal, string? expected)
    {
        var service = Sample.Object(
            "Service shop/a",
            "spec: {clusterIP: 10.0.0.5, healthCheckNodePort: 31000, ports: [{nodePort: 30080}, {nodePort: 30443}]}"
        );

        Assert.Equal(expected, ServiceAddressEditor.ReleaseTaken(service.Json, refusal));
        Assert.Null(ServiceAddressEditor.ReleaseTaken(service.Json, refusal));
    }

    [Theory]
    [InlineData("", null, "", false, "Create")]
    [InlineData("", "a", "uid: new, finalizers: [f]", true, "Same")]
    [InlineData("", "b", "", false, "Keep")]
    [InlineData("", "b", "", true, "Overwrite")]
    [InlineData("", "a", "managedFields: [{manager: cpctl-restore}]", false, "Link")]
    [InlineData("", "a", Deleting, true, "Refuse")]
    [InlineData(Deleting, null, "", false, "Refuse")]
    public void Plan_ObjectInTheCluster_DecidesTheAction(
        string pastMetadata,
        string? liveValue,
        string liveMetadata,
        bool overwrites,
        string expected
    )
    {
        var candidate = new RestoreCandidate(Sample.Object("ConfigMap shop/a", "data: {k: a}", pastMetadata), IsSelected: true)
        {
            Live = liveValue is null ? null : Sample.Object("ConfigMap shop/a", $"data: {{k: {liveValue}}}", liveMetadata),
        };

        Assert.Equal(expected, Assert.Single(ObjectRestorePlanner.Of([candidate], overwrites)).Action.ToString());
    }

    [Fact]
    public void Plan_NeededObjectDiffers_IsNotOverwritten() =>
        Assert.Empty(
            ObjectRestorePlanner.Of(
                [
                    new(Sample.Object("Namespace shop"), IsSelected: false)
                    {
                        Live = Sample.Object("Namespace shop", metadata: "labels: {a: b}"),
                    },
                ],
                overwrites: true
            )
        );

    [Theory]
    [InlineData(Retained, Retained + ", " + Claimed, "Bind v, Create data, Create db", "v")]
    [InlineData("", Retained, "Bind v, Create data, Create db", "v")]
    [InlineData(Retained, null, "Create v, Create data, Create db", "v")]
    [InlineData("", null, "Create data, Create db", null)]
    [InlineData("", Claimed, "Refuse data, Refuse db", "v")]
    [InlineData(Retained, Retained + ", claimRef: {namespace: other, name: data}", "Refuse data, Refuse db", "v")]
    public void Plan_ClaimIsMissing_GetsItsVolumeOnlyIfThatIsSafe(string pastSpec, string? liveSpec, string expected, string? volumeName)
    {
        const string Name = "data-db-0";
        var volume = new RestoreCandidate(Sample.Object("PersistentVolume v", $"spec: {{{pastSpec}}}"), IsSelected: false)
        {
            Live = liveSpec is null
                ? null
                : Sample.Object("PersistentVolume v", $"spec: {{{liveSpec.Replace("data", Name, StringComparison.Ordinal)}}}"),
        };
        var set = Sample.Object("StatefulSet shop/db", "spec: {volumeClaimTemplates: [{metadata: {name: data}}]}");
        var claim = Sample.Object($"PersistentVolumeClaim shop/{Name}", "spec: {volumeName: v}");

        var steps = ObjectRestorePlanner.Of([new(set, IsSelected: true), new(claim, IsSelected: true), volume], overwrites: false);

        Assert.Equal(expected, string.Join(", ", steps.Select(step => $"{step.Action} {step.Past.Name.Name.Split('-')[0]}")));
        Assert.Equal(volumeName, steps[^2].Past.Text("spec", "volumeName"));
    }

    [Theory]
    [InlineData("completionTime", RestoreExclusions.Finished)]
    [InlineData("startTime", null)]
    public void RestoreExclusions_CustomTask_IsLeftOutIfItHadFinished(string field, string? expected)
    {
        var task = Sample.Object("Widget shop/restore", $"status: {{{field}: '2026-01-01T00:00:00Z'}}");

        Assert.Equal(expected, RestoreExclusions.Why(task with { Kind = task.Kind with { HasStatus = true } }, isCopy: false));
    }

    [Theory]
    [InlineData("volumeName: former", false, "Same")]
    [InlineData("volumeName: empty", false, "Keep")]
    [InlineData("", true, "Keep")]
    public void Plan_ClaimWasMadeAgainBySomebodyElse_SaysThatItLacksItsVolume(string liveSpec, bool overwrites, string expected)
    {
        var claim = new RestoreCandidate(
            Sample.Object("PersistentVolumeClaim shop/data", "spec: {volumeName: former, volumeMode: Block}"),
            IsSelected: true
        )
        {
            Live = Sample.Object("PersistentVolumeClaim shop/data", $"spec: {{volumeMode: Block, {liveSpec}}}"),
        };

        var step = Assert.Single(ObjectRestorePlanner.Of([claim], overwrites));

        Assert.Equal(expected, step.Action.ToString());
        Assert.Equal(expected == "Keep", step.Note?.Contains("NOT have its former volume former", StringComparison.Ordinal) == true);
    }

    [Theory]
    [InlineData("StatefulSet", "", null)]
    [InlineData("Service", "status: {loadBalancer: {ingress: [{ip: 192.0.2.1}]}}", "its load balancer may not get 192.0.2.1 again")]
    public void Plan_ObjectAlone_NamesWhatItDoesNotGetBack(string kind, string fields, string? expected) =>
        Assert.Equal(
            expected,
            Assert
                .Single(ObjectRestorePlanner.Of([new(Sample.Object($"{kind} shop/db", fields), IsSelected: true)], overwrites: false))
                .Note
        );

    [Fact]
    public void Plan_StatefulSetWithoutItsMissingClaim_WarnsOfEmptyVolumes()
    {
        var claim = Sample.Object("PersistentVolumeClaim shop/data-db-0");
        var set = Sample.Object("StatefulSet shop/db", "spec: {volumeClaimTemplates: [{metadata: {name: data}}]}");

        var steps = ObjectRestorePlanner.Of([new(set, IsSelected: true) { Needs = [claim.Name] }, new(claim, IsSelected: false)], false);

        Assert.Equal([RestoreChoice.Missing, "its claims are not chosen, so it gets new, EMPTY volumes"], steps.Select(step => step.Note));
    }

    [Fact]
    public void Plan_CpctlHasAdoptedTheObjectSince_DoesNotOverwriteIt()
    {
        var dns = new RestoreCandidate(Sample.Object("Deployment kube-system/coredns"), IsSelected: true)
        {
            Live = Sample.Object("Deployment kube-system/coredns", metadata: "labels: {cpctl.dev/manifests: spec.dns}"),
        };

        Assert.Equal(ObjectRestoreAction.Leave, Assert.Single(ObjectRestorePlanner.Of([dns], overwrites: true)).Action);
    }

    [Theory]
    [InlineData("shop other", "", null)]
    [InlineData("shop shpo", "a b", "no chosen object matches --namespace shpo, --name b")]
    public void Selection_PartMatchesNothing_IsNamed(string namespaces, string names, string? expected) =>
        Assert.Equal(
            expected,
            Sample.Selection(namespaces, names: names).Unmatched([new("secrets", "shop", "a"), new("namespaces", null, "other")])
        );

    [Fact]
    public void Links_AnotherControllerAdoptedTheObject_ItGetsNoSecondOne()
    {
        var live = Sample.Object("Secret shop/a", metadata: "ownerReferences: [{kind: Widget, name: other, uid: x, controller: true}]");

        var patch = OwnershipPatch.Patch(Sample.Object("Secret shop/a", metadata: Controlled), live, ["new"]);

        Assert.Equal("""{"metadata":{"managedFields":[{}]}}""", patch.ToJsonString());
    }

    [Theory]
    [InlineData("", null, "no objects are chosen")]
    [InlineData("a b", "copy", "--into copy can't be used")]
    [InlineData("shop", "shop", "--into shop can't be used")]
    [InlineData("shop", "Copy", "--into Copy can't be used")]
    [InlineData("shop", "copy", null)]
    public void Arguments_SelectionAndTarget_MustFit(string namespaces, string? into, string? expected) =>
        Assert.Equal(
            expected,
            new ObjectRestoreArguments(
                new("backups", null, []),
                Sample.Selection(namespaces),
                into,
                Overwrite: false,
                Yes: true,
                DryRun: false
            )
                .Objection()
                ?.What
        );

    private static void AreEqual(ApiObject expected, ApiObject actual) =>
        Assert.Equal("", ObjectDiff.Between(expected.Name, expected.Json, actual.Json, showsSecrets: true));
}
