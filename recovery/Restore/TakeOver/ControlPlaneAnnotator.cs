using System.Text;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Database;

namespace Cpctl.Recovery.Restore.TakeOver;

/// <summary>Annotates a ControlPlane directly in etcd, because a take-over can't rely on either cluster's API server.</summary>
internal static class ControlPlaneAnnotator
{
    /// <returns>False after a conflicting write, or if there is no ControlPlane.</returns>
    public static async Task<bool> TrySetAsync(EtcdMemberClient member, string name, string value, CancellationToken cancellationToken)
    {
        if (
            await member.GetAsync(WellKnownEtcdKeys.ControlPlane, cancellationToken) is not { } stored
            || StrictJson.Parse(stored.Value.Span) is not JsonObject controlPlane
        )
        {
            return false;
        }

        (controlPlane["metadata"]!["annotations"] ??= new JsonObject())[name] = value;
        var annotated = Encoding.UTF8.GetBytes(controlPlane.ToJsonString() + "\n");
        return (
            await member.PutIfUnchangedAsync(WellKnownEtcdKeys.ControlPlane, annotated, stored.ModRevision, cancellationToken)
        ).Succeeded;
    }
}
