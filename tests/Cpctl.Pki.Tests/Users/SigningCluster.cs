using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Pki.Tests.Users;

/// <summary>
/// An API with namespace cpctl-system and role view, whose controller manager signs what is approved before the next question is answered.
/// </summary>
internal sealed class SigningCluster : IDisposable
{
    internal static readonly DateTimeOffset Now = new(2030, 1, 2, 3, 4, 5, TimeSpan.Zero);

    private const string Requests = "/certificatesigningrequests/";

    private readonly X509Certificate2 _authority = Authority();

    internal SigningCluster()
    {
        Api.Refuse = (verb, path) =>
        {
            if (verb == "get" && IsSigning && path.Contains(Requests, StringComparison.Ordinal))
                Sign(path[(path.LastIndexOf('/') + 1)..]);
            return null;
        };
        Api.Raw["/apis/rbac.authorization.k8s.io/v1/clusterroles/view"] = "{}";
    }

    internal FakeKubernetes Api { get; } = new();

    internal string AuthorityPem => _authority.ExportCertificatePem();

    /// <summary>False for a controller manager that is down.</summary>
    internal bool IsSigning { get; set; } = true;

    /// <summary>The longest certificate validity that the fake signer grants, like --cluster-signing-duration.</summary>
    internal TimeSpan Longest { get; set; } = TimeSpan.FromHours(8760);

    /// <summary>Makes the fake API drop expirationSeconds from certificate requests, as Kubernetes 1.20 does.</summary>
    internal void BeKubernetes120() => Api.OnCreate = created => (created["spec"] as JsonObject)?.Remove("expirationSeconds");

    public void Dispose() => _authority.Dispose();

    /// <summary>Adds an existing role binding to the fake API.</summary>
    internal void Bind(string? ns, string name, string role, params (string Kind, string Name)[] subjects)
    {
        var binding = new RoleBinding
        {
            Metadata = new ObjectMeta { Name = name, Namespace = ns },
            RoleRef = new RoleReference { Kind = "ClusterRole", Name = role },
            Subjects = [.. subjects.Select(subject => new RoleSubject { Kind = subject.Kind, Name = subject.Name })],
        };
        Api.Put(ns is null ? ResourceTypes.ClusterRoleBindings : ResourceTypes.RoleBindings, binding);
    }

    private static X509Certificate2 Authority()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=kubernetes", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        return request.CreateSelfSigned(Now.AddYears(-1), Now.AddYears(9));
    }

    private void Sign(string name)
    {
        var request = Api.Get(ResourceTypes.CertificateSigningRequests, null, name);
        if (request.Status is not { Certificate: null, Conditions: [{ Type: "Approved" }] })
            return;
        var asked = request.Spec.ExpirationSeconds is { } seconds ? TimeSpan.FromSeconds(seconds) : Longest;
        var content = CertificateRequest.LoadSigningRequestPem(Encoding.ASCII.GetString(request.Spec.Request), HashAlgorithmName.SHA256);
        using var key = _authority.GetECDsaPrivateKey()!;
        var end = Now + (asked < Longest ? asked : Longest);
        using var signed = content.Create(
            _authority.SubjectName,
            X509SignatureGenerator.CreateForECDsa(key),
            Now.AddMinutes(-5),
            end,
            RandomNumberGenerator.GetBytes(8)
        );
        request.Status = request.Status with { Certificate = Encoding.ASCII.GetBytes(signed.ExportCertificatePem() + "\n") };
        Api.Put(ResourceTypes.CertificateSigningRequests, request);
    }
}
