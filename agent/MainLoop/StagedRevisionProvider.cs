using Cpctl.Agent.ClusterApi;
using Cpctl.Agent.Execution;
using Cpctl.Agent.Logging;
using Cpctl.Agent.Nftables;
using Cpctl.Agent.Slots;
using Cpctl.Agent.State;
using Cpctl.Api.Contract.Configuration;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Cpctl.StaticPods.Rendering;
using Microsoft.Extensions.Logging;

namespace Cpctl.Agent.MainLoop;

/// <summary>Provides a staged revision: loads it from disk, or fetches it from the API and stages it.</summary>
internal sealed class StagedRevisionProvider(
    StagedRevisionStore store,
    IAgentApi api,
    IApiServerPortSwitch? slots,
    ManifestDirectory manifests,
    AgentStateStore memory,
    ILogger logger
)
{
    /// <summary>Why the last fetch failed; null if it succeeded.</summary>
    public string? Problem { get; private set; }

    public async Task<TargetRevision?> TryGetAsync(long number, CancellationToken cancellationToken)
    {
        if (TryLoad(number) is { } staged)
            return staged;

        try
        {
            var revision = await api.GetRevisionAsync(number, cancellationToken);
            store.Stage(revision, SlotOf(revision) ?? await FreeSlotAsync(cancellationToken), memory.State.LastGood);
            Problem = null;
            return store.TryLoad(number);
        }
        catch (Exception e)
            when (e is KubernetesApiException or KubernetesTransportException or InvalidDataException or IOException or NftablesException)
        {
            if (Problem != e.Message)
                AgentLog.RevisionUnavailable(logger, number, e.Message);

            Problem = e.Message;
            TrackedWorkAttempt.Fail(e);
            return null;
        }
    }

    /// <summary>
    /// The API server's port in the revision's manifest on disk; null if there is none yet. The installer writes the first manifest.
    /// </summary>
    private int? SlotOf(Revision revision) =>
        revision.ComponentRevisions.TryGetValue(ComponentNames.ApiServer, out var number)
            ? manifests.Read().FirstOrDefault(manifest => manifest.PodName == StaticPod.ApiServer.PodName(number))?.Slot
            : null;

    private async Task<int> FreeSlotAsync(CancellationToken cancellationToken) =>
        slots is not null && await slots.CurrentAsync(cancellationToken) is { } current
            ? ApiServerPortSwitch.Other(current)
            : ApiServerPortSwitch.First;

    private TargetRevision? TryLoad(long number)
    {
        try
        {
            return store.TryLoad(number);
        }
        catch (InvalidDataException e)
        {
            AgentLog.RevisionDamaged(logger, number, e.Message);
            return null;
        }
    }
}
