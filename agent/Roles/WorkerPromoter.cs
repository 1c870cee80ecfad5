using Cpctl.Agent.Certificates;
using Cpctl.Agent.ClusterApi;
using Cpctl.Agent.MainLoop;
using Cpctl.Agent.State;
using Cpctl.Agent.Worker;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Access;
using Cpctl.KubeClient.Http;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Signers;
using Cpctl.StaticPods.RevisionStorage;
using Microsoft.Extensions.Logging;

namespace Cpctl.Agent.Roles;

/// <summary>
/// Promotes this worker to a control-plane node. It sends the same request as a joining control-plane node, but authenticates as the worker
/// instead of with a token. It stores the answer in a staging directory, and keeps running as a worker until that is complete.
/// </summary>
/// <param name="isSettled">Whether the worker runs a committed revision, so that no kubelet change is being tested.</param>
internal sealed class WorkerPromoter(
    NodePaths paths,
    NodeIdentity node,
    WorkerAgentClusterClient api,
    IKubernetesClient client,
    ICri cri,
    Func<bool> isSettled,
    TimeProvider time,
    ILogger logger
)
{
    private static readonly TimeSpan Idle = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Busy = TimeSpan.FromMilliseconds(250);

    private readonly NodeRoleSwitcher _switch = new(paths, time);

    /// <summary>Returns when a promotion is committed. The caller must then stop the worker's agent and finish the change.</summary>
    public Task RunAsync(CancellationToken cancellationToken) =>
        new PeriodicLoop("promotion", time) { Limit = StepTimeouts.Slow }.RunAsync(RoundAsync, cancellationToken);

    private async Task<TimeSpan> RoundAsync(CancellationToken cancellationToken)
    {
        var isNamed = api.ControlPlane?.Status?.ControlPlane?.Promoting.Contains(node.Name, StringComparer.Ordinal) == true;
        if (!isNamed && !_switch.HasBegun)
            return Idle;

        var spec = await api.ReadAssignedAsync(cancellationToken);
        if (spec is not { DesiredRole: NodeRoles.ControlPlane })
        {
            // Discard a cancelled promotion, so that the worker's revision numbers are not mistaken for control-plane revisions.
            if (spec?.Role != NodeRoles.ControlPlane)
                _switch.Discard();
            return Idle;
        }

        if (!isSettled())
            return Idle;

        _switch.Begin();
        await api.WithdrawRevisionsAsync(cancellationToken);
        await RequestIdentityAsync(spec, cancellationToken);
        using var promoted = new KubernetesClient(AsControlPlaneNode(), time, logger);
        var follower = new SigningKeysFetcher(promoted, _switch.Staging, node, () => null, new NodeFileArchiver(paths, time), logger);
        var signers = await follower.SyncAsync(atLeast: 0, cancellationToken)
            ?? throw new KeysPendingException("the operator has not sealed the cluster's keys to this node");
        var own = await promoted.GetAsync(ResourceTypes.ControlPlaneNodes, null, node.Name, cancellationToken);
        if (own.Spec is not { Role: NodeRoles.ControlPlane, TargetRevision: > 0 and var number })
            return Busy;

        var secret = await promoted.GetAsync(
            ResourceTypes.Secrets,
            RevisionSecret.Namespace,
            RevisionSecret.NameOf(number),
            cancellationToken
        );
        var next = NodeIdentity.TryLoad(paths) ?? node;
        await _switch.CommitAsync(
            next with
            {
                Role = NodeRole.ControlPlane,
            },
            RevisionSecret.ReadVerified(secret, signers),
            cri,
            cancellationToken
        );
        return PeriodicLoop.End;
    }

    private async Task RequestIdentityAsync(ControlPlaneNodeSpec spec, CancellationToken cancellationToken)
    {
        var trusted = await File.ReadAllTextAsync(Path.Combine(paths.PkiDirectory, "ca.crt"), cancellationToken);
        var join = new NodeJoinClient(client, _switch.Staging, time);
        var authorities = AuthorityBundle.Read(trusted);
        if (spec.Role == NodeRoles.Worker || !authorities.Any(one => join.HasIdentity(node.Name, node.Ip, NodeRole.ControlPlane, one)))
            await join.RequestIdentityAsync(node.Name, node.Ip, NodeRole.ControlPlane, authorities[0], waiting: null, cancellationToken);

        // Stage all trusted CAs: during a rotation, any of them may have signed the encrypted keys.
        AtomicFile.Write(Path.Combine(_switch.Staging.PkiDirectory, "ca.crt"), trusted, FileModes.Public);
    }

    private ClusterConnectionConfig AsControlPlaneNode()
    {
        string Staged(string name) => File.ReadAllText(Path.Combine(_switch.Staging.PkiDirectory, name));
        return new ClusterConnectionConfig
        {
            Endpoints = AgentApiEndpoints.Of(paths, node, successor: null).Endpoints,
            AuthorityPem = Staged("ca.crt"),
            ClientCertificatePem = Staged("agent.crt"),
            ClientKeyPem = Staged("agent.key"),
        };
    }
}
