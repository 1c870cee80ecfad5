using System.Text.Json;
using System.Text.Json.Serialization;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Membership;
using Cpctl.NodeLocal;

namespace Cpctl.Agent.State;

/// <summary>
/// The agent's persistent state in agent-state.json, which lets a node recover without an API. Properties with an initial value have
/// setters instead of <c>init</c>, so that the value also applies to an older file that lacks them (see <see cref="ApiJson"/>).
/// </summary>
internal sealed record AgentState
{
    /// <summary>The last observed target revision; null before the first.</summary>
    public long? Desired { get; init; }

    /// <summary>The highest revision ever observed. Its number must not be reused, even if the API's objects are lost.</summary>
    public long? Highest { get; init; }

    /// <summary>The last observed spec.retry.</summary>
    public int? Retry { get; init; }

    /// <summary>The last revision that this node committed, that is, applied and found to work.</summary>
    public long? LastGood { get; init; }

    /// <summary>The revision committed before <see cref="LastGood"/>; null if none is known, or the node has rolled back to it.</summary>
    public long? Previous { get; init; }

    /// <summary>True from the commit of <see cref="LastGood"/> until a Lease renewal shows that operators can elect a leader.</summary>
    public bool IsUnconfirmed { get; init; }

    /// <summary>The last failed revision. It is not retried until the target changes or <see cref="Retry"/> increases.</summary>
    public long? Failed { get; init; }

    /// <summary>Why the last failed revision did not work on this node.</summary>
    public string? FailureReason { get; init; }

    /// <summary>The image that could not be pulled, if that is why the last revision failed.</summary>
    public string? MissingImage { get; init; }

    /// <summary>The value of <see cref="Retry"/> when the revision failed.</summary>
    public int? FailedAtRetry { get; init; }

    /// <summary>The last revision for which the agent rewrote the kubelet's files; null if it never has.</summary>
    public long? KubeletRewrittenFor { get; init; }

    /// <summary>
    /// The revision whose kubelet files were verified by starting a test pod. Null before the first such test, and while different files
    /// are being written.
    /// </summary>
    public long? KubeletProvedFor { get; init; }

    /// <summary>The node was asked to leave the cluster.</summary>
    public bool IsLeaving { get; init; }

    /// <summary>The cluster has removed the node: neither the API nor etcd lists it. Final until the machine is reset.</summary>
    public bool HasLeft { get; init; }

    /// <summary>The progress of the last requested restart; null before the first.</summary>
    public RestartProgress? Restart { get; init; }

    /// <summary>Id of the last requested restart after which the node was healthy again; null before the first.</summary>
    public string? Restarted { get; init; }

    /// <summary>Id of the request to renew certificates that was carried out last; null before the first.</summary>
    public string? RenewedCertificates { get; init; }

    /// <summary>Id of the last completed request to register the Node again; null before the first.</summary>
    public string? RegisteredNode { get; init; }

    /// <summary>The last observed spec.pool.</summary>
    public string? Pool { get; init; }

    /// <summary>The last observed spec.poolKubelet, from which a worker renders its kubelet's files.</summary>
    public string? PoolKubelet { get; init; }

    /// <summary>The image registry settings in use, as JSON; they are restored if new ones fail. Null until any have been read.</summary>
    public string? Registries { get; init; }

    /// <summary>The <see cref="PendingCredentials.Version"/> of the image registry credentials that the node has applied.</summary>
    public string? CredentialsVersion { get; init; }

    /// <summary>The last known client URLs of the etcd members, for finding them while no API is up.</summary>
    public IReadOnlyList<string> EtcdEndpoints { get; set; } = [];

    /// <summary>The cluster's epoch, a number that every bootstrap, restore and recovery increases.</summary>
    public long Epoch { get; set; } = 1;

    /// <summary>
    /// The cluster, restored from a backup, that replaces this node's cluster; null when there is none, or once this node has joined it.
    /// </summary>
    public ReplacementClusterInfo? Successor { get; init; }

    /// <summary>
    /// True if the agent's state file was lost and rebuilt, and the ControlPlaneNode has not been read since; null otherwise.
    /// </summary>
    public bool? IsRebuilt { get; init; }

    /// <summary>The desired revision failed before and is being retried.</summary>
    [JsonIgnore]
    public bool IsRetrying => Failed is not null && Failed == Desired && (Retry ?? 0) > (FailedAtRetry ?? 0);

    /// <summary>The revision to run: the desired one, or the last good one while the desired one counts as failed.</summary>
    [JsonIgnore]
    public long? Effective => Desired is { } desired && desired == Failed && !IsRetrying ? LastGood ?? desired : Desired;

    /// <summary>
    /// Returns the state to use after a lost state file was rebuilt and the node's spec is read again. All requests in the spec, such as a
    /// restart or a retry, are marked as done. That is the safe guess: a user can repeat a skipped request, but can't take back one that
    /// ran twice.
    /// </summary>
    public AgentState Resumed(ControlPlaneNodeSpec? spec) =>
        IsRebuilt != true || spec is null
            ? this
            : this with
            {
                IsRebuilt = null,
                Restart = spec.Restart is { } restart ? new RestartProgress(restart.Id, []) : null,
                RenewedCertificates = spec.RenewCertificates?.Id,
                RegisteredNode = spec.RegisterNode,
                FailedAtRetry = Failed is null ? null : spec.Retry ?? 0,
            };

    /// <summary>The state after a commit. An earlier failure is cleared if the committed revision is the desired one.</summary>
    public AgentState Committed(long revision)
    {
        var state =
            revision == LastGood ? this : this with { LastGood = revision, Previous = LastGood, IsUnconfirmed = LastGood is not null };
        return revision == Desired ? state with { Failed = null, FailureReason = null, MissingImage = null, FailedAtRetry = null } : state;
    }

    /// <summary>The state after undoing the last commit: that revision counts as failed, and the previous one as the last good.</summary>
    public AgentState Undone(string reason) =>
        FailedWith(LastGood!.Value, reason) with
        {
            LastGood = Previous,
            Previous = null,
            IsUnconfirmed = false,
        };

    /// <summary>
    /// Returns the state with a note that a cluster restored from a backup (the successor) replaces this node's cluster. Each restore
    /// increases the cluster's epoch number. A successor is ignored as outdated unless its epoch is higher than any that this node knows.
    /// </summary>
    public AgentState WithSuccessor(ReplacementClusterInfo? successor) =>
        successor is not null && successor.Epoch > Math.Max(Epoch, Successor?.Epoch ?? 0) ? this with { Successor = successor } : this;

    /// <summary>
    /// Returns the state after this node has become an etcd voter in the cluster with the given epoch (a number that each restore
    /// increases). If the node had to join a restored cluster of that epoch or an earlier epoch, the note of that cluster is cleared.
    /// </summary>
    public AgentState Arrived(long epoch) =>
        Successor is { } successor && epoch >= successor.Epoch ? this with { Successor = null, Epoch = Math.Max(Epoch, epoch) } : this;

    public AgentState FailedWith(long revision, string reason, string? missingImage = null) =>
        this with
        {
            Failed = revision,
            FailureReason = reason,
            MissingImage = missingImage,
            FailedAtRetry = Retry ?? 0,
        };

    /// <summary>Loads the state; returns an empty one when there is no file.</summary>
    /// <exception cref="InvalidDataException">The file is malformed.</exception>
    public static AgentState Load(NodePaths paths)
    {
        if (!File.Exists(paths.AgentStateFile))
            return new AgentState();

        try
        {
            return JsonSerializer.Deserialize(File.ReadAllBytes(paths.AgentStateFile), AgentStateJson.Default.AgentState)
                ?? new AgentState();
        }
        catch (JsonException e)
        {
            throw new InvalidDataException($"{paths.AgentStateFile} is not an agent's state: {e.Message}", e);
        }
    }

    /// <summary>Writes the state to agent-state.json. Returns false if the file already had this state.</summary>
    public bool Save(NodePaths paths) => AtomicFile.Write(paths.AgentStateFile, ToBytes(), FileModes.Secret);

    public byte[] ToBytes() => JsonSerializer.SerializeToUtf8Bytes(this, AgentStateJson.Default.AgentState);
}
