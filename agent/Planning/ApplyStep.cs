using Cpctl.Agent.State;

namespace Cpctl.Agent.Planning;

/// <summary>The next step of a plan. Every step can be repeated, because each is decided from a fresh observation.</summary>
internal closed record ApplyStep
{
    /// <summary>The step's description in the journal and the log.</summary>
    public abstract string Text { get; }

    /// <summary>Whether the step changes something and is recorded in the journal.</summary>
    public bool IsAction => this is not (Idle or Wait or Left or ShutDown);

    /// <summary>The node is in the desired state.</summary>
    public sealed record Idle : ApplyStep
    {
        public override string Text => "nothing to do";
    }

    /// <summary>Nothing to do until something changes.</summary>
    /// <param name="Key">Waits with the same key share one timer.</param>
    /// <param name="Reason">A human-readable clause.</param>
    /// <param name="Component">The awaited component; null when the wait is for something else.</param>
    public sealed record Wait(string Key, string Reason, string? Component = null) : ApplyStep
    {
        public override string Text => $"wait: {Reason}";
    }

    /// <summary>Updates the node's certificates, its encryption configuration, and the copy of cpctl that launches etcd.</summary>
    public sealed record Prepare : ApplyStep
    {
        public override string Text => "prepare certificates and programs";
    }

    /// <summary>Moves the target revision's API server to the other of its two ports, because the assigned port is in use.</summary>
    public sealed record Restage(int Slot) : ApplyStep
    {
        public override string Text => $"stage the API server on slot {Slot}";
    }

    public sealed record PullImage(string Image) : ApplyStep
    {
        public override string Text => $"pull {Image}";
    }

    /// <summary>
    /// Writes the kubelet's files and restarts it. With <paramref name="AsCanary"/>, a backup of the old files is kept until the kubelet
    /// has started a test pod.
    /// </summary>
    public sealed record WriteKubeletFiles(bool AsCanary) : ApplyStep
    {
        public override string Text => "write the kubelet's configuration";
    }

    /// <summary>Deletes the backup of the kubelet's old files, because the new files have passed their test or were reverted.</summary>
    public sealed record EndKubeletTrial : ApplyStep
    {
        public override string Text => "keep the kubelet's configuration";
    }

    /// <summary>Starts a test pod to prove that the kubelet can run pods with its new configuration.</summary>
    public sealed record StartKubeletProof : ApplyStep
    {
        public override string Text => "check that the kubelet starts pods";
    }

    /// <summary>Records that the kubelet has started the test pod.</summary>
    public sealed record NoteKubeletProof : ApplyStep
    {
        public override string Text => "note that the kubelet starts pods";
    }

    /// <summary>Writes the pod's configuration and then its manifest.</summary>
    public sealed record WriteManifest(DesiredStaticPod Pod) : ApplyStep
    {
        public override string Text => $"start {Pod.PodName}";
    }

    /// <summary>Removes a manifest, which makes the kubelet stop the pod.</summary>
    public sealed record RemoveManifest(string PodName) : ApplyStep
    {
        /// <summary>
        /// The id of an etcd container that the agent stops itself, faster than the kubelet would. Set when the API server has no other
        /// etcd member to use, so that requests stall while etcd stops.
        /// </summary>
        public string? DrainedContainer { get; init; }

        public override string Text => $"stop {PodName}";
    }

    /// <summary>Archives a stray copy of a manifest, which the kubelet would run as a second pod.</summary>
    public sealed record ArchiveManifest(StrayManifest Stray) : ApplyStep
    {
        public override string Text => $"archive {Stray.FileName}, a copy of the manifest of {Stray.Component} that the kubelet also runs";
    }

    /// <summary>Writes membership.json with the ids of the etcd member that the operator added for this node.</summary>
    public sealed record WriteMemberIdentity : ApplyStep
    {
        public override string Text => "write the etcd member's identity";
    }

    /// <summary>Records in membership.json that this node's etcd member has started at least once.</summary>
    public sealed record MarkMemberStarted : ApplyStep
    {
        public override string Text => "note that the etcd member has run";
    }

    /// <summary>Disables or re-enables the member's startup comparison of its data with its peers'.</summary>
    public sealed record SkipContentCheck(bool Skip, string Reason) : ApplyStep
    {
        public override string Text =>
            Skip
                ? $"let etcd start without comparing its data with its peers: {Reason}"
                : $"let etcd compare its data with its peers when it starts: {Reason}";
    }

    /// <summary>
    /// Archives etcd's data directory, and with <paramref name="Identity"/> membership.json too, so that the node joins anew.
    /// </summary>
    public sealed record ArchiveEtcd(bool Identity, string Reason) : ApplyStep
    {
        public override string Text => $"archive etcd's data: {Reason}";
    }

    public sealed record MoveLeadership : ApplyStep
    {
        public override string Text => "move etcd leadership away";
    }

    /// <summary>Redirects port 6443 to one of the API server's two ports (slots).</summary>
    public sealed record Redirect(int Slot) : ApplyStep
    {
        public override string Text => $"redirect port 6443 to {Slot}";
    }

    /// <summary>Connects the API server to another node's etcd while the local member is being replaced.</summary>
    public sealed record OpenFailover(IReadOnlyList<string> Backends) : ApplyStep
    {
        public override string Text => "connect the API server to another node's etcd";
    }

    public sealed record CloseFailover : ApplyStep
    {
        public override string Text => "connect the API server to its own etcd again";
    }

    /// <summary>Stops the temporary etcd of a first install, by deleting its manifest and the file that holds its address.</summary>
    public sealed record ForgetBootstrapEtcd : ApplyStep
    {
        public override string Text => "stop the temporary etcd";
    }

    public sealed record ArchiveBootstrapData : ApplyStep
    {
        public override string Text => "archive the temporary etcd's data";
    }

    /// <summary>Deletes a KMS encryption configuration that no API server uses any more.</summary>
    public sealed record RemoveEncryptionConfig(string Name) : ApplyStep
    {
        public override string Text => $"delete the encryption configuration {Name}, which no API server uses any more";
    }

    /// <summary>Releases the lock file of the node's active agent, so that the newer agent beside it takes over.</summary>
    public sealed record HandOver(string PodName) : ApplyStep
    {
        public override string Text => $"hand over to {PodName}";
    }

    /// <summary>Stops a component's container, so that the kubelet restarts it. ContainerId is null if no container is running.</summary>
    public sealed record Restart(string Component, string? ContainerId) : ApplyStep
    {
        /// <summary>
        /// Whether the container is killed as soon as its pending writes are done. True for etcd when the API server has no other member to
        /// use meanwhile.
        /// </summary>
        public bool Drains { get; init; }

        /// <summary>The temporarily raised quota with which etcd restarts: 0 to return to the spec's quota, null for no change.</summary>
        public long? Room { get; init; }

        public override string Text => Room is null ? $"restart {Component}" : $"restart {Component} with another quota";
    }

    /// <summary>Stops a container for the machine's shutdown, and kills it after the grace period.</summary>
    public sealed record Stop(string Component, string ContainerId, TimeSpan Grace) : ApplyStep
    {
        public override string Text => $"stop {Component} for the shutdown";
    }

    /// <summary>Stops a container that mounts a deleted directory. The kubelet starts it again with the rebuilt one.</summary>
    public sealed record Remount(string Component, string ContainerId) : ApplyStep
    {
        public override string Text => $"restart {Component}, which mounts a deleted directory";
    }

    /// <summary>Lets the machine shut down, because no other node or client depends on it any more.</summary>
    public sealed record ShutDown : ApplyStep
    {
        public override string Text => "the machine may shut down";
    }

    /// <summary>Removes a pod's exited containers, which ends the kubelet's restart back-off.</summary>
    public sealed record EndBackOff(string PodName) : ApplyStep
    {
        public override string Text => $"end the kubelet's back-off for {PodName}";
    }

    /// <summary>Records the target revision as the last good revision.</summary>
    public sealed record Commit(long Revision) : ApplyStep
    {
        public override string Text => $"commit revision {Revision}";
    }

    /// <summary>Records the target revision as failed and goes back to the last good one.</summary>
    /// <param name="Revision">The target.</param>
    /// <param name="Component">The component that failed; null when the cause was not a component.</param>
    /// <param name="Reason">A human-readable clause.</param>
    public sealed record FallBack(long Revision, string? Component, string Reason) : ApplyStep
    {
        /// <summary>The image that could not be pulled, if that was why the revision failed.</summary>
        public string? MissingImage { get; init; }

        public override string Text => $"fall back from revision {Revision}: {Reason}";
    }

    /// <summary>The node's member has left etcd, and the agent makes no more changes.</summary>
    public sealed record Left : ApplyStep
    {
        public override string Text => "the node has left";
    }
}
