using System.Net;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Nodes;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal;

namespace Cpctl.Agent.Addresses;

/// <summary>
/// Detects that another machine works as this node, as after a disk was cloned, and stops this machine with its
/// <see cref="ClonedNodeFence"/>. The original machine is the one at spec.ip of the ControlPlaneNode, which the operator changes only when
/// that address is silent. If both machines have that address, the operator identifies the clone by its boot id.
/// </summary>
/// <param name="addresses">This machine's addresses.</param>
/// <param name="answers">Whether another machine answers as this node at an address.</param>
/// <param name="observed">The node's last observed object; null until it has been read.</param>
internal sealed class ClonedNodeGuard(
    NodeIdentity node,
    ClonedNodeFence fence,
    Func<IReadOnlyList<IPAddress>> addresses,
    Func<string, CancellationToken, Task<bool>> answers,
    Func<ControlPlaneNode?> observed,
    IKubernetesClient client,
    TimeProvider time
)
{
    /// <summary>How long the original machine must be silent before its clone takes the node's identity. A reboot takes less.</summary>
    internal static readonly TimeSpan TakeOverAfter = TimeSpan.FromMinutes(10);

    /// <summary>
    /// How long a worker waits for a heartbeat from another machine with its identity; longer than the heartbeat interval.
    /// </summary>
    private static readonly TimeSpan HeartbeatWait = TimeSpan.FromSeconds(40);

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private readonly long _started = time.GetTimestamp();
    private long _firstSeen = time.GetTimestamp();
    private DateTimeOffset? _heartbeat;
    private bool _wasFenced;
    private DuplicateNodeStatus? _leftOver;

    /// <summary>
    /// Waits until this machine may work as the node. Returns at once if it has the node's address and is not fenced as a clone.
    /// </summary>
    public Task HoldAsync(CancellationToken cancellationToken) =>
        new PeriodicLoop("identity", time).RunAsync(
            async token => await IsHeldAsync(token) ? Interval : PeriodicLoop.End,
            cancellationToken
        );

    /// <summary>
    /// Watches for another machine with this node's identity, and returns after fencing this one. The caller must stop all work, and call
    /// <see cref="HoldAsync"/>.
    /// </summary>
    public Task WatchAsync(CancellationToken cancellationToken) =>
        new PeriodicLoop("identity", time) { FirstPause = Interval }.RunAsync(
            async token => await FindFirstAsync(token) ? PeriodicLoop.End : Interval,
            cancellationToken
        );

    /// <summary>Checks once, for <see cref="HoldAsync"/>, whether this machine must still wait because it may be a clone.</summary>
    internal async Task<bool> IsHeldAsync(CancellationToken cancellationToken)
    {
        if (fence.First is null && !await FindFirstAsync(cancellationToken))
            return await IsUndecidedAsync(cancellationToken);

        _wasFenced = true;
        var problem = await fence.EnforceAsync(cancellationToken);
        var own = IsOwn(node.Ip) ? node.Ip : PrimaryAddress()?.ToString() ?? "an unknown address";
        var stored = await PatchAsync(
            DuplicateNodePatchBuilder.Seen(own, time.GetUtcNow(), fence.SharesAddress ? fence.OwnBootId : null, problem),
            cancellationToken
        );
        var first = stored is { Spec.Ip: { Length: > 0 } recorded } ? recorded : fence.First ?? node.Ip;

        // If clone and original share an IP address, a probe would reach this machine, so only the API shows that the original is silent.
        var isShared = fence.SharesAddress && IsOwn(first);
        if (HasNewHeartbeat(stored) || (isShared && stored is null) || await answers(first, cancellationToken))
            _firstSeen = time.GetTimestamp();

        if ((isShared || !IsOwn(first)) && time.GetElapsedTime(_firstSeen) < TakeOverAfter)
        {
            fence.Raise(first, isShared);
            return true;
        }

        await PatchAsync(DuplicateNodePatchBuilder.Gone(), cancellationToken);
        fence.Lower();
        return false;
    }

    /// <summary>Fences this machine if another one has the node's address. <see cref="WatchAsync"/> calls this repeatedly.</summary>
    internal async Task<bool> FindFirstAsync(CancellationToken cancellationToken)
    {
        var stored = observed();
        var first = stored is { Spec.Ip: { Length: > 0 } recorded } ? recorded : node.Ip;

        // If a user has unfenced this machine, ignore the old report in status.duplicate. Only a newer report fences it again.
        if (_wasFenced)
            _leftOver ??= stored?.Status?.Duplicate;

        if (stored?.Status?.Duplicate is { BootId: { } second } duplicate && second == fence.OwnBootId && duplicate != _leftOver)
        {
            fence.Raise(first, sharesAddress: true);
            return true;
        }

        // Also trust the operator's report of a clone: it may reach the original machine although this machine can't.
        if (IsOwn(first) || (stored?.Status?.Duplicate?.Address != node.Ip && !await answers(first, cancellationToken)))
            return false;

        fence.Raise(first);
        return true;
    }

    /// <summary>
    /// Whether a worker that lacks its recorded address can't tell yet if it is a cloned machine. Firewalls may keep workers from probing
    /// each other, so the worker watches its ControlPlaneNode instead. A new heartbeat there must come from the original machine, and this
    /// machine is then fenced.
    /// </summary>
    private async Task<bool> IsUndecidedAsync(CancellationToken cancellationToken)
    {
        if (node.Role != NodeRole.Worker || IsOwn(node.Ip))
            return false;
        if (!HasNewHeartbeat(await PatchAsync(new JsonObject { ["status"] = new JsonObject() }, cancellationToken)))
            return time.GetElapsedTime(_started) < HeartbeatWait;

        fence.Raise(node.Ip);
        return true;
    }

    private bool HasNewHeartbeat(ControlPlaneNode? stored)
    {
        var before = _heartbeat;
        _heartbeat = stored?.Status?.LastHeartbeat ?? before;
        return before is not null && _heartbeat != before;
    }

    private IPAddress? PrimaryAddress() =>
        IPAddress.TryParse(node.Ip, out var own)
        && HostAddresses.PrimaryOf(own.AddressFamily) is { } primary
        && addresses().Contains(primary)
            ? primary
            : addresses().FirstOrDefault(IpAddressRules.IsUsable);

    private bool IsOwn(string address) => IPAddress.TryParse(address, out var parsed) && addresses().Contains(parsed);

    /// <summary>
    /// Patches the status of the worker's ControlPlaneNode, and returns the object; null if the request fails. Workers lack permission to
    /// get the object, so they read it from the response to a patch.
    /// </summary>
    private async Task<ControlPlaneNode?> PatchAsync(JsonObject patch, CancellationToken cancellationToken)
    {
        try
        {
            return await client.MergePatchStatusAsync(ResourceTypes.ControlPlaneNodes, null, node.Name, patch, cancellationToken);
        }
        catch (Exception e) when (e is KubernetesApiException or KubernetesTransportException)
        {
            return null;
        }
    }
}
