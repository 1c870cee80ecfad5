using System.Text.Json.Nodes;

namespace Cpctl.Recovery.Restore.Present;

/// <summary>
/// The fields of the spec that a restore takes from the running cluster instead of the backup. For each new field of the schema, a test
/// fails until somebody has decided whether a restore keeps it.
/// </summary>
internal static class SettingsKeptOnRestore
{
    /// <summary>
    /// The spec fields that say whom the cluster trusts, where its data goes and which nodes hold its keys. An in-place restore and a
    /// take-over keep their current values, because an old value would undo a revocation.
    /// </summary>
    public static IReadOnlyList<string> Revocable { get; } =
    [
        "backup",
        "updates",
        "registries",
        "controlPlane",
        "apiServer.oidc",
        "apiServer.authenticationConfiguration",
        "apiServer.serviceAccountIssuers",
        "apiServer.serviceAccountPublicKeys",
        "apiServer.serviceAccountSigningEndpoint",
    ];

    /// <summary>
    /// The spec fields that describe the running nodes, their keys and their archives. An in-place restore keeps their current values: an
    /// old value could downgrade the nodes, rotate keys, delete archives, resume a paused rollout, or remove the pod network.
    /// </summary>
    public static IReadOnlyList<string> OfNodes { get; } =
    [
        "version",
        "upgrade",
        "etcd.version",
        "kubelet.source",
        "images",
        "imageRepository",
        "controlPlaneEndpoint",
        "podNetwork",
        "certificates",
        "encryption",
        "archives",
        "rollout.paused",
    ];

    /// <summary>Returns the backup's spec with the given fields taken from the current spec.</summary>
    /// <param name="fields">Paths such as etcd.version.</param>
    public static JsonObject Apply(JsonObject backup, JsonObject present, IEnumerable<string> fields)
    {
        var spec = backup.DeepClone().AsObject();
        foreach (var field in fields)
            Copy(present, spec, field.Split('.'));
        return spec;
    }

    /// <summary>Returns the value at a path such as backup.recipients; null if it is not set.</summary>
    public static JsonNode? Find(JsonObject spec, string field) =>
        field.Split('.').Aggregate((JsonNode?)spec, (parent, name) => (parent as JsonObject)?[name]);

    private static void Copy(JsonObject? from, JsonObject to, string[] path)
    {
        var value = from?[path[0]];
        if (path.Length > 1)
        {
            var inner = to[path[0]] as JsonObject ?? [];
            Copy(value as JsonObject, inner, path[1..]);
            if (inner is { Parent: null, Count: > 0 })
                to[path[0]] = inner;
        }
        else if (value is null)
        {
            to.Remove(path[0]);
        }
        else
        {
            to[path[0]] = value.DeepClone();
        }
    }
}
