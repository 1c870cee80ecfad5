using System.Text;

namespace Cpctl.Pki.Leaves;

/// <summary>
/// Renders a kubeconfig. Values are quoted as JSON strings, which are valid YAML, to prevent injection. A class rather than a record, so
/// that ToString reveals no key.
/// </summary>
internal sealed class KubeconfigRenderer
{
    internal required string ClusterName { get; init; }
    internal required string Server { get; init; }
    internal required string User { get; init; }

    /// <summary>The proxy URL; null when clients connect directly.</summary>
    internal string? Proxy { get; init; }
    internal string? TlsServerName { get; init; }

    /// <summary>The path of the CA file. This path and the next two are each used only if the matching PEM property is null.</summary>
    internal string? AuthorityFile { get; init; }
    internal string? CertificateFile { get; init; }
    internal string? KeyFile { get; init; }

    /// <summary>The CA as PEM. It is embedded in the kubeconfig, as are the certificate and key in the next two properties.</summary>
    internal string? AuthorityPem { get; init; }
    internal string? CertificatePem { get; init; }
    internal string? KeyPem { get; init; }

    internal string ToYaml() =>
        $"""
            apiVersion: v1
            kind: Config
            clusters:
            - name: {Quote(ClusterName)}
              cluster:
                server: {Quote(Server)}{Optional("proxy-url", Proxy)}{Optional("tls-server-name", TlsServerName)}
                {Value("certificate-authority", AuthorityFile, AuthorityPem)}
            users:
            - name: {Quote(User)}
              user:
                {Value("client-certificate", CertificateFile, CertificatePem)}
                {Value("client-key", KeyFile, KeyPem)}
            contexts:
            - name: {Quote($"{User}@{ClusterName}")}
              context:
                cluster: {Quote(ClusterName)}
                user: {Quote(User)}
            current-context: {Quote($"{User}@{ClusterName}")}
            preferences: {"{}"}

            """;

    private static string Value(string name, string? file, string? pem) =>
        pem is null ? $"{name}: {Quote(file ?? "")}" : $"{name}-data: {Convert.ToBase64String(Encoding.UTF8.GetBytes(pem))}";

    private static string Optional(string name, string? value) => value is null ? "" : $"\n    {name}: {Quote(value)}";

    private static string Quote(string text) => "\"" + System.Text.Json.JsonEncodedText.Encode(text) + "\"";
}
