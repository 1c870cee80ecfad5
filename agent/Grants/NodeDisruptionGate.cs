using Cpctl.Agent.ClusterApi;
using Cpctl.Agent.Planning;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Membership;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;

namespace Cpctl.Agent.Grants;

/// <summary>
/// Checks, right before this node is disrupted, that the work is still wanted and that the node holds the grant: the cluster-wide
/// permission for one control-plane node to be down.
/// </summary>
/// <param name="gate">Null on a worker, which has no etcd member and needs no grant.</param>
/// <param name="endpoints">The known client URLs of the etcd members.</param>
internal sealed class NodeDisruptionGate(string node, IAgentApi api, GateClient? gate, Func<IReadOnlyList<string>> endpoints) : IDisposable
{
    /// <summary>Serializes the permission checks, because the main loop and the machine controller share one client.</summary>
    private readonly SemaphoreSlim _oneAtATime = new(1);

    /// <summary>
    /// Returns why this node must not be disrupted now, or null if it may be. Rereads the node's spec and its grant, the cluster-wide
    /// permission for one control-plane node to be down. If the grant has expired, or an operator of an earlier release issued none, a new
    /// grant is requested.
    /// </summary>
    /// <param name="allowOutage">spec.rollout.allowOutage.</param>
    /// <returns>Why the node must not act, as a clause; null if it may.</returns>
    public async Task<string?> ObjectionAsync(RequiredDisruptionPermit grant, bool allowOutage, CancellationToken cancellationToken)
    {
        // Check that the operation was not cancelled. Skip rollouts and quota changes: they can't be cancelled, and the API may be down.
        var canBeCancelled = grant.Operation is not (DisruptionKinds.Rollout or DisruptionKinds.QuotaChange);
        if (canBeCancelled && await WithdrawalAsync(grant, cancellationToken) is { } withdrawal)
            return withdrawal;

        if (gate is null)
            return null;

        await _oneAtATime.WaitAsync(cancellationToken);
        try
        {
            var decision = await gate.AskAsync(
                new DisruptionRequest(node, grant.Operation, grant.Id, grant.StopsEtcd),
                [EtcdUrls.Local, .. endpoints()],
                new DisruptionApiInputs(allowOutage, api.ControlPlane?.Status?.Etcd, []),
                cancellationToken
            );
            return decision.IsAllowed || (grant.IsFallback && decision.IsUnstored) ? null : decision.Reason;
        }
        finally
        {
            _oneAtATime.Release();
        }
    }

    public void Dispose() => _oneAtATime.Dispose();

    private static bool IsWanted(RequiredDisruptionPermit grant, ControlPlaneNodeSpec spec) =>
        (spec.Role == NodeRoles.Worker || spec.AllowedRestart == grant.Id)
        && grant.Id
            == grant.Operation switch
            {
                DisruptionKinds.Restart => spec.Restart?.Id,
                DisruptionKinds.Reboot => spec.Drain?.State == NodeDrain.Done ? spec.Reboot?.Id : null,
                _ => spec.PoolMachine?.Id,
            };

    private async Task<string?> WithdrawalAsync(RequiredDisruptionPermit grant, CancellationToken cancellationToken)
    {
        try
        {
            return await api.ReadAssignedAsync(cancellationToken) is { } spec && IsWanted(grant, spec)
                ? null
                : "its approval was withdrawn";
        }
        catch (Exception e) when (e is KubernetesApiException or KubernetesTransportException)
        {
            TrackedWorkAttempt.Fail(e);
            return $"its approval can't be checked: {e.Message}";
        }
    }
}
