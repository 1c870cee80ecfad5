using System.Globalization;
using System.Text;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.NodeLocal;

namespace Cpctl.Pki.Joining;

/// <summary>Converts between tokens and the Secrets that the API server's bootstrap-token authenticator reads.</summary>
internal static class BootstrapTokenSecret
{
    internal const string Type = "bootstrap.kubernetes.io/token";
    private const string Prefix = "bootstrap-token-";

    internal static string Name(string id) => Prefix + id;

    internal static string Group(NodeRole role) =>
        role == NodeRole.ControlPlane ? WellKnownNames.ControlPlaneBootstrappers : WellKnownNames.WorkerBootstrappers;

    internal static Secret Create(
        BootstrapToken token,
        NodeRole role,
        DateTimeOffset expires,
        string? description,
        string? pool = null,
        string? adopts = null,
        int? count = null
    )
    {
        var data = new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["token-id"] = token.Id,
            ["token-secret"] = token.Secret,
            ["expiration"] = Rfc3339.Seconds(expires),
            ["usage-bootstrap-authentication"] = "true",
            ["auth-extra-groups"] = Group(role),
            ["description"] = description ?? $"cpctl join of a {(role == NodeRole.ControlPlane ? "control-plane" : "worker")} node",
        };
        var annotations = new Dictionary<string, string>(StringComparer.Ordinal)
        {
            [WellKnownNames.SingleUseAnnotation] = role == NodeRole.ControlPlane || adopts is not null ? "true" : "false",
        };
        if (pool is not null)
            annotations[WellKnownNames.PoolAnnotation] = pool;
        if (adopts is not null)
            annotations[WellKnownNames.AdoptsAnnotation] = adopts;
        if (count is { } workers)
            annotations[WellKnownNames.CountAnnotation] = workers.ToString(CultureInfo.InvariantCulture);
        return new Secret
        {
            Metadata = new ObjectMeta
            {
                Name = Name(token.Id),
                Namespace = WellKnownNames.TokenNamespace,
                Annotations = annotations,
            },
            Type = Type,
            Data = data.ToDictionary(entry => entry.Key, entry => Encoding.UTF8.GetBytes(entry.Value), StringComparer.Ordinal),
        };
    }

    /// <returns>The token's details; null if the Secret is not a bootstrap token.</returns>
    internal static BootstrapTokenMetadata? Read(Secret secret)
    {
        if (secret.Type != Type || Text(secret, "token-id") is not { } id || secret.Metadata.Name != Name(id))
            return null;

        var groups = (Text(secret, "auth-extra-groups") ?? "").Split(',', StringSplitOptions.TrimEntries);
        NodeRole? role =
            groups.Contains(WellKnownNames.ControlPlaneBootstrappers, StringComparer.Ordinal) ? NodeRole.ControlPlane
            : groups.Contains(WellKnownNames.WorkerBootstrappers, StringComparer.Ordinal) ? NodeRole.Worker
            : null;
        var annotations = secret.Metadata.Annotations;

        // A control-plane token leads to full control of the cluster, so it is single-use regardless of its annotation.
        var singleUse = role == NodeRole.ControlPlane || annotations?.GetValueOrDefault(WellKnownNames.SingleUseAnnotation) == "true";
        return new BootstrapTokenMetadata(
            id,
            role,
            Expiry(secret),
            singleUse,
            annotations?.GetValueOrDefault(WellKnownNames.UsedByAnnotation),
            Text(secret, "description")
        )
        {
            // Read how many nodes may join with the token. An unreadable limit admits no node.
            Count = Number(secret, WellKnownNames.CountAnnotation, unreadable: 0),
            Admitted = Number(secret, WellKnownNames.AdmittedAnnotation, unreadable: int.MaxValue) ?? 0,
        };
    }

    private static int? Number(Secret secret, string annotation, int unreadable) =>
        secret.Metadata.Annotations?.GetValueOrDefault(annotation) is not { } text ? null
        : int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number
        : unreadable;

    private static DateTimeOffset? Expiry(Secret secret)
    {
        if (Text(secret, "expiration") is not { } text)
            return null;

        // An unreadable expiry time counts as expired, as it does for the API server.
        return DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var expires)
            ? expires
            : DateTimeOffset.MinValue;
    }

    private static string? Text(Secret secret, string key) =>
        secret.Data?.GetValueOrDefault(key) is { } bytes ? Encoding.UTF8.GetString(bytes) : null;
}
