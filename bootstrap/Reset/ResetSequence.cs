using System.Security.Cryptography;
using Cpctl.Agent.Slots;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Nodes;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Access;
using Cpctl.KubeClient.Http;
using Cpctl.KubeClient.Resilience;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Kubelets;
using Cpctl.NodeLocal.Phases;
using Cpctl.Pki.Signers;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.Bootstrap.Reset;

/// <summary>Resets a node: removes it from its cluster if necessary, then stops its pods and archives its files.</summary>
/// <param name="options">Client options for requests to the other nodes' API servers.</param>
internal sealed class ResetSequence(NodeServices services, KubernetesClientOptions options)
{
    private const string LeavePhase = "leave";
    private const string CleanPhase = "clean-up";

    private readonly ResetObserver _observer = new(services.Paths, services.Time);

    public static IReadOnlyList<string> Phases(ResetPlan plan) =>
        plan.Kind == ResetKind.LeaveFirst ? [LeavePhase, CleanPhase] : [CleanPhase];

    /// <summary>Reads the node's files and queries etcd's members; changes nothing.</summary>
    public Task<ResetObservations> ObserveAsync(CancellationToken cancellationToken) => _observer.ObserveAsync(cancellationToken);

    /// <summary>
    /// Returns another node that holds the cluster's CA and signing keys, according to the other nodes' API servers; null when none is
    /// known or none answers.
    /// </summary>
    public async Task<string?> HolderAsync(ResetObservations situation, CancellationToken cancellationToken)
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
            return CaKeyHolderFinder.FindOther(
                own,
                identity.Name,
                nodes,
                controlPlane?.Status?.Etcd?.Members ?? [],
                services.Time.GetUtcNow()
            );
        }
        catch (Exception e) when (e is CpctlException or KubernetesTransportException or KubernetesApiException or CryptographicException)
        {
            return null; // When in doubt, the keys are kept.
        }
    }

    /// <param name="plan">The plan that the user confirmed.</param>
    /// <param name="situation">The observations that the plan is based on.</param>
    /// <param name="destroyKeys">Another node holds the cluster's keys: this node's copies are destroyed instead of archived.</param>
    /// <param name="cancellationToken">Interrupts the reset; running it again resumes.</param>
    /// <exception cref="CpctlException">Exit code 3: the situation has changed since the plan was made. Errors of the phases pass
    /// through.</exception>
    /// <returns>What the user should know about the machine, as a sentence; null when there is nothing to say.</returns>
    public async Task<string?> RunAsync(
        ResetPlan plan,
        ResetObservations situation,
        bool destroyKeys,
        IPhaseProgress progress,
        CancellationToken cancellationToken
    )
    {
        // Read the node's and etcd's state again, because it may have changed while the user was asked to confirm.
        var now = ResetPlan.For(await ObserveAsync(cancellationToken));
        if (now.Kind != plan.Kind)
            throw Changed(now);
        var polling = new Polling(services.Time);
        var slots = new ApiServerPortSwitch(services.Paths, services.Time);
        if (plan.Kind == ResetKind.LeaveFirst)
        {
            await PhaseRunner.ShowAsync(LeavePhase, progress, async () =>
            {
                using var peers = await PeersAsync(situation.Identity!, cancellationToken);
                await new ControlPlaneNodeRemoval(services.Paths, situation.Identity!, peers, slots, polling, services.Time).RunAsync(
                    progress.Report,
                    cancellationToken
                );
            });
        }

        using var cri = new CriClient(services.Paths.RuntimeSocket, services.Time);
        var cleaning = new NodeCleaner(
            services.Paths,
            cri,
            slots,
            new KubeletServiceControl(services.Host, services.Paths),
            polling,
            services.Time
        );
        string? advice = null;
        await PhaseRunner.ShowAsync(CleanPhase, progress, async () =>
            advice = await cleaning.RunAsync(destroyKeys, progress.Report, cancellationToken)
        );
        return advice;
    }

    /// <summary>
    /// Creates a client for the other nodes' API servers, bypassing the load balancer. The load balancer may still route to this node's API
    /// server, which loses its etcd during the reset.
    /// </summary>
    private async Task<KubernetesClient> PeersAsync(NodeIdentity identity, CancellationToken cancellationToken)
    {
        var access = NodeAdminAccess.Access(services.Paths, services.Time);
        using var api = new KubernetesClient(access, services.Time, NullLogger.Instance, options);
        var nodes = await ApiErrorTranslator.ExplainAsync(() =>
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
