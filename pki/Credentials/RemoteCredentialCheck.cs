using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Pki.Leaves;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Credentials;

/// <summary>
/// Verifies credentials that were read from another machine. Validity periods are ignored: certificates may have expired while the cluster
/// was powered off. Does no I/O.
/// </summary>
public static class RemoteCredentialCheck
{
    /// <summary>The CAs in a PEM bundle; none if it is missing or malformed.</summary>
    public static IReadOnlyList<X509Certificate2> Authorities(string? pem) => [.. Certificates(pem).Where(AuthorityBundle.IsAuthority)];

    /// <summary>Decodes base64; null if the text is missing or malformed.</summary>
    public static string? Decode(string? base64) =>
        base64 is not null && System.Buffers.Text.Base64.IsValid(base64) ? Encoding.UTF8.GetString(Convert.FromBase64String(base64)) : null;

    /// <summary>Whether the certificate and key belong to this control-plane node's agent, and one of the given CAs signed them.</summary>
    public static bool IsControlPlaneAgent(string node, string? certificate, string? key, IEnumerable<X509Certificate2> authorities) =>
        Certificates(certificate) is [var leaf, ..]
        && leaf.SubjectName.RawData.AsSpan().SequenceEqual(DistinguishedName.Of($"cpctl:agent:{node}", LeafCatalog.AgentsGroup).RawData)
        && KeyOf(leaf, key) is not null
        && authorities.Any(authority => LeafInspector.IsSignedBy(leaf, authority));

    /// <summary>
    /// Builds a new kubeconfig from the server, the trusted CAs and the client certificate of a node's admin.conf. No other field is taken
    /// over, so the result runs no program, reads no file and uses no proxy.
    /// </summary>
    /// <param name="trusted">The public key hashes of the CAs to keep; null keeps all.</param>
    /// <param name="otherServer">A URL in place of the node's; null keeps it.</param>
    /// <param name="tlsServerName">The name to expect in that server's certificate; null for its host.</param>
    /// <returns>The kubeconfig, and the public key hash of its first CA.</returns>
    /// <exception cref="InvalidDataException">A field is missing or malformed, or no trusted CA has signed the certificate.</exception>
    public static (string Text, AuthorityPin Pin) RebuildKubeconfig(
        string text,
        IReadOnlySet<AuthorityPin>? trusted,
        string? otherServer = null,
        string? tlsServerName = null
    )
    {
        var document = Document(text);
        var (cluster, user) = (First(document, "clusters"), First(document, "users"));
        var server = Field(cluster?["cluster"], "server");
        if (!Uri.TryCreate(server, UriKind.Absolute, out var url) || url is not { Scheme: "https", UserInfo: "", PathAndQuery: "/" })
            throw new InvalidDataException("its server is not an https address");

        var authorities = Authorities(Decode(Field(cluster?["cluster"], "certificate-authority-data")))
            .Where(authority => trusted is null || trusted.Contains(AuthorityPin.Of(authority)))
            .ToList();
        var chain = Certificates(Decode(Field(user?["user"], "client-certificate-data")));
        if (chain is not [var leaf, ..] || KeyOf(leaf, Decode(Field(user?["user"], "client-key-data"))) is not { } key)
            throw new InvalidDataException("it has no client certificate with its key");
        if (!authorities.Exists(authority => LeafInspector.IsSignedBy(leaf, authority)))
            throw new InvalidDataException("its certificate is not signed by the cluster's CA");

        var rebuilt = new KubeconfigRenderer
        {
            ClusterName = Field(cluster, "name") ?? "kubernetes",
            Server = otherServer ?? server,
            TlsServerName = tlsServerName,
            User = Field(user, "name") ?? "kubernetes-admin",
            AuthorityPem = AuthorityBundle.ToPem(authorities),
            CertificatePem = AuthorityBundle.ToPem(chain),
            KeyPem = key.ToPem(),
        };
        return (rebuilt.ToYaml(), AuthorityPin.Of(authorities[0]));
    }

    private static JsonObject? Document(string text)
    {
        try
        {
            return Yaml.Read(text) as JsonObject;
        }
        catch (YamlFormatException e)
        {
            throw new InvalidDataException("it is not YAML", e);
        }
    }

    private static JsonObject? First(JsonObject? document, string list) => (document?[list] as JsonArray)?.FirstOrDefault() as JsonObject;

    private static string? Field(JsonNode? parent, string name) =>
        (parent as JsonObject)?[name] is JsonValue value && value.TryGetValue(out string? text) ? text : null;

    private static X509Certificate2[] Certificates(string? pem)
    {
        try
        {
            return [.. AuthorityBundle.Read(pem ?? "")];
        }
        catch (CryptographicException)
        {
            return [];
        }
    }

    /// <returns>The private key in the PEM; null unless it is the certificate's key.</returns>
    private static PrivateKey? KeyOf(X509Certificate2 leaf, string? pem)
    {
        try
        {
            var key = PrivateKey.FromPem(pem ?? "");
            return key.BelongsTo(leaf) ? key : null;
        }
        catch (CryptographicException)
        {
            return null;
        }
    }
}
