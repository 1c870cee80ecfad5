using System.Text;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Pki.Joining;

/// <summary>
/// ConfigMap kube-public/cluster-info: a kubeconfig without a user, as in kubeadm's clusters. Joining nodes and workers, which do not hold
/// the CAs themselves, read from it which CAs to trust.
/// </summary>
public static class ClusterInfo
{
    public const string Namespace = "kube-public";
    public const string Name = "cluster-info";

    private const string Kubeconfig = "kubeconfig";
    private const string ClusterIdKey = "clusterId";
    private const string Authorities = "certificate-authority-data";

    public static JsonObject Of(string clusterName, string endpoint, string authorities, Guid clusterId)
    {
        var kubeconfig = new JsonObject
        {
            ["apiVersion"] = "v1",
            ["kind"] = "Config",
            ["clusters"] = new JsonArray(
                (JsonNode)
                    new JsonObject
                    {
                        ["name"] = clusterName,
                        ["cluster"] = new JsonObject { ["server"] = $"https://{endpoint}", [Authorities] = Encode(authorities) },
                    }
            ),
        };
        var data = new JsonObject { [Kubeconfig] = Yaml.Write(kubeconfig), [ClusterIdKey] = clusterId.ToString() };
        return ObjectManifestBuilder.OfConfigMap(Name, Namespace, data);
    }

    /// <summary>Returns the CAs to trust as PEM, starting with the CA that signs certificates; null if the ConfigMap has none.</summary>
    public static string? AuthoritiesOf(ConfigMap? info) =>
        ClusterOf(info)?[Authorities]?.GetValue<string>() is { } data ? Encoding.UTF8.GetString(Convert.FromBase64String(data)) : null;

    /// <summary>The URL of the API; null when the ConfigMap names none.</summary>
    public static string? ServerOf(ConfigMap? info) => (string?)ClusterOf(info)?["server"];

    /// <summary>
    /// Returns a patch that sets the trusted CAs in cluster-info; null if they already match, or the ConfigMap lists no CA.
    /// </summary>
    internal static JsonObject? Patch(ConfigMap? info, string authorities)
    {
        if (AuthoritiesOf(info) is not { } named || named == authorities)
            return null;

        var cluster = ClusterOf(info)!;
        cluster[Authorities] = Encode(authorities);
        return new JsonObject { ["data"] = new JsonObject { [Kubeconfig] = Yaml.Write(cluster.Root) } };
    }

    /// <summary>
    /// Returns a patch that reverts manual changes to cpctl's fields in cluster-info. It keeps what users added: ConfigMap keys, and fields
    /// and clusters in the kubeconfig. An unreadable kubeconfig is replaced.
    /// </summary>
    /// <param name="info">The ConfigMap as stored in the API.</param>
    /// <param name="wanted">The desired ConfigMap, built by <see cref="Of"/>.</param>
    /// <param name="ownAuthorities">Whether <paramref name="wanted"/> has the newest CAs. If not, the stored CAs are kept unless they are
    /// unreadable.</param>
    /// <returns>The merge patch; null if nothing needs repair.</returns>
    public static JsonObject? Repair(ConfigMap info, JsonObject wanted, bool ownAuthorities)
    {
        var data = wanted["data"]!;
        var patch = new JsonObject();
        if (RepairedKubeconfig(info.Data?.GetValueOrDefault(Kubeconfig), (string)data[Kubeconfig]!, ownAuthorities) is { } kubeconfig)
            patch[Kubeconfig] = kubeconfig;
        if (info.Data?.GetValueOrDefault(ClusterIdKey) != (string?)data[ClusterIdKey])
            patch[ClusterIdKey] = (string?)data[ClusterIdKey];
        return patch.Count == 0 ? null : new JsonObject { ["data"] = patch };
    }

    private static string? RepairedKubeconfig(string? stored, string wanted, bool ownAuthorities)
    {
        var fields = Yaml.Read(wanted)!["clusters"]![0]!["cluster"]!;
        try
        {
            if (stored is null || Yaml.Read(stored)?["clusters"]?[0]?["cluster"] is not JsonObject cluster)
                return wanted;
            var isReadable = (string?)cluster[Authorities] is { } named && HoldsCertificates(named);
            var before = cluster.DeepClone();
            cluster["server"] = fields["server"]!.DeepClone();
            if (ownAuthorities || !isReadable)
                cluster[Authorities] = fields[Authorities]!.DeepClone();
            return JsonNode.DeepEquals(before, cluster) ? null : Yaml.Write(cluster.Root);
        }
        catch (Exception e) when (e is YamlFormatException or InvalidOperationException or ArgumentException)
        {
            return wanted;
        }
    }

    private static bool HoldsCertificates(string base64)
    {
        try
        {
            return Encoding
                .UTF8.GetString(Convert.FromBase64String(base64))
                .Contains("-----BEGIN CERTIFICATE-----", StringComparison.Ordinal);
        }
        catch (FormatException)
        {
            return false;
        }
    }

    private static JsonNode? ClusterOf(ConfigMap? info) =>
        info?.Data?.GetValueOrDefault(Kubeconfig) is { } text ? Yaml.Read(text)?["clusters"]?[0]?["cluster"] : null;

    private static string Encode(string pem) => Convert.ToBase64String(Encoding.UTF8.GetBytes(pem));
}
