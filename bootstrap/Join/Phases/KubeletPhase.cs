using System.Text.Json;
using Cpctl.Agent.Endpoint;
using Cpctl.Agent.State;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Nodes;
using Cpctl.Bootstrap.Preflight;
using Cpctl.Bootstrap.Preflight.Checks;
using Cpctl.Cluster.Registries;
using Cpctl.KubeClient;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Kubelets;
using Cpctl.NodeLocal.Phases;
using Cpctl.NodeLocal.Registries;
using Cpctl.StaticPods.NodeObjects;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.RevisionStorage;

namespace Cpctl.Bootstrap.Join.Phases;

/// <summary>Writes the kubelet's configuration and the agent's static pod manifest on the joining node, then starts the kubelet.</summary>
internal sealed class KubeletPhase(JoinContext joining, PhaseJournal journal) : IPhase
{
    private const string FilesStep = "files";

    /// <summary>
    /// A placeholder for the API server port that rendering requires. None of the files that this phase writes contains the port.
    /// </summary>
    private const int AnySlot = ComponentPorts.ApiServerFirstSlot;

    /// <summary>A new node gets its revision only when a canary has tried the latest.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(15);
    private static readonly string[] Components = [ComponentNames.Settings, ComponentNames.Kubelet, ComponentNames.Agent];

    public string Name => JoinPhaseNames.Kubelet;

    public async Task RunAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        // Install the registry credentials before this phase pulls images. The agent pulls the remaining images before it starts any pod.
        if ((joining.Input.RegistryCredentials ?? await ClustersCredentialsAsync(cancellationToken)) is { } credentials)
            new KubeletRegistryCredentials(joining.Paths, joining.Time).Add(credentials);
        await PutRegistriesInPlaceAsync(progress, cancellationToken);
        var image = await CpctlImage.OfClusterAsync(
            joining.ControlPlane,
            joining.IsWorker,
            joining.Cri,
            BuildInfo.Version,
            ReleasedImage.OfThisProgram,
            cancellationToken
        );
        joining.PullFailures = await new ImagePrePuller(joining.Host, joining.Cri, joining.Paths).PullAsync(
            joining.ControlPlane.Spec.Images.Pause,
            image is null ? [] : [image],
            progress,
            cancellationToken
        );

        var kubelet = new KubeletServiceControl(joining.Host, joining.Paths);

        // Write the initial files only on the first run, so that a resumed join does not overwrite the agent's changes.
        if (!journal.IsDone(Name, FilesStep))
        {
            progress.Report("manifests and configuration");
            if (!joining.Input.IsAdoption)
                await kubelet.StopPackagedAsync(cancellationToken);
            var revision = joining.IsWorker ? WorkerRevision(image!) : await RevisionAsync(progress, cancellationToken);
            var files = NodePlaceholders
                .Fill(revision, joining.Identity, AnySlot)
                .Where(file => Components.Contains(file.Component))
                .ToList();

            // Point the agent at the API address that this join used, because this node may be unable to reach the cluster's endpoint.
            ApiServerListFile.Write(joining.Paths, [joining.Input.Url]);
            if (joining.Input.PoolKubelet is { } pool)
                FirstRevisionSeeder.AssignPool(pool, joining.Paths);
            RevisionFileWriter.Write(files, joining.Paths);
            journal.Append(Name, FilesStep, PhaseJournalState.Done);
        }

        await new KubeletStarter(kubelet, joining.Cri, joining.Paths, joining.Wait()).EnsureAsync(progress, cancellationToken);
    }

    /// <summary>
    /// Fetches the cluster's registry credentials. Errors are ignored, because the images may be present or need no credentials.
    /// </summary>
    private async Task<DockerConfigCredentials?> ClustersCredentialsAsync(CancellationToken cancellationToken)
    {
        try
        {
            var secret = await joining.Api.TryGetAsync(
                ResourceTypes.Secrets,
                RevisionSecret.Namespace,
                RegistryCredentialsSecret.Name,
                cancellationToken
            );
            return secret is null ? null : RegistryCredentialsSecret.Read(secret);
        }
        catch (Exception e) when (e is KubernetesTransportException or KubernetesApiException or JsonException or InvalidDataException)
        {
            return null;
        }
    }

    /// <summary>Configures the container runtime's image registries from the settings of the cluster and of this node's NodePool.</summary>
    private async Task PutRegistriesInPlaceAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        var registries = new NodeImageRegistries(
            joining.ControlPlane.Spec.Registries,
            await PoolsRegistriesAsync(cancellationToken)
        ).Merge();
        if (new ContainerdRegistryConfig(joining.Paths, joining.Time).Apply(registries).Problem is { } problem)
            progress.Warn(problem);
        var subject = JoinPreflightInput.Subject(joining.Input.Node, joining.IsWorker, joining.Paths);
        var spec = joining.ControlPlane.Spec with { Registries = registries };
        var machine = new PreflightMachine(joining.Host, joining.Cri, joining.Time);
        foreach (var finding in await RegistryConfigPathCheck.Definition.RunAsync(subject with { Spec = spec }, machine, cancellationToken))
            progress.Warn($"{finding.What} ({finding.Remedy})");
    }

    /// <summary>
    /// Fetches the image registry settings of this node's NodePool from its ControlPlaneNode. A worker has no permission to get that
    /// object, so this sends an empty status patch, whose response contains the object.
    /// </summary>
    /// <returns>Null if there are no such settings, or if the request fails; the agent then applies them later.</returns>
    private async Task<string?> PoolsRegistriesAsync(CancellationToken cancellationToken)
    {
        try
        {
            var name = joining.Input.Node.Name;
            return (await joining.Api.MergePatchStatusAsync(ResourceTypes.ControlPlaneNodes, null, name, [], cancellationToken))
                .Spec
                .PoolRegistries;
        }
        catch (Exception e) when (e is KubernetesTransportException or KubernetesApiException)
        {
            return null;
        }
    }

    /// <summary>
    /// Renders a worker's few configuration files locally, because a worker may not read the revisions (rendered files) that the operator
    /// publishes.
    /// </summary>
    private Revision WorkerRevision(string cpctlImage)
    {
        var facts = new ClusterRenderInputs(joining.Identity.ClusterId, joining.Identity.Endpoint, cpctlImage);
        var pool = PoolKubelet.Read(joining.Input.PoolKubelet);
        return Revision.After(null, RevisionRenderer.RenderWorker(WorkerSettings.First(joining.ControlPlane), facts, pool));
    }

    private async Task<Revision> RevisionAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        Revision? revision = null;
        await joining.Polling.UntilAsync(
            "this node's revision",
            Limit,
            async token =>
            {
                try
                {
                    var node = await joining.Api.TryGetAsync(ResourceTypes.ControlPlaneNodes, null, joining.Input.Node.Name, token);
                    if (node is null)
                        return $"the ControlPlaneNode {joining.Input.Node.Name} does not exist";
                    if (node.Spec.TargetRevision == 0)
                        return "the operator assigns one as soon as a running node has tried the latest";
                    var name = RevisionSecret.NameOf(node.Spec.TargetRevision);
                    if (await joining.Api.TryGetAsync(ResourceTypes.Secrets, RevisionSecret.Namespace, name, token) is not { } secret)
                        return $"the Secret {RevisionSecret.Namespace}/{name} does not exist";
                    revision = RevisionSecret.ReadVerified(secret, joining.Signers);
                    return null;
                }
                catch (Exception e) when (e is InvalidDataException or KubernetesTransportException or KubernetesApiException)
                {
                    return e.Message;
                }
            },
            progress.Report,
            "Check `cpctl rollout status`, then run the same command again to continue.",
            cancellationToken
        );
        return revision!;
    }
}
