using Cpctl.Agent.LostObjects;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Http;
using Cpctl.NodeLocal.Host;

namespace Cpctl.Recovery.Creation;

/// <summary>Finds spec.backup.recipients on a control-plane node, also while the API is down.</summary>
internal static class BackupRecipientResolver
{
    private static readonly TimeSpan ApiLimit = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Returns spec.backup.recipients from the agent's cached copy of the ControlPlane, if that is recent. An older copy may name a
    /// replaced key, so it is used only if the API server does not answer.
    /// </summary>
    /// <returns>The recipients, which may be none, and a phrase that says where they come from.</returns>
    public static async Task<(IReadOnlyList<string> Recipients, string Source)> ReadAsync(
        NodeServices services,
        Func<KubernetesClient> connect,
        CancellationToken cancellationToken
    )
    {
        var (paths, time) = (services.Paths, services.Time);
        var copy = new ControlPlaneDiskCopy(paths, time);
        var current = Readable(copy.Recent)
            ?? (File.Exists(paths.AdminKubeconfig) ? await AskAsync(services, connect, cancellationToken) : null);
        return current is not null
            ? (current.Spec.Backup?.Recipients ?? [], "spec.backup")
            : (Readable(copy.Last)?.Spec.Backup?.Recipients ?? [], "spec.backup as this node last saw it, because the API does not answer");
    }

    private static ControlPlane? Readable(Func<ControlPlane?> read)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            return null;
        }
    }

    private static async Task<ControlPlane?> AskAsync(
        NodeServices services,
        Func<KubernetesClient> connect,
        CancellationToken cancellationToken
    )
    {
        using var limit = new TimeoutToken(ApiLimit, services.Time, cancellationToken);
        try
        {
            using var api = connect();
            return await api.TryGetAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, limit.Token);
        }
        catch (Exception e)
            when (e is KubernetesApiException or KubernetesTransportException or CpctlException or OperationCanceledException
                && !cancellationToken.IsCancellationRequested
            )
        {
            return null;
        }
    }
}
