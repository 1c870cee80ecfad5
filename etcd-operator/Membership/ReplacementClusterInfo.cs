using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Observation;

namespace Cpctl.Etcd.Membership;

/// <summary>
/// Describes a restored cluster that has replaced a still running cluster. It is recorded in the old cluster's API, so that the old nodes
/// find the restored etcd and switch to it; see <see cref="AuthoritativeEtcdCluster"/>.
/// </summary>
/// <param name="Epoch">The restored cluster's epoch, a counter that each restore or recovery increases.</param>
/// <param name="EtcdEndpoint">The client URL of its first etcd member, https://host:port.</param>
/// <param name="ApiEndpoint">host:port of its first API server; the cluster's endpoint may still lead to the old nodes.</param>
public sealed record ReplacementClusterInfo(long Epoch, string EtcdEndpoint, string ApiEndpoint)
{
    /// <summary>The annotation on the old cluster's ControlPlane that describes the restored cluster which replaced it.</summary>
    public const string Annotation = "cpctl.dev/taken-over-by";

    /// <returns>Null when no restored cluster has replaced this one, or the annotation's value is malformed.</returns>
    public static ReplacementClusterInfo? Of(ControlPlane? controlPlane) =>
        controlPlane?.Metadata.Annotations?.GetValueOrDefault(Annotation) is { } text ? TryParse(text) : null;

    public string ToText() =>
        new JsonObject
        {
            ["epoch"] = Epoch,
            ["etcd"] = EtcdEndpoint,
            ["api"] = ApiEndpoint,
        }.ToJsonString();

    internal static ReplacementClusterInfo? TryParse(string text)
    {
        try
        {
            return
                StrictJson.Parse(text) is JsonObject json
                && json["epoch"]?.GetValue<long>() is { } epoch
                && json["etcd"]?.GetValue<string>() is { } etcd
                && Uri.TryCreate(etcd, UriKind.Absolute, out var url)
                && url.Scheme == Uri.UriSchemeHttps
                && json["api"]?.GetValue<string>() is { } api
                && Uri.TryCreate($"https://{api}", UriKind.Absolute, out _)
                ? new ReplacementClusterInfo(epoch, etcd, api)
                : null;
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or FormatException)
        {
            return null;
        }
    }
}
