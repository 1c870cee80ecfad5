using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Text;
using Cpctl.Api.Kubernetes.Access;
using Cpctl.Pki.Signers;
using Cpctl.Workstation.Ssh;

namespace Cpctl.Workstation.Apply;

/// <summary>The workstation's copy of a node's admin.conf.</summary>
internal static class KubeconfigFile
{
    /// <summary>
    /// Writes the file, unless it has the cluster's address and authorities already. Another file is kept under a new name.
    /// </summary>
    /// <returns>Notes for the user.</returns>
    public static IEnumerable<string> Store(string path, string text, DateTimeOffset now)
    {
        List<string> notes = [];
        if (File.Exists(path))
        {
            if (JsonNode.DeepEquals(Clusters(File.ReadAllText(path)), Clusters(text)))
                return notes;
            var old = $"{path}.{CompactTime.Seconds(now)}";
            File.Move(path, old);
            notes.Add($"The earlier kubeconfig has another address or authority, and is now {old}.");
        }

        LocalFiles.Write(path, text);
        return [.. notes, $"The administrator's kubeconfig is {path}."];
    }

    /// <summary>The pin of the cluster's authority; null if there is no such file.</summary>
    public static string? AuthorityOf(string path) =>
        File.Exists(path) && ClusterAccess.FromKubeconfig(path).AuthorityPem is { } pem
            ? AuthorityPin.Of(AuthorityBundle.Read(pem)[0]).Value
            : null;

    private static JsonNode? Clusters(string text)
    {
        try
        {
            return (Yaml.Read(text) as JsonObject)?["clusters"];
        }
        catch (YamlFormatException)
        {
            return null;
        }
    }
}
