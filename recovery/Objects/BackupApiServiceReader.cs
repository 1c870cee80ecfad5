using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Restoration;

namespace Cpctl.Recovery.Objects;

/// <summary>
/// Reads a backup's APIServices from its etcd snapshot, where they are JSON. The backup's temporary API server runs without them, because
/// they would make it call the running cluster.
/// </summary>
internal static class BackupApiServiceReader
{
    /// <exception cref="InvalidDataException">An APIService is encrypted, or the snapshot is damaged.</exception>
    public static List<JsonObject> Read(IByteSource snapshot, CancellationToken cancellationToken)
    {
        var found = new List<JsonObject>();
        SnapshotKeyReader.Visit(
            snapshot,
            (key, value) =>
            {
                if (WellKnownEtcdKeys.IsBelow(key, WellKnownEtcdKeys.ApiServices))
                    found.Add(Parse(value));
            },
            cancellationToken
        );
        return found;
    }

    private static JsonObject Parse(ReadOnlySpan<byte> value)
    {
        try
        {
            // Set the APIService's apiVersion to v1: older Kubernetes releases store v1beta1, which has the same fields.
            var service = StrictJson.Parse(value) as JsonObject ?? throw new JsonException();
            service["apiVersion"] = "apiregistration.k8s.io/v1";
            return service;
        }
        catch (JsonException e)
        {
            throw new InvalidDataException("the backup has them encrypted, or in an unknown format", e);
        }
    }
}
