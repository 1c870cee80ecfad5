using System.Security.Cryptography;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Kubernetes;
using Cpctl.Api.Kubernetes.Resilience;
using Cpctl.Api.Node;
using Cpctl.Api.Node.Cri;
using Cpctl.Bootstrap.Host;
using Cpctl.Bootstrap.Kubelets;
using Cpctl.Bootstrap.Nodes;
using Cpctl.Bootstrap.Sequence;
using Cpctl.Pki.Signers;
using Cpctl.StaticPods.Agent.Slots;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.Bootstrap.Reset;

/// <summary>From a node to a machine that is none: out of the cluster first, where there is one to leave, then its files aside.</summary>
/// <param name="services">The machine.</param>
/// <param name="options">How the other nodes' API servers are asked.</param>
internal sealed class ResetSequence(NodeServices services, KubernetesClientOptions options)
{
    private const string LeavePhase = "leave";
    private const string CleanPhase = "clean-up";

    private readonly ResetObserver _observer = new(services.Paths, services.Time);

    public static IReadOnlyList<string> Phases(ResetPlan plan) =>
        plan.Kind == ResetKind.LeaveFirst ? [LeavePhase, CleanPhase] : [CleanPhase];

    /// <summary>Looks at the machine and asks etcd's members; changes nothing.</summary>
    public Task<ResetSituation> ObserveAsync(CancellationToken cancellationToken) => _observer.ObserveAsync(cancellationToken);

    /// <summary>
    /// Who else holds this node's signers, by the other nodes' API servers; null when nobody is known to, or nobody answers.
    /// </summary>
    public async Task<string?> HolderAsync(ResetSituation situation, CancellationToken cancellationToken)
    {
        if (situation.Identity is not { Role: NodeRole.ControlPlane } identity || !File.Exists(services.Paths.AdminKubeconfig))
            return null;
        try
        {
            if (SignerSet.TryLoad(services.Paths) is not { } own)
                return null;
            using var peers = await PeersAsync(identity, cancellationToken);
            var nodes = await peers.ListAllAsync(ResourceTypes.ControlPlaneNodes, null, null, cancellationToken);
            var controlPlane = await peers.TryGetAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, cancellationToken);
            return SignerHolders.Another(own, identity.Name, nodes, controlPlane?.Status?.Etcd?.Members ?? [], services.Time.GetUtcNow());
        }
        catch (Exception e) when (e is CpctlException or KubernetesTransportException or KubernetesApiException or CryptographicException)
        {
            return null; // Rather kept than lost.
        }
    }

    /// <param name="plan">What was agreed to.</param>
    /// <param name="situation">What it was made of.</param>
    /// <param name="destroyKeys">Another node holds the cluster's keys: this node's copies are destroyed instead of archived.</param>
    /// <param name="progress">Told of each phase.</param>
    /// <param name="cancellationToken">Ends it; the same again goes on.</param>
    /// <exception cref="CpctlException">Refused (3): things are no longer as they were; else what a phase could not do.</exception>
    public async Task RunAsync(
        ResetPlan plan,
        ResetSituation situation,
        bool destroyKeys,
        IPhaseProgress progress,
        CancellationToken cancellationToken
    )
    {
        // Whoever was asked may have thought for an hour.
        var now = ResetPlan.For(await ObserveAsync(cancellationToken));
        if (now.Kind != plan.Kind)
            throw Changed(now);
        var polling = new Polling(services.Time);
        var slots = new ApiServerSlots(services.Paths, services.Time);
        if (plan.Kind == ResetKind.LeaveFirst)
        {
            await PhaseAsync(LeavePhase, progress, async () =>
            {
                using var peers = await PeersAsync(situation.Identity!, cancellationToken);
                await new ClusterLeaving(services.Paths, situation.Identity!, peers, slots, polling).RunAsync(
                    progress.Say,
                    cancellationToken
                );
            });
        }

        using var cri = new CriClient(services.Paths.RuntimeSocket, services.Time);
        var cleaning = new NodeCleaning(
            services.Paths,
            cri,
            slots,
            new KubeletSupervision(services.Host, services.Paths),
            polling,
            services.Time
        );
        await PhaseAsync(CleanPhase, progress, () => cleaning.RunAsync(destroyKeys, progress.Say, cancellationToken));
    }

    private static async Task PhaseAsync(string name, IPhaseProgress progress, Func<Task> work)
    {
        progress.Begin(name);
        try
        {
            await work();
        }
        catch
        {
            progress.Fail(name);
            throw;
        }

        progress.End(name);
    }

    /// <summary>The other nodes' API servers: this node's own loses its etcd on the way, and a balancer may still lead to it.</summary>
    private async Task<KubernetesClient> PeersAsync(NodeIdentity identity, CancellationToken cancellationToken)
    {
        var access = NodeAdministrator.Access(services.Paths, services.Time);
        using var api = new KubernetesClient(access, services.Time, NullLogger.Instance, options);
        var nodes = await ClusterErrors.ExplainAsync(() =>
            api.ListAllAsync(ResourceTypes.ControlPlaneNodes, null, null, cancellationToken)
        );
        var others = nodes
            .Where(node => node.Metadata.Name != identity.Name && node.Spec.Role == NodeRoles.ControlPlane)
            .Select(node => new Uri($"https://{new NodeNaming(node.Metadata.Name!, node.Spec.Ip).Endpoint(ComponentPorts.ApiServer)}"));
        return new KubernetesClient(
            access.WithEndpoints([.. others, new Uri($"https://{identity.Endpoint}")]),
            services.Time,
            NullLogger.Instance
        );
    }

    private static CpctlException Changed(ResetPlan now) =>
        new(
            ExitCode.Refused,
            "the situation has changed since you confirmed",
            now.Reason,
            "Nothing was changed. Run the same command again: it shows what it would do now."
        );
}
