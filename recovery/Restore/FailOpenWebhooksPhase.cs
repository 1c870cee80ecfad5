using Cpctl.Api.Contract.Text;
using Cpctl.Bootstrap.Nodes;
using Cpctl.Cluster.Admission;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Resilience;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Phases;

namespace Cpctl.Recovery.Restore;

/// <summary>
/// The phase of a restore or quorum recovery that makes admission webhooks fail open as soon as the API serves. A webhook whose pods are
/// lost would otherwise reject the Leases, Nodes and pods that are needed to start those pods again.
/// </summary>
/// <param name="isNewMachine">
/// Whether a Node and cpctl's objects must still be created. Only then are admission policies, which need no pods, relaxed too.
/// </param>
internal sealed class FailOpenWebhooksPhase(NodePaths paths, TimeProvider time, bool isNewMachine) : IPhase
{
    /// <summary>The sentence that describes this phase in the plan that the user confirms.</summary>
    public const string Plan = "Admission webhooks that could keep the cluster from starting fail open until they answer again.";

    public const string PlanOnNewMachine = $"{Plan} Such admission policies only warn for about two minutes.";

    public string Name => RestorePhaseNames.Admission;

    public async Task RunAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        using var api = LocalApi.Connect(paths, time);
        await RelaxAsync(api, progress.Warn, cancellationToken);
    }

    /// <summary>Relaxes admission webhooks and policies. If the API rejects this, it only warns: the cluster may start anyway.</summary>
    internal async Task RelaxAsync(IKubernetesClient api, Action<string> warn, CancellationToken cancellationToken)
    {
        var relaxed = new SortedSet<string>(StringComparer.Ordinal);
        try
        {
            await new ApiStartupRetry(time).TryAsync(
                async () =>
                {
                    await AdmissionRelaxation.RunAsync(api, isNewMachine, name => relaxed.Add(name), cancellationToken);
                    return true;
                },
                cancellationToken
            );
        }
        catch (KubernetesApiException e)
        {
            warn(TerminalLine.Of($"a webhook whose pods are lost may keep the cluster from starting: {ApiRejectionClassifier.Explain(e)}"));
        }

        if (relaxed.Count == 0)
            return;
        warn(
            TerminalLine.Of($"relaxed so that the cluster can start: {string.Join(", ", relaxed)}. ")
                + "Webhooks fail open after 1 s, and policies only warn, so new pods may skip their checks and changes. "
                + "The operator undoes this two minutes after a webhook answers again, and `cpctl status` names those that don't. "
                + "If the cluster runs cpctl 0.2.0 or earlier, upgrade it or apply these objects again."
        );
    }
}
