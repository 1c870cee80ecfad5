using System.Net;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.KubeClient;
using Cpctl.Recovery.Browsing;
using Cpctl.Recovery.ObjectRestore;
using Cpctl.Recovery.Objects;
using Cpctl.Recovery.Tests.Objects;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Recovery.Tests.ObjectRestore;

/// <summary>Restores from one simulated API server into another.</summary>
[Trait("Category", "Unit")]
public sealed class ObjectRestoreTests
{
    private const string Enforce = "pod-security.kubernetes.io/enforce";

    private readonly ApiObject _widget = Sample.Object("Widget shop/w", metadata: "uid: old");
    private readonly ApiObject _strict = Sample.Object("Namespace shop", metadata: $"labels: {{{Enforce}: restricted}}");
    private readonly ApiObject _settings = Sample.Object("ConfigMap shop/settings", "data: {colour: blue}");
    private readonly ApiObject _secret = Sample.Object(
        "Secret shop/password",
        "type: Opaque",
        metadata: "managedFields: [{manager: helm}], "
            + "ownerReferences: [{apiVersion: example.com/v1, kind: Widget, name: w, uid: old, controller: true}]"
    );

    private readonly ObjectServer _past;
    private readonly ObjectServer _live = new();

    public ObjectRestoreTests() => _past = new(Sample.Object("Namespace shop"), Sample.WidgetDefinition, _widget, _secret, _settings);

    /// <summary>A clock on which every wait has run out at its first check.</summary>
    private static FakeTimeProvider Hurried => new() { AutoAdvanceAmount = TimeSpan.FromMinutes(2) };

    [Fact]
    public async Task Restore_Namespace_CreatesTheSecretBeforeItsOwnerAndLinksItAfterwards()
    {
        Assert.Equal("Done: 5 created.\n", await RestoreAsync());

        string[] order =
        [
            "POST namespaces shop",
            "POST secrets shop/password",
            "POST widgets.example.com shop/w",
            "PATCH secrets shop/password",
        ];
        Assert.Equal(order, _live.Writes.Intersect(order, StringComparer.Ordinal));
        Assert.Equal(_live[_widget].Text("metadata", "uid"), (string?)Assert.Single(_live[_secret].Owners)["uid"]);
        Assert.NotEqual("old", _live[_widget].Text("metadata", "uid"));
        Assert.True(_live[_secret].IsWrittenBy("helm"));
        Assert.All(await PlanAsync(), step => Assert.Equal(ObjectRestoreAction.Same, step.Action));
    }

    [Fact]
    public async Task Restore_OwnerIsRefused_TheRestIsCreatedAndARepetitionLinksIt()
    {
        DenyCreation(_widget.Kind.Path("shop"));
        Assert.Contains("refused    widgets.example.com shop/w: denied", await RestoreAsync(), StringComparison.Ordinal);
        Assert.Empty(_live[_secret].Owners);
        _live.Refuse = (_, _, _) => null;

        Assert.Equal("Done: 1 created, 1 linked.\n", await RestoreAsync());

        Assert.Single(_live[_secret].Owners);
    }

    [Fact]
    public async Task Restore_SecretIsRefused_ItsOwnerWaitsSoThatNoOperatorMakesAnother()
    {
        DenyCreation(_secret.Kind.Path("shop"));
        Assert.Contains("widgets.example.com shop/w: it needs secrets shop/password", await RestoreAsync(), StringComparison.Ordinal);
        _live.Refuse = (_, _, _) => null;

        Assert.Equal("Done: 2 created.\n", await RestoreAsync());
    }

    [Fact]
    public async Task Restore_DefinitionIsNeverServed_TheOtherObjectsAreCreated()
    {
        _live.Refuse = (_, path, _) => path == _widget.Kind.Path(null) ? (HttpStatusCode.NotFound, "not found") : null;

        var result = await RunAsync(await PlanAsync(), Hurried);

        Assert.Contains("widgets.example.com: it is created, but not served", result, StringComparison.Ordinal);
        Assert.EndsWith("Done: 3 created, 2 refused.\n", result, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Restore_VolumeBelongsToANode_IsBoundAgain()
    {
        var volume = Sample.Object(
            "PersistentVolume local",
            "spec: {persistentVolumeReclaimPolicy: Retain, claimRef: {namespace: shop, name: data, uid: old}}",
            "ownerReferences: [{apiVersion: v1, kind: Node, name: w1}]"
        );
        _past.Put(volume);
        _live.Put(volume);
        _past.Put(Sample.Object("PersistentVolumeClaim shop/data", "spec: {volumeName: local}"));

        Assert.Equal("Done: 6 created, 1 bound.\n", await RestoreAsync());
    }

    [Fact]
    public async Task Restore_OwnerIsNotSelected_ItsReferenceIsDropped()
    {
        Assert.Contains("its owner Widget w is gone", await RestoreAsync(Sample.Selection("shop", "secret")), StringComparison.Ordinal);

        Assert.Empty(_live[_secret].Owners);
    }

    [Fact]
    public async Task Restore_NamespaceIsRefused_ItsObjectsAreNotTried()
    {
        DenyCreation("/api/v1/namespaces");

        Assert.Contains("configmaps shop/settings: it needs namespaces shop", await RestoreAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Restore_AddressIsTaken_TheServiceKeepsItsNodePort()
    {
        var service = Sample.Object("Service shop/web", "spec: {clusterIP: 10.0.0.5, ports: [{nodePort: 30080}]}");
        _past.Put(service);
        _live.Refuse = (_, _, body) =>
            body?["spec"]?["clusterIP"] is null
                ? null
                : (HttpStatusCode.UnprocessableEntity, "spec.clusterIPs: provided IP is already allocated");

        Assert.Contains("its address 10.0.0.5 is not free", await RestoreAsync(), StringComparison.Ordinal);

        Assert.Equal("""{"ports":[{"nodePort":30080}]}""", _live[service].Json["spec"]!.ToJsonString());
    }

    [Fact]
    public async Task Restore_ObjectsAppearAfterThePlan_OnlyTheDefaultAccountIsReplaced()
    {
        var account = Sample.Object("ServiceAccount shop/default", "imagePullSecrets: [{name: registry}]");
        _past.Put(account);
        var plan = await PlanAsync();
        _live.Put(Sample.Object("ServiceAccount shop/default"));
        _live.Put(Sample.Object("ConfigMap shop/settings", "data: {colour: red}"));

        var result = await RunAsync(plan);

        Assert.StartsWith("  differs    configmaps shop/settings: data.colour", result, StringComparison.Ordinal);
        Assert.NotNull(_live[account].Json["imagePullSecrets"]);
        Assert.Equal("red", _live[_settings].Text("data", "colour"));
    }

    [Theory]
    [InlineData("red", "blue")]
    [InlineData("green", "green")]
    public async Task Overwrite_ObjectAfterThePlan_IsReplacedOnlyAsItWasShown(string meanwhile, string expected)
    {
        _live.Put(Sample.Object("ConfigMap shop/settings", "data: {colour: red}"));
        var plan = await PlanAsync(overwrites: true);
        _live.Put(Sample.Object("ConfigMap shop/settings", $"data: {{colour: {meanwhile}}}", "resourceVersion: '9'"));

        await RunAsync(plan);

        Assert.Contains(
            "-  colour: red\n+  colour: blue\n",
            ObjectRestorePlanText.Diffs(plan, showsCreated: false, showsSecrets: false),
            StringComparison.Ordinal
        );
        Assert.Equal(expected, _live[_settings].Text("data", "colour"));
    }

    [Fact]
    public async Task Restore_FieldIsPruned_IsReported()
    {
        _past.Put(Sample.Object("Widget shop/w", "spec: {size: 1, keepDays: 400}", "uid: old"));
        _live.Admit = obj => ObjectJson.Set(obj.Json, ["spec", "keepDays"], null);

        Assert.StartsWith(
            "  differs    widgets.example.com shop/w: spec.keepDays was 400, and is absent",
            await RestoreAsync(),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Restore_OwnerComesBackInALaterRun_IsLinked()
    {
        await RestoreAsync(Sample.Selection("shop", "secret"));

        await RunAsync(await PlanAsync(overwrites: true));

        Assert.Equal(_live[_widget].Text("metadata", "uid"), (string?)Assert.Single(_live[_secret].Owners)["uid"]);
    }

    [Fact]
    public async Task Restore_OwnerIsBeingDeleted_IsNotLinked()
    {
        _live.Put(Sample.Object("Widget shop/w", metadata: "uid: dying, deletionTimestamp: now"));

        await RestoreAsync(Sample.Selection("shop", "secret"));

        Assert.Empty(_live[_secret].Owners);
    }

    [Fact]
    public async Task Restore_NamespaceEnforcesPodSecurity_DoesSoAfterItsPodsAndBeforeItsWorkloads()
    {
        _past.Put(_strict);
        _past.Put(Sample.Object("Pod shop/old"));
        _past.Put(Sample.Object("Deployment shop/web"));
        var levels = new Dictionary<string, string?>(StringComparer.Ordinal);
        _live.Admit = obj => levels[obj.Name.Name] = obj.Kind.IsNamespaced ? _live[_strict].Text("metadata", "labels", Enforce) : null;

        Assert.Equal("Done: 7 created.\n", await RestoreAsync());

        Assert.Null(levels["old"]);
        Assert.Equal("restricted", levels["web"]);
    }

    [Fact]
    public async Task Restore_WasInterruptedBeforeThePodSecurityLevel_ARepetitionSetsIt()
    {
        _past.Put(_strict);
        _live.Put(Sample.Object("Namespace shop", metadata: $"managedFields: [{{manager: {OwnershipPatch.Unlinked}}}]"));

        await RestoreAsync(Sample.Selection("shop", "configmap"));

        Assert.Equal("restricted", _live[_strict].Text("metadata", "labels", Enforce));
    }

    [Theory]
    [InlineData(1, "Done: 5 created.\n")]
    [InlineData(int.MaxValue, "Done: 4 created, 1 refused.\n")]
    public async Task Restore_WebhookDoesNotAnswer_IsRetriedForABoundedTime(int failures, string expected)
    {
        var plan = await PlanAsync();
        var time = failures == 1 ? TimeProvider.System : Hurried;
        _live.Refuse = (method, path, _) =>
            (method, path) == ("POST", _settings.Kind.Path("shop")) && failures-- > 0
                ? (HttpStatusCode.InternalServerError, "failed calling webhook \"check.example.com\"")
                : null;

        Assert.EndsWith(expected, await RunAsync(plan, time), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Restore_OneAnswerIsMalformed_TheOtherObjectsAreCreated()
    {
        var plan = await PlanAsync();
        _live.Garbled = _settings.Kind.Path("shop");

        Assert.EndsWith("Done: 4 created, 1 refused.\n", await RunAsync(plan), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, "Ready", "Done: 1 created.")]
    [InlineData(false, null, "The status of custom resources was left to their controllers")]
    public async Task Restore_CustomResourceHasAStatus_KeepsItOnRequest(bool keepsStatus, string? phase, string expected)
    {
        var widget = Sample.Object("Widget shop/w", "status: {phase: Ready}") with { Kind = _widget.Kind with { HasStatus = true } };

        var result = await RunAsync([new(ObjectRestoreAction.Create, widget, null, null)], keepsStatus: keepsStatus);

        Assert.StartsWith(expected, result, StringComparison.Ordinal);
        Assert.Equal(phase, _live[widget].Text("status", "phase"));
    }

    [Theory]
    [InlineData("{observedGeneration: 1, replicas: 2}", "Done: ")]
    [InlineData("{}", "No controller has created all pods yet, or said why not: deployments.apps shop/web")]
    [InlineData(
        "{observedGeneration: 1, conditions: [{type: ReplicaFailure, message: exceeded quota}]}",
        "  differs    deployments.apps shop/web: its pods are not created: exceeded quota"
    )]
    public async Task Restore_WorkloadHadTwoPods_ReportsOnlyFewer(string status, string expected)
    {
        var web = Sample.Object("Deployment shop/web", "spec: {replicas: 8}, status: {replicas: 2}");
        _live.Admit = obj => ObjectJson.Set(obj.Json, ["status"], Yaml.Read(status));

        var result = await RunAsync([new(ObjectRestoreAction.Create, web, null, null)], Hurried);

        Assert.StartsWith(expected, result, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Plan_IntoAnotherNamespace_CreatesItAndLeavesHelmsRecordsOut()
    {
        _past.Put(Sample.Object("Secret shop/release", "type: helm.sh/release.v1"));

        var plan = ObjectRestorePlanText.Plan(
            "the backup",
            "blue:6443",
            await PlanAsync(Sample.Selection("shop", "secrets"), into: "copy"),
            []
        );

        Assert.Equal(
            $"""
            Objects from the backup
            The backup comes from ANOTHER cluster: blue:6443. Volumes that it names may still be in use there.
              create     namespaces copy
              create     secrets copy/password
            The cluster lacks what these objects own or need; --with-dependencies adds it:
              missing    customresourcedefinitions.apiextensions.k8s.io widgets.example.com
              missing    widgets.example.com copy/w
            Left out, because {RestoreExclusions.OfHelm}: secrets (1)

            """,
            plan
        );
    }

    [Fact]
    public async Task Plan_IntoCpctlsNamespace_WritesNothingThere() =>
        Assert.DoesNotContain(await PlanAsync(into: "cpctl-system"), step => step.Writes);

    [Theory]
    [InlineData("absent", "", "nothing to restore")]
    [InlineData("shop", "events", "--kind events can't be used")]
    public async Task Plan_SelectionIsWrong_IsBadInput(string namespaces, string kinds, string expected)
    {
        var error = await Assert.ThrowsAsync<CpctlException>(() => PlanAsync(Sample.Selection(namespaces, kinds)));

        Assert.Equal((ExitCode.BadInput, expected), (error.Code, error.What));
    }

    [Fact]
    public async Task Restore_SecretStillNamesItsDeletedOwner_NamesOnlyTheRestoredOne()
    {
        _live.Put(_secret);

        await RestoreAsync();

        Assert.Equal(_live[_widget].Text("metadata", "uid"), (string?)Assert.Single(_live[_secret].Owners)["uid"]);
    }

    [Fact]
    public async Task Restore_PolicyRefusesOlderObjects_TheyAreLinkedBeforeItReturns()
    {
        var policy = _settings with { Kind = new(AdmissionRules.Group, "v1", "Policy", "policies", IsNamespaced: true) };
        var plan = await PlanAsync();
        var isInForce = false;
        _live.Refuse = (_, path, _) =>
            (isInForce |= path == policy.Kind.Path("shop")) ? (HttpStatusCode.UnprocessableEntity, "denied") : null;

        await RunAsync([.. plan, new(ObjectRestoreAction.Create, policy, null, null) { Wave = plan[^1].Wave + 1 }]);

        Assert.True(isInForce);
        Assert.Equal(_live[_widget].Text("metadata", "uid"), (string?)Assert.Single(_live[_secret].Owners)["uid"]);
    }

    [Fact]
    public async Task Restore_OperatorReplacesItsRestoredPod_IsNoDifference()
    {
        var pod = Sample.Object("Pod shop/db-1", metadata: "ownerReferences: [{apiVersion: example.com/v1, kind: Widget, name: w}]");
        _live.Refuse = (_, path, _) => path == pod.Path ? (HttpStatusCode.NotFound, "not found") : null;

        Assert.Equal("Done: 1 created.\n", await RunAsync([new(ObjectRestoreAction.Create, pod, null, null)]));
    }

    [Fact]
    public async Task Plan_UserMayNotReadASelectedObject_IsRefusedBeforeAnyWrite()
    {
        _live.Refuse = (_, path, _) => path == _secret.Path ? (HttpStatusCode.Forbidden, "forbidden") : null;

        var error = await Assert.ThrowsAsync<CpctlException>(() => ApiErrorTranslator.ExplainAsync(() => PlanAsync()));

        Assert.Equal(ExitCode.Refused, error.Code);
    }

    private void DenyCreation(string collection) =>
        _live.Refuse = (method, path, _) => (method, path) == ("POST", collection) ? (HttpStatusCode.Forbidden, "denied") : null;

    private async Task<string> RestoreAsync(ObjectSelection? selection = null) => await RunAsync(await PlanAsync(selection));

    private async Task<IReadOnlyList<ObjectRestoreStep>> PlanAsync(
        ObjectSelection? selection = null,
        string? into = null,
        bool overwrites = false
    )
    {
        using var past = _past.Connect();
        using var live = _live.Connect();
        var backup = new BackupApiConnection(past, "the backup", null);
        var objects = await SelectedBackupObjects.ReadAsync(backup, selection ?? Sample.Selection("shop"), into, Cancellation);
        var writer = new RestoredObjectWriter(live, objects.Kinds, TimeProvider.System);
        return ObjectRestorePlanner.Of(await writer.ObserveAsync(objects.Candidates, Cancellation), overwrites);
    }

    private async Task<string> RunAsync(IReadOnlyList<ObjectRestoreStep> plan, TimeProvider? time = null, bool keepsStatus = false)
    {
        using var live = _live.Connect();
        time ??= TimeProvider.System;
        var done = await new RestoredObjectWriter(live, Sample.Kinds, time) { KeepsStatus = keepsStatus }.RunAsync(plan, Cancellation);
        return (await new RestoreVerifier(live, time).VerifyAsync(plan, done, keepsStatus, Cancellation)).Text;
    }
}
