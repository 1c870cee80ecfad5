using Cpctl.Agent.Failover;
using Cpctl.Agent.State;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;

namespace Cpctl.Agent.Planning;

/// <summary>The input of <see cref="ApplyStepPlanner"/>, observed afresh before every step.</summary>
internal sealed record NodeObservation
{
    /// <summary>The revision to run: the one that the operator assigned or, if that failed here, the last good revision.</summary>
    public required TargetRevision Target { get; init; }

    /// <summary>The last revision that this node committed, that is, applied and found to work; null before the first.</summary>
    public long? LastGood { get; init; }

    /// <summary>
    /// Whether the revision that the operator assigned has failed here, so that the node runs the last good one in its place.
    /// </summary>
    public bool IsFallenBack { get; init; }

    /// <summary>The node was asked to leave the cluster.</summary>
    public bool IsLeaving { get; init; }

    /// <summary>Whether the machine is shutting down and waits for the agent to move its work to other nodes.</summary>
    public bool IsShuttingDown { get; init; }

    public bool HoldsVirtualAddress { get; init; }

    /// <summary>The next component to restart for a user's restart request; null if there is none.</summary>
    public string? RestartNext { get; init; }

    /// <summary>Whether the certificates, encryption configuration and etcd launcher files are ready for the target revision.</summary>
    public bool IsPrepared { get; init; }

    /// <summary>Images that the target revision needs and the node does not have.</summary>
    public IReadOnlyCollection<string> MissingImages { get; init; } = [];

    /// <summary>An image that is missing on the node and that the component <see cref="RestartNext"/> needs to start again.</summary>
    public string? ImageMissingForRestart { get; init; }

    /// <summary>
    /// The node's resources that are free for cpctl's pods; null unless the next step needs them and the node is registered.
    /// </summary>
    public FreeNodeCapacity? Room { get; init; }

    /// <summary>Why a changed virtual IP does not work on this node; null if it does, or the next step does not depend on it.</summary>
    public VirtualIPFault? VirtualIPFault { get; init; }

    /// <summary>The last failure to pull one of the missing images; null if there was none.</summary>
    public ImageProblem? ImageProblem { get; init; }

    /// <summary>The step whose last attempt failed; null if the last attempt succeeded.</summary>
    public FailingStep? FailingStep { get; init; }

    /// <summary>Whether it is too early to retry the failed image pull.</summary>
    public bool IsPullBackingOff { get; init; }

    /// <summary>How long this agent has managed the node.</summary>
    public TimeSpan AgentUptime { get; init; }

    /// <summary>The kubelet's files on disk are not the target revision's.</summary>
    public bool KubeletFilesDiffer { get; init; }

    /// <summary>
    /// Whether the target revision has changed the kubelet's files, or an earlier revision changed them and no test pod has verified them.
    /// </summary>
    public bool KubeletIsRewritten { get; init; }

    /// <summary>Whether the kubelet has started a test pod with the target revision's kubelet files.</summary>
    public bool KubeletIsProved { get; init; }

    /// <summary>Whether a backup of the kubelet's files from before their last change exists, so that the change can be reverted.</summary>
    public bool KubeletTrialIsOpen { get; init; }

    /// <summary>
    /// Whether a watchdog script on the host has reverted the target revision's kubelet files. It does so when no test pod starts in time
    /// and the agent does not revert the files itself.
    /// </summary>
    public bool KubeletWasPutBack { get; init; }

    /// <summary>The binary from which the host last started the kubelet; null if the host has not recorded one.</summary>
    public RunningKubeletBinary? StartedKubelet { get; init; }

    /// <summary>A restart of the kubelet was requested, and its supervisor has not acted on it yet.</summary>
    public bool KubeletRestartIsPending { get; init; }

    public PodHealth Kubelet { get; init; } = PodHealth.Good;

    public IReadOnlyList<ManifestFile> Manifests { get; init; } = [];

    /// <summary>Stray files in the manifest directory that the kubelet also runs.</summary>
    public IReadOnlyList<StrayManifest> Strays { get; init; } = [];

    public IReadOnlyList<RuntimePod> Pods { get; init; } = [];

    /// <summary>The pods whose containers mount a directory that was deleted and has been rebuilt.</summary>
    public IReadOnlyList<string> StaleMounts { get; init; } = [];

    /// <summary>The ports that cpctl's components need but other programs listen on.</summary>
    public IReadOnlyList<int> TakenPorts { get; init; } = [];

    /// <summary>The health of the target revision's running pods, by pod name. A pod without an entry counts as unhealthy.</summary>
    public IReadOnlyDictionary<string, PodHealth> Health { get; init; } = new Dictionary<string, PodHealth>(StringComparer.Ordinal);

    /// <summary>How containers of the target revision's pods have ended so far, by pod name, oldest first.</summary>
    public IReadOnlyDictionary<string, IReadOnlyList<ContainerTermination>> Ends { get; init; } =
        new Dictionary<string, IReadOnlyList<ContainerTermination>>(StringComparer.Ordinal);

    /// <summary>The time of the observation by the node's clock, which also dates <see cref="Ends"/>.</summary>
    public DateTimeOffset ObservedAt { get; init; }

    /// <summary>The API server's port (slot) to which port 6443 is redirected; null if there is no redirect.</summary>
    public int? Redirect { get; init; }

    public ObservedEtcdMember Etcd { get; init; } = new();

    /// <summary>Where the etcd connections of this node's API server go.</summary>
    public EtcdFailoverState Failover { get; init; }

    /// <summary>A first install is under way: this node's API server still uses the temporary etcd.</summary>
    public bool IsFirstInstall => Failover == EtcdFailoverState.Temporary;

    /// <summary>The status of each of <see cref="TargetRevision.KnownKmsEndpoints"/>, in the same order.</summary>
    public IReadOnlyList<KmsPluginStatus> KmsPlugins { get; init; } = [];

    /// <summary>
    /// The sorted names of the directories that hold encryption configurations for KMS plugins. See
    /// <see cref="NodePaths.EncryptionConfigs"/>.
    /// </summary>
    public IReadOnlyList<string> KmsEncryptionConfigs { get; init; } = [];

    /// <summary>The pod this agent runs in; null outside a pod.</summary>
    public string? SelfPodName { get; init; }

    /// <summary>The name of a second agent pod on this node that waits to take over from this agent; null when there is none.</summary>
    public string? StandbyPodName { get; init; }

    /// <summary>Files of the temporary etcd remain on this node, and no bootstrap process is running to remove them.</summary>
    public bool HasBootstrapLeftovers { get; init; }

    /// <summary>The temporary etcd's data directory is still there.</summary>
    public bool HasBootstrapData { get; init; }

    /// <summary>
    /// How long the agent has waited for each condition (see <see cref="WaitTimerKeys"/>) while applying the target revision.
    /// </summary>
    public IReadOnlyDictionary<string, TimeSpan> Waited { get; init; } = new Dictionary<string, TimeSpan>(StringComparer.Ordinal);

    public RolloutTimeouts Settings { get; init; } = RolloutTimeouts.Default;

    /// <summary>The target revision has been committed on this node.</summary>
    public bool IsCommitted => LastGood == Target.Number;

    public ManifestFile? Manifest(string podName) => Manifests.FirstOrDefault(manifest => manifest.PodName == podName);

    public IEnumerable<ManifestFile> ManifestsOf(string component) => Manifests.Where(manifest => manifest.Component == component);

    /// <summary>The manifests on disk that run the same component as the given pod, but do not belong to the target revision.</summary>
    public IEnumerable<ManifestFile> OldManifestsOf(DesiredStaticPod pod) =>
        ManifestsOf(pod.Component).Where(manifest => manifest.PodName != pod.PodName);

    public bool IsWritten(DesiredStaticPod pod) => Manifest(pod.PodName)?.Text == pod.Manifest;

    public bool IsAlive(string podName) => Pods.Any(run => run.PodName == podName && run.IsAlive);

    /// <summary>Whether a container of the pod with this revision is running or has run.</summary>
    public bool HasStarted(string podName, long revision) =>
        Pods.Any(run => run.PodName == podName && run.Revision == revision && (run.IsRunning || run.LastExit is not null));

    /// <summary>Whether a pod of the component, of any revision, has a live container.</summary>
    public bool HasLiveRunOf(string component) => LiveRunsOf(component).Any();

    public IEnumerable<RuntimePod> LiveRunsOf(string component) =>
        Pods.Where(run => run.IsAlive && ManifestFile.ComponentOf(run.PodName) == component);

    /// <summary>A live pod of the component whose manifest is gone, and which is therefore stopping.</summary>
    public RuntimePod? StoppingRunOf(string component) => LiveRunsOf(component).FirstOrDefault(run => Manifest(run.PodName) is null);

    /// <summary>The pod's container from the target revision, not one of an earlier revision under the same name.</summary>
    public RuntimePod? RunOf(DesiredStaticPod pod) =>
        Pods.FirstOrDefault(run => run.PodName == pod.PodName && run.IsRunning && !IsOutdated(run, pod));

    /// <summary>The result of the pod's health probe. If another program holds the pod's port, the pod counts as unhealthy.</summary>
    public PodHealth HealthOf(DesiredStaticPod pod) =>
        PodPortConflictRules.Problem(this, pod) is { } taken
            ? PodHealth.Bad(taken)
            : Health.GetValueOrDefault(pod.PodName) ?? PodHealth.Bad("it is not running yet");

    private static bool IsOutdated(RuntimePod run, DesiredStaticPod pod) => run.Revision is { } revision && revision != pod.Revision;
}
