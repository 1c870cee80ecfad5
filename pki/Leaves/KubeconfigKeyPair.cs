using System.Text;
using System.Text.RegularExpressions;
using Cpctl.Api.Contract.Text;
using Cpctl.NodeLocal;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Leaves;

/// <summary>Stores a client certificate and its key inside a kubeconfig, admin.conf, so that the file can be copied elsewhere.</summary>
internal sealed partial class KubeconfigKeyPair(string path, string user, PkiSettings settings, string authorities) : ILeafStore
{
    public string Path => path;

    public StoredLeaf? Read()
    {
        if (!File.Exists(path))
            return null;

        var text = File.ReadAllText(path);
        var certificate = Decode(CertificateData().Match(text));
        var key = Decode(KeyData().Match(text));
        return new StoredLeaf(certificate, key, (File.GetUnixFileMode(path) & ~FileModes.Secret) != UnixFileMode.None);
    }

    public void Write(string chain, PrivateKey key) => AtomicFile.Write(path, Text(chain, key.ToPem()), FileModes.Secret);

    /// <summary>Updates the server and the CAs in the kubeconfig and keeps its certificate and key.</summary>
    /// <returns>Whether the file changed.</returns>
    internal bool Refresh() => Read() is { } stored && AtomicFile.Write(path, Text(stored.Chain, stored.Key), FileModes.Secret);

    private string Text(string chain, string key) =>
        new KubeconfigRenderer
        {
            ClusterName = settings.ClusterName,
            Server = $"https://{settings.Endpoint}",
            User = user,
            AuthorityPem = authorities,
            CertificatePem = chain,
            KeyPem = key,
        }.ToYaml();

    private static string Decode(Match match)
    {
        try
        {
            return Encoding.UTF8.GetString(Convert.FromBase64String(match.Groups["data"].Value));
        }
        catch (FormatException)
        {
            return "";
        }
    }

    [GeneratedRegex(
        @"^\s*client-certificate-data:\s*(?<data>\S+)\s*$",
        RegexOptions.Multiline | RegexOptions.ExplicitCapture,
        RegexTimeout.Milliseconds
    )]
    private static partial Regex CertificateData();

    [GeneratedRegex(
        @"^\s*client-key-data:\s*(?<data>\S+)\s*$",
        RegexOptions.Multiline | RegexOptions.ExplicitCapture,
        RegexTimeout.Milliseconds
    )]
    private static partial Regex KeyData();
}
