using System.Globalization;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Etcd.Tests.Real;
using Cpctl.Recovery.ObjectRestore;
using Cpctl.Recovery.Objects;

namespace Cpctl.Recovery.Tests.ObjectRestore.Real;

/// <summary>The product's reader, plan, writer and verifier against a real API server and real controllers.</summary>
[Trait("Category", "Etcd")]
[Trait("Category", "Long")]
public sealed class RealRestoreTests(RealCluster cluster) : IClassFixture<RealCluster>
{
    private const int RandomTenants = 8;

    [Fact]
    public async Task Undelete_RandomTenants_GivesBackWhatWasThereAndChangesNothingElse()
    {
        var seed = int.Parse(Environment.GetEnvironmentVariable("CPCTL_PROPERTY_SEED") ?? "1", CultureInfo.InvariantCulture);
        TestContext.Current.TestOutputHelper!.WriteLine($"CPCTL_PROPERTY_SEED={seed}");
        var random = new Random(seed);
        List<(Tenant Tenant, string Resource, string Name, string Propagation, List<string> State)> cases = [];
        foreach (var number in Enumerable.Range(0, RandomTenants))
        {
            var tenant = await cluster.NewTenantAsync();
            var (resource, name, propagation) = (number % 4) switch
            {
                0 => ("namespaces", tenant.Name, "Background"),
                1 => (Tenant.Definitions, tenant.Definition, "Background"),
                2 => ("churns", "root", "Background"),
                _ => ("churns", "root", "Foreground"),
            };

            // A rule that outlives the deletion rightly refuses the objects.
            await new RandomTenant(tenant, random).FillAsync(hasLateRules: resource == "namespaces");
            cases.Add((tenant, resource, name, propagation, await TenantState.ReadAsync(tenant)));
        }

        await cluster.BackUpAsync();

        // The namespace controller waits five seconds at least, so all deletions run together.
        await Task.WhenAll(cases.Select(one => one.Tenant.DeleteAsync(one.Resource, one.Name, one.Propagation)));

        foreach (var (tenant, resource, name, propagation, state) in cases)
        {
            Assert.Null(await tenant.GetAsync(resource, name));
            var selection =
                resource == "churns"
                    ? new ObjectSelection([tenant.Name], [tenant.Definition], [name], null)
                    : new ObjectSelection([], [resource], [name], null);
            var deletion = $"{tenant.PathOf(resource, name)} was deleted ({propagation}, CPCTL_PROPERTY_SEED={seed})";

            var output = await RestoreAsync(tenant.Arguments with { Selection = selection, Deletion = deletion });

            await TenantState.AssertReachesAsync(tenant, state, output);
        }

        foreach (var one in cases)
            await TenantState.AssertReachesAsync(one.Tenant, one.State, $"Another tenant's restore changed {one.Tenant.Name}.");
    }

    [Fact]
    public async Task Restore_NullsDepthAndBigNumbers_ComeBackExactly()
    {
        var tenant = await cluster.NewTenantAsync();
        var deep = new string('[', 500) + "null" + new string(']', 500);
        await tenant.CreateAsync("churns", "butter", $"spec: {{steps: [null, 80], none: null, big: 9007199254740993, deep: {deep} }}");
        var state = await TenantState.ReadAsync(tenant);
        await cluster.BackUpAsync();
        await tenant.DeleteAsync("churns", "butter");

        await TenantState.AssertReachesAsync(tenant, state, await RestoreAsync(tenant.Arguments));

        Assert.Contains("Nothing was changed", await RestoreAsync(tenant.Arguments with { Overwrite = true }), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Restore_TheDefinitionLostAField_NamesItWithExitCode5()
    {
        var tenant = await cluster.NewTenantAsync();
        await tenant.CreateAsync("churns", "butter", "spec: {size: 1, keepDays: 400}");
        await tenant.CreateAsync("churns", "probe", "spec: {keepDays: 1}");
        await cluster.BackUpAsync();
        await tenant.DeleteAsync("churns", "butter");
        await tenant.PatchAsync(
            Tenant.Definitions,
            tenant.Definition,
            """
            {"spec": {"versions": [{"name": "v1", "served": true, "storage": true, "schema": {"openAPIV3Schema":
              {"type": "object", "properties": {"spec": {"type": "object", "properties": {"size": {"type": "integer"}}}}}}}]}}
            """
        );
        await tenant.UntilAsync("churns", "probe", probe => probe!["spec"]!["keepDays"] is null);

        var output = await RestoreAsync(tenant.Choosing([tenant.Definition], "butter"), ExitCode.Differs);

        Assert.Contains("keepDays", output, StringComparison.Ordinal);
        Assert.Equal("""{"size":1}""", (await tenant.GetAsync("churns", "butter"))!["spec"]!.ToJsonString());
    }

    [Fact]
    public async Task Restore_TheOwnerComesInALaterRun_IsLinked()
    {
        var tenant = await cluster.NewTenantAsync();
        var owner = await tenant.CreateAsync("churns", "butter", "spec: {}");
        await tenant.CreateAsync("secrets", "login", "stringData: {password: made-up}", Tenant.Reference(owner, controls: true));
        var state = await TenantState.ReadAsync(tenant);
        await cluster.BackUpAsync();
        await tenant.DeleteAsync("churns", "butter");
        await RestoreAsync(tenant.Choosing(["secret"]));
        Assert.NotNull(await tenant.GetAsync("secrets", "login"));
        Assert.Null(await tenant.GetAsync("churns", "butter"));

        await TenantState.AssertReachesAsync(tenant, state, await RestoreAsync(tenant.Arguments));
    }

    [Fact]
    public async Task Restore_IntoAnotherNamespace_GivesTheOriginalNoRightsThere()
    {
        var tenant = await cluster.NewTenantAsync();
        var copy = new Tenant(cluster.Api, $"{tenant.Name}-copy");
        await tenant.CreateAsync(
            "rolebindings",
            "reader",
            $$"""
            roleRef: {kind: ClusterRole, name: view}
            subjects:
            - {kind: Group, name: "system:serviceaccounts:{{tenant.Name}}"}
            - {kind: User, name: "system:serviceaccount:{{tenant.Name}}:default"}
            - {kind: ServiceAccount, name: default, namespace: {{tenant.Name}} }
            """
        );
        await cluster.BackUpAsync();

        await RestoreAsync(tenant.Arguments with { Into = copy.Name });

        Assert.Equal(
            (await tenant.GetAsync("rolebindings", "reader"))!["subjects"]!
                .ToJsonString()
                .Replace(tenant.Name, copy.Name, StringComparison.Ordinal),
            (await copy.GetAsync("rolebindings", "reader"))!["subjects"]!.ToJsonString()
        );
    }

    [Fact]
    public async Task Restore_APodsClassHasAnotherValue_ThePodGetsThat()
    {
        var tenant = await cluster.NewTenantAsync();
        await CreateClassAsync(tenant, 10);
        await tenant.CreateAsync("pods", "lone", PodOfClass(tenant));
        await cluster.BackUpAsync();
        await tenant.DeleteAsync("pods", "lone");
        await tenant.DeleteAsync("priorityclasses", tenant.Name);
        await CreateClassAsync(tenant, 20);

        await RestoreAsync(tenant.Arguments);

        Assert.Equal(20, (int)(await tenant.GetAsync("pods", "lone"))!["spec"]!["priority"]!);
    }

    [Fact]
    public async Task Restore_AWorkloadsClassIsMissing_NamesItAndTheOptionAddsIt()
    {
        var tenant = await cluster.NewTenantAsync();
        await CreateClassAsync(tenant, 10);
        await tenant.CreateAsync("deployments", "web", Tenant.Workload("web", 1, $"priorityClassName: {tenant.Name}, {Tenant.Containers}"));
        await tenant.UntilPodsAsync(1);
        var state = await TenantState.ReadAsync(tenant);
        await cluster.BackUpAsync();
        await tenant.DeleteAsync("deployments", "web");
        await tenant.DeleteAsync("priorityclasses", tenant.Name);

        var plan = await RestoreAsync(tenant.Arguments with { DryRun = true });
        var output = await RestoreAsync(tenant.Arguments with { WithDependencies = true });

        Assert.Contains($"priorityclasses.scheduling.k8s.io {tenant.Name}", plan, StringComparison.Ordinal);
        Assert.Contains("--with-dependencies", plan, StringComparison.Ordinal);
        await TenantState.AssertReachesAsync(tenant, state, output);
    }

    [Fact]
    public async Task Restore_AQuotaHeldAWorkloadBack_ItDoesSoAgain()
    {
        var tenant = await cluster.NewTenantAsync();
        await tenant.CreateAsync("resourcequotas", "cap", "spec: {hard: {pods: '2'} }");
        await tenant.UntilAsync("resourcequotas", "cap", quota => quota!["status"]?["used"] is not null);
        await tenant.CreateAsync("deployments", "web", Tenant.Workload("web", 8));
        await tenant.UntilAsync("deployments", "web", web => (int?)web!["status"]?["replicas"] == 2);
        await cluster.BackUpAsync();
        await tenant.DeleteAsync("deployments", "web");
        await tenant.DeleteAsync("resourcequotas", "cap");

        await RestoreAsync(tenant.Arguments);

        await tenant.UntilAsync("deployments", "web", web => Has(web, "ReplicaFailure") || (int?)web!["status"]?["replicas"] > 2);
        await tenant.UntilPodsAsync(2);
    }

    [Fact]
    public async Task Restore_AFinishedJob_IsLeftOutUnlessItIsNamed()
    {
        var tenant = await cluster.NewTenantAsync();
        await tenant.CreateAsync(
            "jobs",
            "prepare",
            $"spec: {{activeDeadlineSeconds: 1, parallelism: 0, template: {{spec: {{restartPolicy: Never, {Tenant.Containers} }} }} }}"
        );
        await tenant.UntilAsync("jobs", "prepare", job => Has(job, "Failed"));
        await cluster.BackUpAsync();
        await tenant.DeleteAsync("jobs", "prepare");
        await RestoreAsync(tenant.Arguments);
        Assert.Null(await tenant.GetAsync("jobs", "prepare"));

        await RestoreAsync(tenant.Choosing(["job"], "prepare"));

        Assert.NotNull(await tenant.GetAsync("jobs", "prepare"));
    }

    [Fact]
    public async Task Overwrite_AVolumeIsRetainedSinceTheBackup_DoesNotMakeItDeletable()
    {
        var (tenant, other) = (await cluster.NewTenantAsync(), await cluster.NewTenantAsync());
        await tenant.CreateBoundClaimAsync("Delete");
        await other.CreateBoundClaimAsync("Delete");
        await cluster.BackUpAsync();
        await other.PatchAsync("persistentvolumes", other.Name, """{"spec": {"persistentVolumeReclaimPolicy": "Retain"}}""");
        await other.DeleteAsync("persistentvolumeclaims", "data");
        await other.UntilAsync("persistentvolumes", other.Name, volume => (string?)volume!["status"]!["phase"] == "Released");
        var before = (await other.GetAsync("persistentvolumes", other.Name))!.ToJsonString();
        var named = new ObjectSelection([], ["pv"], [other.Name], null);

        await RestoreAsync(tenant.Choosing(["pvc", "pv"]) with { Overwrite = true });
        var refusal = await RestoreAsync(tenant.Arguments with { Selection = named, Overwrite = true }, ExitCode.Failed);

        Assert.Contains("--allow-data-loss", refusal, StringComparison.Ordinal);
        Assert.Equal(before, (await other.GetAsync("persistentvolumes", other.Name))!.ToJsonString());
    }

    private static bool Has(JsonNode? obj, string condition) =>
        (obj?["status"]?["conditions"]?.AsArray() ?? []).Any(one => (string?)one!["type"] == condition);

    private static string PodOfClass(Tenant tenant) => $"spec: {{priorityClassName: {tenant.Name}, {Tenant.Containers} }}";

    /// <summary>Creates a PriorityClass with the tenant's name, and waits until admission has seen it.</summary>
    private async Task CreateClassAsync(Tenant tenant, int value)
    {
        await tenant.CreateAsync("priorityclasses", tenant.Name, $"value: {value}");
        var pod = $"apiVersion: v1\nkind: Pod\nmetadata: {{name: probe}}\n{PodOfClass(tenant)}";
        await Eventually.TrueAsync("admission knows the class", RealCluster.Limit, async () =>
        {
            var admitted = cluster.Api.CreateAsync($"{tenant.PathOf("pods")}?dryRun=All", pod);
            return await Record.ExceptionAsync(() => (Task)admitted) is null && (int?)(await admitted)["spec"]!["priority"] == value;
        });
    }

    /// <returns>What the restore printed.</returns>
    private async Task<string> RestoreAsync(ObjectRestoreArguments arguments, ExitCode expected = ExitCode.Done)
    {
        var (code, output) = await cluster.RestoreAsync(arguments);
        Assert.True(code == expected, $"exit code {code} instead of {expected}:\n{output}");
        return output;
    }
}
