using Cpctl.Agent.Logging;
using Cpctl.Agent.Observing;
using Cpctl.Agent.Planning;
using Cpctl.Api.Contract.Configuration;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Kubelets;
using Cpctl.Pki.Leaves;
using Microsoft.Extensions.Logging;

namespace Cpctl.Agent.Certificates;

/// <summary>
/// Restarts components whose client certificate was renewed only after it had expired, as after a long power-off. Otherwise their requests
/// would be rejected until client-go reloads the file, which takes up to five minutes (CertCallbackRefreshDuration). Components that read
/// the file for each connection are not restarted.
/// </summary>
internal sealed class ExpiredClientCertRestarter(PodObserver pods, ICri cri, NodePaths paths, ILogger logger)
{
    private const string KubeletLeaf = "kubelet-client";

    /// <summary>The grace period for stopping a component. It is short: with an expired certificate, it has no work in progress.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(2);

    private static readonly Dictionary<string, string> ComponentOfLeaf = new(StringComparer.Ordinal)
    {
        ["controller-manager"] = ComponentNames.ControllerManager,
        ["scheduler"] = ComponentNames.Scheduler,
    };

    /// <param name="leaves">The certificates just issued, each with the reason why the old one was replaced.</param>
    /// <param name="cancellationToken">Checked between two clients.</param>
    /// <exception cref="IOException">The kubelet's restart could not be requested.</exception>
    public async Task RestartAsync(IReadOnlyList<LeafCheckResult> leaves, CancellationToken cancellationToken)
    {
        var expired = leaves.Where(leaf => leaf.Found == LeafDefect.Expired).Select(leaf => leaf.Name).ToHashSet(StringComparer.Ordinal);
        if (expired.Contains(KubeletLeaf))
        {
            AgentLog.ClientRestarted(logger, ComponentNames.Kubelet);
            KubeletRestartRequester.Request(paths);
        }

        var components = expired.Select(name => ComponentOfLeaf.GetValueOrDefault(name)).OfType<string>().ToHashSet(StringComparer.Ordinal);
        if (components.Count > 0)
            await StopAsync(components, cancellationToken);
    }

    private async Task StopAsync(HashSet<string> components, CancellationToken cancellationToken)
    {
        try
        {
            foreach (var run in (await pods.ObserveAsync(cancellationToken)).Where(run => run.IsRunning))
            {
                if (
                    ManifestFile.ComponentOf(run.PodName) is { } component
                    && components.Contains(component)
                    && run.ContainerId is { } container
                )
                {
                    AgentLog.ClientRestarted(logger, component);
                    await cri.StopContainerAsync(container, Grace, cancellationToken);
                }
            }
        }
        catch (CriException e)
        {
            // Only log the failed restart: the client reloads its certificate by itself within five minutes.
            AgentLog.CertificatesFailed(logger, e.Message);
            FailureTracker.Current?.Notice("restarting components whose certificates had expired", e);
        }
    }
}
