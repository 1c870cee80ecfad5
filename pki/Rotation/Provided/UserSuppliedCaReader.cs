using System.Security.Cryptography.X509Certificates;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.KubeClient;
using Cpctl.Pki.Import;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Rotation.Provided;

/// <summary>Reads and validates a user-supplied CA before anything is sent. The operator checks it again against all CAs.</summary>
public sealed class UserSuppliedCaReader(IKubernetesClient api)
{
    private const string ExtensionsNamespace = "kube-system";
    private const string Extensions = "extension-apiserver-authentication";

    /// <exception cref="CpctlException">Exit code 2: the files are missing or not a usable CA, or the name is not that of a CA.</exception>
    public static CaKeyPair Read(string name, string directory, DateTimeOffset now)
    {
        if (RotationName.Authority(name) is not { } kind)
        {
            throw new CpctlException(
                ExitCode.BadInput,
                $"--pki does not work for {name}",
                "it provides a CA, "
                    + $"and the CAs are {string.Join(", ", RotationName.All.Where(other => RotationName.Authority(other) is not null))}",
                "cpctl generates service-account keys and encryption keys: rotate them without --pki."
            );
        }

        var import = CaDirectoryReader.Read(directory, kind, now);
        return import.Problems.Count == 0 ? import.Authorities[kind] : throw Unfit(name, ExitCode.BadInput, import.Problems);
    }

    /// <param name="name">The name of the CA to replace.</param>
    /// <param name="brought">The user-supplied CA.</param>
    /// <param name="nodes">Every ControlPlaneNode. Their status lists the CAs that are in use.</param>
    /// <exception cref="CpctlException">Exit code 3: the CA or its key is already in use.</exception>
    public async Task RefuseInUseAsync(
        string name,
        CaKeyPair brought,
        IEnumerable<ControlPlaneNode> nodes,
        CancellationToken cancellationToken
    )
    {
        var published = await ApiErrorTranslator.ExplainAsync(() => PublicAsync(cancellationToken));
        var reported = nodes
            .SelectMany(node => node.Status?.Certificates ?? [])
            .Any(certificate => certificate.Fingerprint == brought.Fingerprint);
        IReadOnlyList<string> problems = reported
            ? [$"{brought.Certificate.Subject} is already a CA of this cluster"]
            : UserSuppliedCaValidator.Problems(brought, RotationName.Authority(name)!.Value, published);
        if (problems.Count > 0)
            throw Unfit(name, ExitCode.Refused, problems);
    }

    /// <summary>Describes the CA for <c>--dry-run</c>.</summary>
    public static string Text(CaKeyPair brought)
    {
        var end = ReadableTime.Minutes(new DateTimeOffset(brought.Certificate.NotAfter));
        var signer = brought.Issuers.Count == 0 ? "a root" : $"signed by {brought.Certificate.Issuer}";
        return $"  the new one: {brought.Certificate.Subject}, {signer}, valid to {end}, sha256 {brought.Fingerprint}";
    }

    private static CpctlException Unfit(string name, ExitCode code, IEnumerable<string> problems) =>
        new(
            code,
            $"this can't be the next {RotationName.Title(name)}",
            string.Join('\n', problems),
            "Use another CA, or omit --pki to let cpctl generate one. "
                + "`cpctl certs inspect FILE` describes a certificate. Nothing was sent, and nothing was changed."
        );

    /// <summary>Reads the cluster and front-proxy CAs from their ConfigMaps. The etcd CA is not published.</summary>
    private async Task<IReadOnlyList<(CaKind Kind, X509Certificate2 Certificate)>> PublicAsync(CancellationToken cancellationToken)
    {
        var cluster = ClusterInfo.AuthoritiesOf(
            await api.TryGetAsync(ResourceTypes.ConfigMaps, ClusterInfo.Namespace, ClusterInfo.Name, cancellationToken)
        );
        var extensions = await api.TryGetAsync(ResourceTypes.ConfigMaps, ExtensionsNamespace, Extensions, cancellationToken);
        return
        [
            .. Of(CaKind.Cluster, cluster),
            .. Of(CaKind.FrontProxy, extensions?.Data?.GetValueOrDefault("requestheader-client-ca-file")),
        ];
    }

    private static IEnumerable<(CaKind Kind, X509Certificate2 Certificate)> Of(CaKind kind, string? pem) =>
        pem is null ? [] : AuthorityBundle.Read(pem).Select(certificate => (kind, certificate));
}
