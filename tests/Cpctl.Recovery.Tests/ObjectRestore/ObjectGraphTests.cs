using Cpctl.Recovery.Browsing;
using Cpctl.Recovery.ObjectRestore;
using Cpctl.Recovery.Objects;
using Cpctl.Recovery.Tests.Objects;

namespace Cpctl.Recovery.Tests.ObjectRestore;

/// <summary>What a restore chooses, names and orders by the edges between objects.</summary>
[Trait("Category", "Unit")]
public sealed class ObjectGraphTests
{
    private static readonly string[] Referable =
    [
        "Secret shop/a",
        "ConfigMap shop/a",
        "ServiceAccount shop/a",
        "ServiceAccount other/a",
        "ClusterRole a",
        "PersistentVolumeClaim shop/data-w-0",
        "PersistentVolumeClaim shop/data-w-other-0",
    ];

    [Theory]
    [InlineData("spec: {pods: [{spec: {serviceAccountName: a}}]}", "serviceaccounts shop/a")]
    [InlineData("spec: {env: [{name: a, valueFrom: {configMapKeyRef: {name: a}}}]}", "configmaps shop/a")]
    [InlineData("spec: {tls: {caSecretName: a}, imagePullSecrets: [{name: a}]}", "secrets shop/a")]
    [InlineData("roleRef: {kind: ClusterRole, name: a}", "clusterroles.rbac.authorization.k8s.io a")]
    [InlineData("subjects: [{kind: ServiceAccount, name: a, namespace: other}]", "serviceaccounts other/a")]
    [InlineData("spec: {volumeClaimTemplates: [{metadata: {name: data}}]}", "persistentvolumeclaims shop/data-w-0")]
    [InlineData("spec: {secretName: absent, name: a, kind: 3}, status: {secretName: a}", "")]
    public void Needs_Fields_NameOnlyWhatTheBackupHas(string fields, string expected)
    {
        var graph = new ObjectGraph(Sample.Kinds, [.. Referable.Select(name => Sample.Object(name))]);

        Assert.Equal(expected, string.Join(", ", graph.Needs(Sample.Object("Widget shop/w", fields))));
    }

    [Theory]
    [InlineData(false, false, "Create widgets.example.com, Leave login, Leave w")]
    [InlineData(true, false, "Create widgets.example.com, Create login, Create w")]
    [InlineData(false, true, "Create widgets.example.com, Create login, Create w")]
    public async Task Plan_Definition_NamesOrBringsItsResourcesAndWhatTheyOwned(bool undeletes, bool withDependencies, string expected)
    {
        var candidates = await ReadAsync(
            Sample.Selection(kinds: "customresourcedefinitions", names: "widgets.example.com"),
            Sample.WidgetDefinition,
            Sample.Object("Widget shop/w", metadata: "uid: w"),
            Owned("Secret shop/login", "Widget w"),
            Sample.Object("Secret shop/unrelated")
        );

        var steps = ObjectRestorePlanner.Of(candidates, overwrites: false, undeletes, withDependencies);

        Assert.Equal(expected, Text(steps));
        Assert.Equal(
            !undeletes && !withDependencies,
            ObjectRestorePlanText.Plan("now", null, steps, []).Contains("  missing    secrets shop/login\n", StringComparison.Ordinal)
        );
    }

    [Fact]
    public async Task Read_NamespaceAndAClusterScopedKind_ChoosesOnlyThatNamespacesObjects()
    {
        var candidates = await ReadAsync(
            Sample.Selection("shop", "persistentvolumes"),
            Sample.Object("Secret shop/driver"),
            Sample.Object("PersistentVolume ours", "spec: {claimRef: {namespace: shop}}"),
            Sample.Object("PersistentVolume theirs", "spec: {claimRef: {namespace: other}, secretRef: {namespace: shop, name: driver}}")
        );

        Assert.Equal("ours", Assert.Single(candidates).Past.Name.Name);
    }

    [Theory]
    [InlineData("Deployment", "", "ReplicaSet", "spec: {replicas: 2}", false, "Leave")]
    [InlineData("Deployment", "spec: {paused: true}", "ReplicaSet", "spec: {replicas: 2}", false, "Create")]
    [InlineData("Deployment", "", "ReplicaSet", "spec: {replicas: 0}", false, "Create")]
    [InlineData("Deployment", "", "ReplicaSet", "spec: {replicas: 0}", true, "Leave")]
    [InlineData("StatefulSet", "", "Pod", "", false, "Leave")]
    [InlineData("Widget", "", "Deployment", "", true, "Create")]
    [InlineData("Widget", "", "Pod", "", false, "Create")]
    [InlineData("Widget", "", "Pod", "", true, "Leave")]
    [InlineData("Pod", "", "PersistentVolumeClaim", "", false, "Leave")]
    [InlineData("Pod", "", "ConfigMap", "", false, "Create")]
    public void Plan_OwnedObject_IsLeftOnlyToAControllerThatMakesIt(
        string ownerKind,
        string ownerFields,
        string kind,
        string fields,
        bool ownerExists,
        string expected
    )
    {
        var owner = Sample.Object($"{ownerKind} shop/a", ownerFields, "uid: a");
        RestoreCandidate[] candidates =
        [
            new(owner, IsSelected: true) { Live = ownerExists ? owner : null },
            new(Owned($"{kind} shop/b", $"{ownerKind} a", fields), IsSelected: true),
        ];

        var steps = ObjectRestorePlanner.Of(candidates, overwrites: false);

        Assert.Equal(expected, steps.Single(step => step.Past.Name.Name == "b").Action.ToString());
    }

    [Theory]
    [InlineData("Job shop/a", "status: {conditions: [{type: Failed, status: 'True'}]}", "Create a")]
    [InlineData("Secret cpctl-system/a", "", "Refuse a")]
    public async Task Plan_ObjectIsNamed_IsRestoredOrRefused(string name, string fields, string expected) =>
        Assert.Equal(
            expected,
            Text(ObjectRestorePlanner.Of(await ReadAsync(Sample.Selection(names: "a"), Sample.Object(name, fields)), overwrites: false))
        );

    [Theory]
    [InlineData(null, "Link login, Create w")]
    [InlineData("new", "Link login, Same w")]
    [InlineData("w", "Same w")]
    public void Plan_DependentLacksItsOwner_IsLinkedUnlessItWasReleasedOnPurpose(string? ownerUid, string expected)
    {
        RestoreCandidate[] candidates =
        [
            new(Sample.Object("Widget shop/w", metadata: "uid: w"), IsSelected: true)
            {
                Live = ownerUid is null ? null : Sample.Object("Widget shop/w", metadata: $"uid: {ownerUid}"),
            },
            new(Owned("Secret shop/login", "Widget w"), IsSelected: false)
            {
                IsDependent = true,
                Live = Sample.Object("Secret shop/login", metadata: "uid: login"),
            },
        ];

        Assert.Equal(expected, Text(ObjectRestorePlanner.Of(candidates, overwrites: false)));
    }

    [Fact]
    public void Plan_Owners_FollowWhatTheyOwnAndACycleEnds()
    {
        ApiObject[] objects =
        [
            Sample.Object("Widget shop/a", metadata: "uid: a"),
            Owned("Widget shop/b", "Widget a"),
            Owned("Widget shop/c", "Widget b"),
            Owned("Secret shop/p", "Secret q"),
            Owned("Secret shop/q", "Secret p"),
            Sample.Object("Deployment shop/web"),
            Sample.Object("ConfigMap shop/cap") with
            {
                Kind = new("", "v1", "ResourceQuota", "resourcequotas", IsNamespaced: true),
            },
        ];

        var steps = PlanOf(objects);

        Assert.Equal("Create p, Create q, Create cap, Create web, Create c, Create b, Create a", Text(steps));
    }

    [Theory]
    [InlineData("PersistentVolume", "persistentVolumeReclaimPolicy: Delete", "persistentVolumeReclaimPolicy: Retain", "Refuse")]
    [InlineData("PersistentVolume", "persistentVolumeReclaimPolicy: Retain", "persistentVolumeReclaimPolicy: Delete", "Overwrite")]
    [InlineData("Widget", "deletionPolicy: Delete", "deletionPolicy: Orphan", "Refuse")]
    [InlineData("StatefulSet", "persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete}", "replicas: 1", "Refuse")]
    [InlineData("StatefulSet", "replicas: 1", "replicas: 3", "Overwrite")]
    [InlineData(
        "StatefulSet",
        "replicas: 1, persistentVolumeClaimRetentionPolicy: {whenScaled: Delete}",
        "replicas: 3, persistentVolumeClaimRetentionPolicy: {whenScaled: Delete}",
        "Refuse"
    )]
    [InlineData("CustomResourceDefinition", "versions: [{name: v1}]", "versions: [{name: v1}, {name: v2}]", "Refuse")]
    [InlineData(
        "CustomResourceDefinition",
        "versions: [{name: v1, schema: {openAPIV3Schema: {properties: {a: {}}}}}]",
        "versions: [{name: v1, schema: {openAPIV3Schema: {properties: {a: {}, b: {}}}}}]",
        "Refuse"
    )]
    public void Plan_OverwriteCanDeleteData_NeedsItsOption(string kind, string pastSpec, string liveSpec, string expected)
    {
        var candidate = new RestoreCandidate(Sample.Object($"{kind} a", $"spec: {{{pastSpec}}}"), IsSelected: true)
        {
            Live = Sample.Object($"{kind} a", $"spec: {{{liveSpec}}}"),
        };

        Assert.Equal($"{expected} a", Text(ObjectRestorePlanner.Of([candidate], overwrites: true)));
        Assert.Equal("Overwrite a", Text(ObjectRestorePlanner.Of([candidate], overwrites: true, allowsDataLoss: true)));
    }

    [Theory]
    [InlineData("ConfigMap shop/a", "data: {k: old}, immutable: true", "data: {k: new}, immutable: true", "it is immutable")]
    [InlineData(
        "CustomResourceDefinition a",
        "spec: {versions: [{name: v1}]}",
        "spec: {versions: [{name: v1}, {name: v2}]}, status: {storedVersions: [v1, v2]}",
        "remove v2 from status.storedVersions"
    )]
    public void Plan_ApiServerWouldRefuseTheOverwrite_SaysWhatToDo(string name, string past, string live, string expected)
    {
        var candidate = new RestoreCandidate(Sample.Object(name, past), IsSelected: true) { Live = Sample.Object(name, live) };

        var step = Assert.Single(ObjectRestorePlanner.Of([candidate], overwrites: true, allowsDataLoss: true));

        Assert.Contains(expected, step.Note, StringComparison.Ordinal);
        Assert.EndsWith("Not done: 1 refused.\n", ObjectRestorePlanText.Result([step], [step]), StringComparison.Ordinal);
    }

    [Fact]
    public void PlanText_RootCaConfigMap_IsNotMentioned()
    {
        ObjectRestoreStep step = new(ObjectRestoreAction.Leave, Sample.Object("ConfigMap shop/kube-root-ca.crt"), null, "why");

        Assert.Equal("Objects from now\n", ObjectRestorePlanText.Plan("now", null, [step], []));
    }

    [Fact]
    public void PlanText_ManyObjects_HasALineForEachKindAndEachNote()
    {
        var objects = Enumerable.Range(100, 500).Select(n => Sample.Object($"Secret shop/{n}")).Append(Sample.Object("Job shop/once"));
        var steps = PlanOf(objects);

        Assert.EndsWith(
            "secrets (500) in shop: 100, 101, 102, ...\n  create     jobs.batch shop/once: it starts from the beginning\n",
            ObjectRestorePlanText.Plan("now", null, steps, []),
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("1", "Create b, Create a")]
    [InlineData("2", "Leave b, Create a")]
    public void Plan_RolloutWasStuck_RestoresTheEarlierReplicaSetThatServed(string revision, string expected)
    {
        var owner = Sample.Object("Deployment shop/a", metadata: "uid: a, annotations: {deployment.kubernetes.io/revision: '2'}");
        var set = Owned("ReplicaSet shop/b", "Deployment a", "spec: {replicas: 3}");
        ObjectJson.Set(set.Json, ["metadata", "annotations", "deployment.kubernetes.io/revision"], revision);

        Assert.Equal(expected, Text(PlanOf(owner, set)));
    }

    [Fact]
    public void Plan_CertificateRequest_IsLeftToCertManager()
    {
        var owner = Sample.Object("Widget shop/a", metadata: "uid: a");
        var request = Owned("Widget shop/b", "Widget a") with
        {
            Kind = new("cert-manager.io", "v1", "CertificateRequest", "certificaterequests", IsNamespaced: true),
        };

        var steps = PlanOf(owner, request);

        Assert.Equal("Leave b, Create a", Text(steps));
    }

    /// <summary>Builds an object with a controller, such as "Widget w". The uid of each object is its name.</summary>
    private static ApiObject Owned(string name, string owner, string fields = "")
    {
        var (uid, parts) = (name.Split('/')[1], owner.Split(' '));
        var reference = $"kind: {parts[0]}, name: {parts[1]}, uid: {parts[1]}, controller: true";
        return Sample.Object(name, fields, $"uid: {uid}, ownerReferences: [{{{reference}}}]");
    }

    private static IReadOnlyList<ObjectRestoreStep> PlanOf(params IEnumerable<ApiObject> selected) =>
        ObjectRestorePlanner.Of([.. selected.Select(obj => new RestoreCandidate(obj, IsSelected: true))], overwrites: false);

    private static string Text(IEnumerable<ObjectRestoreStep> steps) =>
        string.Join(", ", steps.Select(step => $"{step.Action} {step.Past.Name.Name}"));

    private static async Task<IReadOnlyList<RestoreCandidate>> ReadAsync(ObjectSelection selection, params ApiObject[] objects)
    {
        var server = new ObjectServer(objects);
        using var client = server.Connect();
        var backup = new BackupApiConnection(client, "the backup", null);
        return (await SelectedBackupObjects.ReadAsync(backup, selection, null, TestContext.Current.CancellationToken)).Candidates;
    }
}
