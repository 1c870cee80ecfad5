using Cpctl.Agent.Etcd;
using Cpctl.Agent.Failover;
using Cpctl.Agent.Observing;
using Cpctl.Agent.Planning;
using Cpctl.Agent.State;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Cluster.Status;
using Cpctl.Etcd.Launch;
using Cpctl.Etcd.Versions;
using Cpctl.NodeLocal;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Agent.MainLoop;

/// <summary>Collects the observation of the node from which the next step is planned.</summary>
internal sealed class NodeObserver(
    NodeDependencies parts,
    PodObserver pods,
    IPodHealthProbe health,
    StandbyAgentMarker standby,
    string? selfPodName
)
{
    private readonly ContainerExitHistory _ends = new(parts.Cri, parts.Paths);
    private readonly MissingImageFinder _images = new(parts.Cri);
    private readonly PortConflictDetector _ports = new(parts.Paths, pods, parts.Failures);

    public async Task<NodeObservation> ObserveAsync(
        TargetRevision target,
        EtcdObserverInputs hints,
        IReadOnlyDictionary<string, TimeSpan> waited,
        RolloutTimeouts settings,
        CancellationToken cancellationToken
    )
    {
        var files = parts.Manifests.Read();
        var runs = await pods.ObserveAsync(cancellationToken);
        var redirect = parts.ControlPlane is null ? null : await parts.ControlPlane.Slots.CurrentAsync(cancellationToken);
        var node = new NodeObservation
        {
            Target = target,
            LastGood = parts.Memory.State.LastGood,
            IsFallenBack = parts.Memory.State.Desired != target.Number,
            IsLeaving = parts.Memory.State.IsLeaving,
            IsShuttingDown = parts.Shutdown.IsActive,
            HoldsVirtualAddress = parts.Shutdown.HoldsAddress,
            RestartNext = parts.Memory.State.Restart?.Next,
            IsPrepared = parts.Memory.PreparedFor == target.Number,
            KubeletFilesDiffer = target.KubeletFiles.Any(Differs),
            KubeletIsRewritten = parts.Memory.State.KubeletRewrittenFor == target.Number || parts.KubeletRollbackGuard.HoldsUnprovedFiles,
            KubeletIsProved = parts.Memory.State.KubeletProvedFor == target.Number,
            KubeletTrialIsOpen = parts.KubeletRollbackGuard.IsOpen,
            KubeletWasPutBack = parts.KubeletRollbackGuard.PutBackFor == target.Number,
            StartedKubelet = parts.KubeletBinaries.Started(),
            KubeletRestartIsPending = File.Exists(parts.Paths.KubeletRestartFile),
            Manifests = files,
            Strays = parts.Manifests.Strays(),
            Pods = runs,
            StaleMounts = parts.Upkeep?.StaleMountsOf(runs) ?? [],
            Redirect = redirect,
            Failover = parts.ControlPlane is null
                ? EtcdFailoverState.Closed
                : await parts.ControlPlane.Failover.StateAsync(cancellationToken),
            KmsEncryptionConfigs = KmsEncryptionConfigs(),
            SelfPodName = selfPodName,
            StandbyPodName = standby.Read(),
            HasBootstrapLeftovers = parts.Leftovers.AreAbandoned,
            HasBootstrapData = parts.Leftovers.HaveData,
            ImageProblem = parts.Memory.ImageProblem,
            Waited = waited,
            Settings = settings,
        };
        var kubelet = health.ProbeKubeletAsync(
            target.KubeletFiles.FirstOrDefault(file => parts.Paths.At(file.Path) == parts.Paths.KubeletConfigFile)?.Text,
            cancellationToken
        );
        var member = ObserveEtcdAsync(node, hints, cancellationToken);
        node = node with { MissingImages = await MissingImagesAsync(node, cancellationToken) };
        var answers = AskAllAsync(node, member, hints, cancellationToken);
        var plugins = parts.KmsPlugins.ObserveAsync(target.KnownKmsEndpoints, target.Kms, cancellationToken);
        node = node with
        {
            Kubelet = await kubelet,
            Etcd = await member,
            Health = await answers,
            KmsPlugins = await plugins,
            Ends = await _ends.ObserveAsync([.. target.Pods.Where(node.IsWritten)], runs, cancellationToken),
            ImageMissingForRestart = await _images.MissingForRestartAsync(node, cancellationToken),
        };
        node = await _ports.ObserveAsync(node, cancellationToken);
        await _images.ReportAsync(node, parts.Failures, cancellationToken);
        return parts.Upkeep?.CheckStaleMounts(node) ?? node;
    }

    private IReadOnlyList<string> KmsEncryptionConfigs() =>
        Directory.Exists(parts.Paths.EncryptionConfigDirectory)
            ?
            [
                .. Directory
                    .EnumerateDirectories(parts.Paths.EncryptionConfigDirectory, NodePaths.KmsEncryptionConfigPrefix + "*")
                    .Select(directory => Path.GetFileName(directory))
                    .Order(StringComparer.Ordinal),
            ]
            : [];

    private bool Differs(RevisionFile file)
    {
        var path = parts.Paths.At(file.Path);
        return !File.Exists(path) || File.ReadAllText(path) != file.Text;
    }

    private async Task<ObservedEtcdMember> ObserveEtcdAsync(
        NodeObservation node,
        EtcdObserverInputs hints,
        CancellationToken cancellationToken
    )
    {
        // Don't query etcd before its first manifest is written: the temporary etcd blocks until it has a leader, delaying the pod.
        var isPodDue =
            node.IsFirstInstall
            && EtcdSteps.LacksFirstPod(node)
            && !File.Exists(parts.Paths.MembershipFile)
            && !new DataDirectoryValidator(parts.Paths.EtcdDataDirectory).HasLog;
        var quota = EtcdFlags.QuotaIn(node.Target.Pod(ComponentNames.Etcd)?.Manifest ?? "");
        return parts.ControlPlane is null || isPodDue
            ? new ObservedEtcdMember()
            : await parts.ControlPlane.Etcd.ObserveAsync(node.Pods, hints with { QuotaBytes = quota }, cancellationToken);
    }

    private async Task<IReadOnlyDictionary<string, PodHealth>> AskAllAsync(
        NodeObservation node,
        Task<ObservedEtcdMember> member,
        EtcdObserverInputs hints,
        CancellationToken cancellationToken
    )
    {
        // A starting API server blocks health probes for seconds. Skip them while that would delay the switch from the temporary etcd to
        // the node's permanent member, or the start of a new node's other components.
        var isEarly = node.IsFirstInstall && (hints.Published is null || !File.Exists(parts.Paths.MembershipFile));
        var mayStart = node is { LastGood: null, IsPrepared: true, MissingImages.Count: 0 };
        var skipsProbes = isEarly || (mayStart && ComponentStartSteps.Next(node with { Etcd = await member }) is not null);
        var asked = node
            .Target.Pods.Where(pod => pod.Component != ComponentNames.Etcd && node.RunOf(pod) is not null)
            .Where(pod => !skipsProbes || pod.Component == ComponentNames.Agent)
            .Select(async pod =>
            {
                // Smoke-test only a new API server. The one behind port 6443 has already passed, unless the installer put it there.
                var slot = node.Manifest(pod.PodName)?.Slot ?? node.Target.Slot;
                var isNew = node.Redirect != slot || node.LastGood is null;
                return (pod.PodName, Health: await health.ProbeAsync(pod, slot, prove: isNew, node.Redirect, cancellationToken));
            });
        return (await Task.WhenAll(asked)).ToDictionary(answer => answer.PodName, answer => answer.Health, StringComparer.Ordinal);
    }

    /// <summary>
    /// Lists the images that the node must fetch for the target revision: missing pod images, and the kubelet's image if its binary is not
    /// extracted yet.
    /// </summary>
    private async Task<IReadOnlyCollection<string>> MissingImagesAsync(NodeObservation node, CancellationToken cancellationToken) =>
        [
            .. await _images.MissingAsync(node, cancellationToken),
            .. node.Target.KubeletBinary is { } kubelet && !parts.KubeletBinaries.Has(kubelet) ? [kubelet.Image] : Array.Empty<string>(),
        ];
}
