using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Etcd.Database;

/// <summary>Recognizes database entries that enable an etcd feature which a control plane does not use. A restore drops them.</summary>
internal static class UnsupportedEtcdFeatures
{
    /// <returns>A description for messages; null when the entry enables no such feature.</returns>
    public static string? Of(string bucket, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) =>
        bucket switch
        {
            "auth" when key.SequenceEqual("authEnabled"u8) && value is [1, ..] => "authentication is enabled",
            "cluster" when key.SequenceEqual("downgrade"u8) && DowngradeTo(value) is { } target => $"a downgrade to {target} is enabled",
            _ => null,
        };

    private static string? DowngradeTo(ReadOnlySpan<byte> value) =>
        StrictJson.TryParse(value) is JsonObject root && root["enabled"]?.GetValueKind() == JsonValueKind.True
            ? root["target-version"]?.ToString() ?? "another release"
            : null;
}
