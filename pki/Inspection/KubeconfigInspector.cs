using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;

namespace Cpctl.Pki.Inspection;

/// <summary>Inspects the certificates of a kubeconfig, whether they are embedded or in files that it names.</summary>
internal sealed class KubeconfigInspector
{
    private static readonly string[] Parts = ["clusters", "users", "contexts", "current-context"];

    private readonly string _path;
    private readonly DateTimeOffset _now;
    private readonly List<InspectedCertificate> _found = [];
    private readonly List<string> _defects = [];

    private KubeconfigInspector(string path, DateTimeOffset now) => (_path, _now) = (path, now);

    /// <returns>The report on the kubeconfig; null if the text is not a kubeconfig.</returns>
    internal static PkiFileReport? TryInspect(string path, string text, X509Certificate2Collection? authorities, DateTimeOffset now)
    {
        JsonObject? config;
        try
        {
            config = KubectlDocumentReader.FirstDocument(text) as JsonObject;
        }
        catch (YamlFormatException)
        {
            return null;
        }

        // Recognize a kubeconfig even without a kind or with only some sections: kubectl accepts such files, since it merges several.
        return config is not null && (config["kind"] is null ? Parts.Count(config.ContainsKey) > 1 : IsConfig(config["kind"]))
            ? new KubeconfigInspector(path, now).Inspect(
                config["users"] as JsonArray ?? [],
                config["clusters"] as JsonArray ?? [],
                authorities
            )
            : null;
    }

    private static bool IsConfig(JsonNode? kind) => kind?.ToString() == "Config";

    private PkiFileReport Inspect(JsonArray users, JsonArray clusters, X509Certificate2Collection? authorities)
    {
        foreach (var (name, user) in Entries(users, "user"))
            InspectPair($"user {name}", Material(user, "client-certificate", name), Material(user, "client-key", name), authorities);

        foreach (var (name, cluster) in Entries(clusters, "cluster"))
            InspectPair($"cluster {name}", Material(cluster, "certificate-authority", name), key: null, authorities: null);

        return new PkiFileReport
        {
            File = _path,
            Kind = "kubeconfig",
            Certificates = _found,
            Defects = _defects,
        };
    }

    private void InspectPair(string place, string? certificates, string? key, X509Certificate2Collection? authorities)
    {
        if (certificates is null)
            return;

        var (inspected, wrong) = KeyPairInspector.Inspect(place, certificates, key, authorities, _now);
        _found.AddRange(inspected);
        _defects.AddRange(wrong);
    }

    private static IEnumerable<(string Name, JsonObject Entry)> Entries(JsonArray list, string inner) =>
        from item in list
        let entry = (item as JsonObject)?[inner] as JsonObject
        where entry is not null
        select (item["name"]?.ToString() ?? "", entry);

    /// <summary>Reads a certificate or key of a kubeconfig entry. Inline data wins over a file path, as with kubectl.</summary>
    private string? Material(JsonObject owner, string field, string name)
    {
        try
        {
            return owner[$"{field}-data"]?.ToString() is { Length: > 0 } data ? Encoding.UTF8.GetString(Convert.FromBase64String(data))
                : owner[field]?.ToString() is { Length: > 0 } file
                    ? PkiFileInspector.Read(Path.GetFullPath(file, Path.GetDirectoryName(Path.GetFullPath(_path))!))
                : null;
        }
        catch (Exception e) when (e is FormatException or IOException or UnauthorizedAccessException)
        {
            _defects.Add(e is FormatException ? $"{name}: {field}-data is not base64" : $"{name}: {field}: {e.Message}");
            return null;
        }
    }
}
