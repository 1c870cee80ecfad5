using System.Security.Cryptography;
using System.Text;
using Cpctl.NodeLocal;

namespace Cpctl.Recovery.Drills;

/// <summary>
/// The only user of an API server that serves a backup. It has a random token, because a certificate from the backup's CA would be valid in
/// the running cluster too. An ABAC policy lets it read everything, so the backup's RBAC objects stay unedited and unused.
/// </summary>
/// <param name="Directory">Receives the token, the policy and the kubeconfig.</param>
/// <param name="ServesFor">How long the user may read.</param>
public sealed record ReadOnlyApiUser(string Directory, TimeSpan ServesFor)
{
    /// <summary>The mount path of <see cref="Directory"/> in the API server's container.</summary>
    public const string SeenDirectory = "/var/lib/cpctl/access";

    private const string User = "backup-reader";

    /// <summary>
    /// The API server's flags. The watch cache is off: it would load every object, and call the conversion webhook for every version of a
    /// custom resource.
    /// </summary>
    public static IReadOnlyList<string> Flags { get; } =
    [
        "--authorization-mode=ABAC",
        $"--authorization-policy-file={SeenDirectory}/policy.jsonl",
        $"--token-auth-file={SeenDirectory}/tokens.csv",
        "--watch-cache=false",
    ];

    /// <summary>The running cluster's conversion webhooks, which replace those of the backup for this user.</summary>
    internal ConversionWebhookRedirector Live { get; } = new();

    public string Kubeconfig => Path.Combine(Directory, "kubeconfig");

    /// <param name="authority">The CA certificates that the server's certificate is checked against, as PEM.</param>
    public void Write(Uri server, string authority)
    {
        var token = RandomNumberGenerator.GetHexString(64, lowercase: true);
        DirectoryCreator.Ensure(Directory, FileModes.SecretDirectory);
        AtomicFile.Write(Path.Combine(Directory, "tokens.csv"), $"{token},{User},{User}\n", FileModes.Secret);

        // Write the ABAC policy. It also allows POSTs of access reviews, which store nothing, because tools such as k9s send them.
        AtomicFile.Write(
            Path.Combine(Directory, "policy.jsonl"),
            Policy(""" "readonly":true,"apiGroup":"*","resource":"*","namespace":"*","nonResourcePath":"*" """)
                + Policy(""" "apiGroup":"authorization.k8s.io","resource":"selfsubjectaccessreviews" """)
                + Policy(""" "apiGroup":"authorization.k8s.io","resource":"selfsubjectrulesreviews" """),
            FileModes.Secret
        );
        AtomicFile.Write(Kubeconfig, KubeconfigOf(server, authority, token), FileModes.Secret);
    }

    public static string KubeconfigOf(Uri server, string authority, string token) =>
        $"""
            apiVersion: v1
            kind: Config
            clusters:
            - name: backup
              cluster:
                server: {server.OriginalString}
                certificate-authority-data: {Convert.ToBase64String(Encoding.UTF8.GetBytes(authority))}
            users:
            - name: {User}
              user:
                token: "{token}"
            contexts:
            - name: backup
              context:
                cluster: backup
                user: {User}
            current-context: backup

            """;

    private static string Policy(string rule) =>
        $$$"""{"apiVersion":"abac.authorization.kubernetes.io/v1beta1","kind":"Policy","spec":{"user":"{{{User}}}",{{{rule}}}}}""" + "\n";
}
