using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Adoption.Access;
using Cpctl.Adoption.Nodes;
using Cpctl.Adoption.Tasks;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Bootstrap.Kubeadm;
using Cpctl.Cluster.KubeProxy;
using Cpctl.Cluster.Manifests;
using Cpctl.Etcd.Maintenance;
using Cpctl.Etcd.Observation;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Resilience;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Phases;
using Cpctl.Pki.Rotation;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Destinations;

namespace Cpctl.Adoption.Eject;

/// <summary><c>cpctl eject</c>: hands a cpctl cluster over to kubeadm with its current settings and keys.</summary>
public sealed class ClusterEjection(BackupOpenDependencies access, IUserDialog dialog)
{
    private const string Refusal = "the cluster can't be ejected";

    private readonly NodeServices _services = access.Services;
    private string? _bundle;

    /// <returns>The closing message, or the plan of a dry run.</returns>
    /// <exception cref="CpctlException">The ejection is refused and nothing has changed (exit code 3), or a node failed (1).</exception>
    public Task<string> RunAsync(bool isConfirmed, bool dryRun, CancellationToken cancellationToken) =>
        ApiErrorTranslator.ExplainAsync(async () =>
        {
            using var cluster = await ClusterAdminAccess.OpenAsync(_services, [], cancellationToken);
            var stored = await AdoptionRecord.TryReadAsync(cluster, cancellationToken);
            var isResumed = stored?.Kind == AdoptionOperation.Ejection;
            if (!isResumed && await cluster.Api.DefinedAtAsync(ResourceTypes.ControlPlanes, cancellationToken) is null)
                return "cpctl does not manage this cluster. Nothing to do.\n";

            var record = isResumed ? stored! : await PlanAsync(cluster, stored, cancellationToken);
            var tasks = new NodeTaskRunner(_services, cluster);
            if (dryRun)
                return $"{await TextAsync()}\n{Yaml.Write(record.Kubeadm!.Cluster)}";
            if (!isResumed && !isConfirmed)
                dialog.Confirm(await TextAsync());

            var back = new ClusterReturnToKubeadm(cluster, tasks, record);
            await AdoptionPhase.RunAllAsync(
                dialog,
                [
                    .. isResumed
                        ? []
                        : new AdoptionPhase[]
                        {
                            new("prepare", (progress, token) => PrepareAsync(cluster, tasks, record, progress, token)),
                        },
                    .. back.NodeSteps,
                    new("kubeadm-config", (_, token) => KubeadmObjectCreator.UploadAsync(_services, record, token)),
                    back.LastStep,
                ],
                cancellationToken
            );
            return $"{tasks.ComparisonText}The cluster is kubeadm's.\n"
                + (_bundle is null ? "" : $"The cluster as it was before is in {_bundle}.\n");

            async Task<string> TextAsync()
            {
                if (isResumed || record.ControlPlane.FirstOrDefault(node => node.Name == tasks.Own) is not { } own)
                    return Text(record);

                using var work = new NodeTaskContext(record.TaskFor(own, NodeTaskKind.CheckEjection), _services, _ => { });
                return await new KubeadmFileGenerator(work).DifferencesAsync(cluster, cancellationToken) + Text(record);
            }
        });

    /// <summary>Lists the reasons why the cluster can't be ejected to kubeadm in its current state. Pure.</summary>
    internal static IEnumerable<string> Refusals(
        ControlPlane controlPlane,
        IReadOnlyList<ControlPlaneNode> nodes,
        ClusterView view,
        TemporaryQuotaState? room = null
    )
    {
        var (spec, status) = (controlPlane.Spec, controlPlane.Status);
        if (LegacyOperatorCheck.Manages(controlPlane))
            yield return "the cluster runs an earlier cpctl: upgrade it to this one first";
        if (spec.VirtualIP is not null)
            yield return "cpctl's agents hold the virtual address: move the endpoint to a load balancer, and remove spec.virtualIP";
        if (spec.PodNetwork is not null)
            yield return "cpctl's agents keep the routes of pods: replace spec.podNetwork by a network plugin";
        if (spec.ApiServer.ServiceAccountSigningEndpoint is not null)
            yield return "kubeadm's API servers always sign tokens themselves: remove spec.apiServer.serviceAccountSigningEndpoint";
        if (status?.Upgrade?.Trial is { IsOpen: true } trial)
            yield return $"{trial.Version} is on trial: run `cpctl upgrade commit` or `cpctl upgrade undo`";
        if (RotationPreconditions.Progress(controlPlane) is { } rotation)
            yield return rotation;
        if (!view.IsLinearizable || !view.EveryVoterIsHealthy || view.Learners.Any())
            yield return "not every etcd member is a healthy voter: `cpctl status` names the cause";
        if (room is not null)
            yield return "etcd has a temporary quota, which kubeadm would drop: wait until it ends, or raise spec.etcd.quotaBackendBytes";
        if (view.Voters.Count() == 2 && !spec.Rollout.AllowOutage)
            yield return "with two etcd members, writes stop while one restarts: join a third node, or set spec.rollout.allowOutage";
        if (status?.ObservedGeneration != controlPlane.Metadata.Generation)
            yield return "the operator has not seen the last change of the spec yet";

        var behind = nodes
            .Where(node => node.Spec.Role == NodeRoles.ControlPlane && node.Status?.CurrentRevision != status?.LatestRevision)
            .Select(node => node.Metadata.Name);
        if (behind.Any())
            yield return $"revision {status?.LatestRevision} does not run on {NameList.Of(behind)}: see `cpctl rollout status`";
    }

    private static string Text(AdoptionRecord record) =>
        "These end, because kubeadm can't express them or does not do them:\n"
        + string.Concat(record.Kubeadm!.LeftOut.Select(line => $"  {line}\n"))
        + $"{NameList.Of(record.Changed.Select(node => node.Name))} get kubeadm's files, workers in batches. "
        + $"cpctl's objects are deleted, with NodePools and everything in namespace {WellKnownNames.SystemNamespace}.\n";

    private async Task<AdoptionRecord> PlanAsync(ClusterAdminAccess cluster, AdoptionRecord? stored, CancellationToken cancellationToken)
    {
        var (api, paths) = (cluster.Api, _services.Paths);
        var controlPlane = await api.GetAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, cancellationToken);
        var managed = await cluster.ManagedNodesAsync(cancellationToken);
        var down = (await api.ListAllAsync(ResourceTypes.Nodes, null, null, cancellationToken)).Where(node =>
            !node.IsReady() && !node.LacksNetworkPlugin()
        );
        var view = await cluster.ObserveAsync(cancellationToken);
        var room = await TemporaryQuotaState.ObserveAsync(cluster.Etcd, view, always: false, cancellationToken);
        string[] refusals =
            stored is { Origin: not null } && stored.ControlPlane.Any(node => !stored.Adopted.Contains(node.Name))
                ? ["its adoption is unfinished: run `cpctl adopt start` or `cpctl adopt abort`"]
                :
                [
                    .. Refusals(controlPlane, managed, view, room),
                    .. from node in down
                    join own in managed on node.Metadata.Name equals own.Metadata.Name
                    select $"{node.Metadata.Name} is not Ready: start it, or remove it with `cpctl node remove`",
                ];
        if (refusals.Length > 0)
            throw Refused(refusals);

        var fields = await cluster.LiveSpecAsync(cancellationToken);
        var earlier = await api.TryGetAsync(ResourceTypes.ConfigMaps, "kube-system", "kubeadm-config", cancellationToken);
        var keys = SignerSet.TryLoad(paths)?.Encryption
            ?? throw new CpctlException(
                ExitCode.BadInput,
                Refusal,
                "this node has no signers",
                "Run the command on a control-plane node of cpctl."
            );
        var translation = new KubeadmConfigTranslator(
            fields.Deserialize(ApiJson.Default.ControlPlaneSpec)!,
            StaticPodManifestFile.ReadAll(paths),
            keys.All.Any(key => key.Provider != EncryptionProvider.Identity)
        );
        NodeTaskTarget[] nodes =
        [
            .. managed.Select(node => new NodeTaskTarget(node.Metadata.Name!, node.Spec.Ip, node.Spec.Role == NodeRoles.Worker)),
        ];
        return new(AdoptionOperation.Ejection, fields, [.. nodes.Where(node => !node.IsWorker)])
        {
            Changed = nodes,
            Kubeadm = translation.Translate(
                earlier?.Data?.GetValueOrDefault("ClusterConfiguration") is { } text
                    ? KubectlDocumentReader.FirstDocument(text) as JsonObject
                    : null
            ),
        };
    }

    /// <summary>
    /// Runs the ejection steps that need cpctl's operator and agents. The ejection is recorded in the cluster last, so that cpctl can keep
    /// managing the cluster if an earlier step fails.
    /// </summary>
    private async Task PrepareAsync(
        ClusterAdminAccess cluster,
        NodeTaskRunner tasks,
        AdoptionRecord record,
        IPhaseProgress progress,
        CancellationToken cancellationToken
    )
    {
        await tasks.EnsureNamespaceAsync(progress, cancellationToken);
        var checks = record.Changed.Select(node => record.TaskFor(node, NodeTaskKind.CheckEjection));
        var results = await tasks.CheckAsync(checks, Refusal, progress, cancellationToken);
        _bundle = await SafetyBackup.MakeAsync(access, adopted: null, progress, cancellationToken);

        var before = await cluster.Api.GetAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, cancellationToken);
        try
        {
            await PatchAsync(MetadataPatch.Annotation(WellKnownNames.EjectingAnnotation, "true"));
            await new Polling(_services.Time, TimeSpan.FromSeconds(1)).UntilAsync(
                "kube-proxy to use the cluster's endpoint",
                TimeSpan.FromMinutes(30),
                token => cluster.RetryAsync(() => KubeProxyAsync(cluster, record, token), token),
                progress.Report,
                "`cpctl rollout status` shows what it waits for. Then run the same command again.",
                cancellationToken
            );

            // Pause rollouts, so that no new revision starts on a node while its files are translated for kubeadm.
            await PatchAsync(PauseAnnotation.OfRollout(before, paused: true));
            if ((await PlanAsync(cluster, null, cancellationToken)).ToJson() != record.ToJson())
                throw Refused(["its settings or its nodes have changed since the plan was made"]);

            await KubeadmObjectCreator.PrepareAsync(cluster, results, cancellationToken);
        }
        catch
        {
            await PatchAsync(MetadataPatch.Annotation(WellKnownNames.EjectingAnnotation, null));
            await PatchAsync(PauseAnnotation.OfRollout(before, PauseAnnotation.IsRolloutPaused(before)));
            throw;
        }

        await record.SaveAsync(cluster, cancellationToken);

        Task PatchAsync(JsonObject patch) =>
            cluster.Api.MergePatchAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, patch, CancellationToken.None);
    }

    private static CpctlException Refused(IEnumerable<string> reasons) =>
        new(ExitCode.Refused, Refusal, string.Join('\n', reasons), "Correct this, then run the same command again. Nothing was changed.");

    /// <returns>A message if kube-proxy on some node still reaches the API through cpctl's agent; otherwise null.</returns>
    private static async Task<string?> KubeProxyAsync(
        ClusterAdminAccess cluster,
        AdoptionRecord record,
        CancellationToken cancellationToken
    )
    {
        if (!(await ObservedKubeProxy.ReadAsync(cluster.Api, cancellationToken)).IsOwn)
            return null;

        // The pod template has kube-proxy's configuration in its annotations. Search it for the agent's local endpoint.
        var local = $"127.0.0.1:{ComponentPorts.LocalEndpoint}";
        var proxy = await cluster.Api.GetObjectAsync(ResourceTypes.DaemonSets.Path("kube-system", "kube-proxy"), cancellationToken);
        var files = await cluster.Api.TryGetAsync(ResourceTypes.ConfigMaps, "kube-system", "kube-proxy", cancellationToken);
        var isSettled =
            !proxy.ToJsonString().Contains(local, StringComparison.Ordinal)
            && files?.Data?.Values.Any(text => text.Contains(local, StringComparison.Ordinal)) != true;
        return isSettled && WorkloadPodCounts.Of(proxy) is { IsUpdated: true }
            ? null
            : $"kube-proxy changes to the endpoint {record.Spec["controlPlaneEndpoint"]}";
    }
}
