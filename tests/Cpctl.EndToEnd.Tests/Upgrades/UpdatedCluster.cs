using System.Text.Json.Nodes;
using Cpctl.DevCluster;
using Cpctl.DevCluster.Installation;
using Cpctl.DevCluster.Nodes;
using Cpctl.DevCluster.Releases;

namespace Cpctl.EndToEnd.Tests.Upgrades;

/// <summary>A test cluster with automatic updates and kubelets from images, together with the server of its release index.</summary>
internal sealed class UpdatedCluster(FreshNodes fresh, Node[] nodes, ReleaseServer server)
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(15);

    private string _newest = fresh.Toolchain.Kubernetes.Version;
    private int _published;
    private string _told = "";

    public Node First => nodes[0];

    public Node[] ControlPlane => Array.FindAll(nodes, node => node.Name.StartsWith("cp", StringComparison.Ordinal));

    public ControlPlaneEdit Edit => new(First);

    /// <param name="names">Control-plane nodes begin with cp.</param>
    /// <param name="verifyTimeout">How long a bad release takes to show.</param>
    public static Task RunAsync(FreshNodes fresh, string[] names, string verifyTimeout, Func<UpdatedCluster, Task> test) =>
        RunAsync(fresh, names, verifyTimeout, [], test);

    /// <param name="settings">Further fields of the spec.</param>
    public static Task RunAsync(
        FreshNodes fresh,
        string[] names,
        string verifyTimeout,
        JsonObject settings,
        Func<UpdatedCluster, Task> test
    ) => fresh.WithNodesAsync(names, async nodes =>
        {
            using var server = await ReleaseServer.StartAsync(nodes[0].Gateway());
            var cluster = new UpdatedCluster(fresh, nodes, server);
            await cluster.InstallAsync(verifyTimeout, settings);
            await test(cluster);
        });

    /// <summary>Publishes the next patch release: the present programs under other names, with a later cpctl.</summary>
    /// <param name="broken">A component whose image has no such program.</param>
    /// <param name="misspelt">A word that the kubelet does not know.</param>
    /// <returns>Its version.</returns>
    public async Task<string> PublishPatchAsync(string? broken = null, string? misspelt = null)
    {
        var release = new PatchRelease(fresh.Toolchain, _newest = KubernetesRelease.NextPatch(_newest), $"9.0.{_published}", broken);
        await release.TagAsync(nodes);
        if (broken is null)
            await ImportKubeletAsync(await fresh.Toolchain.Kubernetes.KubeletAsync(release.Version, misspelt, Cancellation));
        await PublishAsync(release.Options);
        if (broken is "kube-apiserver" or "kube-scheduler")
        {
            // Such a release does not get past its rehearsal, so overrule that to reach the rollback.
            await UntilAsync("the rehearsal holds it", updates =>
                $"{updates["blocked"]?["message"]}".Contains("cpctl upgrade approve", StringComparison.Ordinal)
            );
            (await First.CpctlAsync("upgrade", "approve")).EnsureSuccess();
        }

        return release.Version;
    }

    /// <summary>Imports the images of a Kubernetes release on the nodes, and adds the release to the index.</summary>
    public async Task PublishAsync(KubernetesRelease release)
    {
        await fresh.ImportAsync([.. await Toolchain.KubernetesImagesAsync(release, Log.Progress, Cancellation)]);
        await ImportKubeletAsync(release);
        await PublishAsync($"--kubernetes {release.Version} --etcd {fresh.Toolchain.Etcd.Version}");
    }

    public async Task ImportKubeletAsync(KubernetesRelease release) =>
        await fresh.ImportAsync(await Toolchain.KubeletImageAsync(release, Log.Progress, Cancellation));

    public Task SetAsync(string field, JsonNode? value) => Edit.SetAsync("updates", field, value, Cancellation);

    /// <summary>Waits until the update has ended, and every API server and kubelet has the version.</summary>
    public async Task InstallsAsync(string version)
    {
        await UntilAsync($"{version} is installed", updates =>
        {
            Assert.DoesNotContain(updates["failed"]?.AsArray() ?? [], failed => (string?)failed!["name"] == version);
            Assert.False((string?)updates["blocked"]?["reason"] == "ApprovalNeeded", $"{updates["blocked"]?["message"]}");
            return (string?)updates["target"]?["name"] == version && updates["target"]!["finishedAt"] is not null;
        });
        await RunsAsync(version, version);
    }

    /// <returns>Why, as the status remembers it.</returns>
    public async Task<string> GivesUpAsync(string version)
    {
        JsonNode? failed = null;
        await UntilAsync($"{version} is given up", updates =>
            (failed = updates["failed"]?.AsArray().FirstOrDefault(one => (string?)one!["name"] == version)) is not null
        );
        Log.Progress.Say($"{version}: {failed!["message"]}");
        return (string)failed["message"]!;
    }

    /// <summary>Waits until the control plane runs the given versions and no rollout is under way.</summary>
    public Task RunsAsync(string servers, string kubelets) =>
        Eventually.HoldsAsync($"API servers run {servers} and kubelets {kubelets}", Limit, async () =>
        {
            var status = (await Edit.ReadAsync(Cancellation))["status"]!;
            var versions = (await First.ListAsync("nodes"))
                .Select(node => (string?)node["status"]!["nodeInfo"]!["kubeletVersion"])
                .Distinct();
            var found = $"{status["version"]} {string.Join(',', versions)} {ConditionOf(status, "Upgradeable")?["message"]}";
            return found.StartsWith($"{servers} {kubelets} every node is healthy", StringComparison.Ordinal) ? null : found;
        });

    /// <summary>Waits for a state of status.updates, and logs each step on the way.</summary>
    public Task UntilAsync(string what, Func<JsonNode, bool> holds) => Eventually.HoldsAsync(what, Limit, async () =>
        {
            var status = (await Edit.ReadAsync(Cancellation))["status"]!;
            var (updates, target) = (status["updates"], status["updates"]?["target"]);
            var stage =
                target is null || target["finishedAt"] is not null ? "at rest"
                : target["completedAt"] is null ? "control plane"
                : "kubelets";
            var now =
                $"{target?["name"]}, {stage}, verified {target?["verified"]}: {ConditionOf(status, "Progressing")?["message"]}; {updates?["blocked"]?["message"]}";
            if (now != _told)
                Log.Progress.Say(_told = now);
            return updates is not null && holds(updates) ? null : now;
        });

    private static JsonNode? ConditionOf(JsonNode status, string type) =>
        status["conditions"]?.AsArray().FirstOrDefault(condition => (string?)condition!["type"] == type);

    private async Task InstallAsync(string verifyTimeout, JsonObject settings)
    {
        await fresh.AddLoadBalancerAsync();
        await ImportKubeletAsync(fresh.Toolchain.Kubernetes);
        await fresh.Installer.BootstrapAsync(First, Configure, Cancellation);
        await fresh.Installer.JoinAsync(First, ControlPlane[1..], cancellationToken: Cancellation);
        await fresh.Installer.JoinAsync(First, nodes.Except(ControlPlane), worker: true, Cancellation);
        await First.ApplyAsync("apiVersion: cpctl.dev/v1beta1\nkind: EtcdBackup\nmetadata: {name: before-updates}\nspec: {}");
        await Eventually.HoldsAsync("every kubelet comes from the image", Limit, async () =>
            (await First.ListAsync("controlplanenodes"))
                .Where(node => node["status"]?["kubelet"]?["image"] is null || node["status"]!["poolKubeletId"] is null)
                .Select(node => $"{node["metadata"]!["name"]}: {node["status"]?["phase"]} {node["status"]?["failureReason"]}")
                .FirstOrDefault()
        );

        void Configure(JsonObject file)
        {
            var spec = file["spec"]!;
            spec["kubelet"]!["source"] = new JsonObject { ["type"] = "Image" };
            spec["rollout"] = new JsonObject { ["verifyTimeout"] = verifyTimeout, ["minReadySeconds"] = 1 };
            spec["backup"] = JsonNode.Parse("""{"plaintext": true, "destination": {"directory": "/srv/backups"}}""");
            spec["updates"] = new JsonObject { ["source"] = server.Url, ["publicKeys"] = new JsonArray(server.PublicKey) };
            foreach (var (name, value) in settings)
                spec[name] = value?.DeepClone();
        }
    }

    /// <summary>
    /// Builds and publishes a release index, and edits the spec so that the operator fetches it at once instead of within the hour.
    /// </summary>
    private async Task PublishAsync(string options)
    {
        await server.PublishAsync(First, options);
        await SetAsync("soakDuration", $"{++_published}ms");
    }
}
