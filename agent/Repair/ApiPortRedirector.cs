using Cpctl.Agent.Execution;
using Cpctl.Agent.Logging;
using Cpctl.Agent.Slots;
using Cpctl.Agent.State;
using Cpctl.Api.Contract.Configuration;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal;
using Microsoft.Extensions.Logging;

namespace Cpctl.Agent.Repair;

/// <summary>
/// Redirects port 6443 to the node's API server when no redirect exists, as after a boot. It runs independently of the main loop and needs
/// only the manifest, nft and a ready server, so that a failure elsewhere in the agent can't keep the node from serving. It never changes
/// an existing redirect.
/// </summary>
/// <param name="redirectIfNone">Redirects 6443 to the given port unless a redirect exists, and returns whether it did.</param>
/// <param name="isReady">Whether the server at a URL is ready, and is this node's own.</param>
internal sealed class ApiPortRedirector(
    NodePaths paths,
    IApiServerPortSwitch slots,
    Func<int, CancellationToken, Task<bool>> redirectIfNone,
    Func<Uri, CancellationToken, Task<bool>> isReady,
    TimeProvider time,
    ILogger logger
)
{
    private static readonly TimeSpan WhileClosed = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The interval between checks while port 6443 is redirected. It is long, because a working main loop restores a lost redirect sooner.
    /// </summary>
    private static readonly TimeSpan WhileOpen = TimeSpan.FromSeconds(30);

    private readonly ManifestDirectory _manifests = new(paths, time);

    public Task RunAsync(CancellationToken cancellationToken) => new PeriodicLoop("api-port", time).RunAsync(KeepAsync, cancellationToken);

    /// <summary>Redirects port 6443 if it has no redirect, and returns the pause before the next check.</summary>
    internal async Task<TimeSpan> KeepAsync(CancellationToken cancellationToken)
    {
        // If there are two API servers, pick the older, which is already verified. Their names differ only in the revision number.
        var oldest = _manifests
            .Read()
            .Where(manifest => manifest.Component == ComponentNames.ApiServer)
            .OrderBy(manifest => manifest.PodName.Length)
            .FirstOrDefault();
        if (oldest?.Slot is not { } slot || !IsMember() || await slots.CurrentAsync(cancellationToken) is not null)
            return WhileOpen;

        if (!await isReady(new Uri($"https://127.0.0.1:{slot}"), cancellationToken))
            return WhileClosed;

        if (await redirectIfNone(slot, cancellationToken))
            AgentLog.Repaired(logger, $"redirected port {ComponentPorts.ApiServer} to {slot}");

        return WhileOpen;
    }

    /// <summary>
    /// Whether this node is a full member of the control plane, and so should serve port 6443. False until a joining node has committed its
    /// first revision, which needs a voting etcd member, and while the node leaves. True if the agent's state can't be read.
    /// </summary>
    private bool IsMember() =>
        !File.Exists(paths.LeftMarker)
        && FileRepair.TryLoad(() => AgentState.Load(paths)) is null or { LastGood: not null, IsLeaving: false };
}
