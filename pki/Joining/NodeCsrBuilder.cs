using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;
using Cpctl.Pki.Leaves;
using Cpctl.Pki.Sealing;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Joining;

/// <summary>Builds the certificate requests of nodes.</summary>
internal static class NodeCsrBuilder
{
    /// <summary>
    /// Builds a joining node's PEM certificate request, with <c>CN=cpctl:agent:&lt;node&gt;</c> and its role's group as organization. The
    /// alternative names carry the node's name and address. A control-plane node adds its sealing key, the public key to which the
    /// cluster's CA keys will be encrypted.
    /// </summary>
    public static string Create(string node, string ip, NodeRole role, PrivateKey key, SealingPublicKey? sealing)
    {
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName(node);
        names.AddIpAddress(IPAddress.Parse(ip));
        if (sealing is not null)
            names.AddUri(new Uri(sealing.Urn));

        var group = role == NodeRole.ControlPlane ? LeafCatalog.AgentsGroup : LeafCatalog.WorkersGroup;
        return Sign(key, DistinguishedName.Of($"cpctl:agent:{node}", group), names.Build());
    }

    /// <summary>Builds a PEM certificate request with the subject and alternative names that the leaf certificate's spec lists.</summary>
    public static string ForLeaf(LeafSpec leaf, PrivateKey key) =>
        Sign(
            key,
            DistinguishedName.Of(leaf.CommonName, leaf.Organization),
            leaf.Names.Count == 0 ? null : SubjectAltNameNormalizer.ToExtension(leaf.Names)
        );

    /// <summary>Wraps a PEM request in a CertificateSigningRequest for the operator.</summary>
    /// <param name="prefix">Starts the object's name, such as <c>cpctl-join</c>; the node name and five random characters follow.</param>
    public static CertificateSigningRequest ToObject(string prefix, string node, string signer, LeafKeyUsage use, string pem) =>
        new()
        {
            Metadata = new ObjectMeta { Name = $"{prefix}-{node}-{RandomNumberGenerator.GetHexString(5, lowercase: true)}" },
            Spec = new CertificateSigningRequestSpec
            {
                Request = Encoding.ASCII.GetBytes(pem),
                SignerName = signer,
                Usages = Usages(use),
            },
        };

    internal static IReadOnlyList<string> Usages(LeafKeyUsage use) =>
        use == LeafKeyUsage.Server ? ["digital signature", "server auth"] : ["digital signature", "client auth"];

    private static string Sign(PrivateKey key, X500DistinguishedName subject, X509Extension? names)
    {
        var request = key.Request(subject);
        if (names is not null)
            request.CertificateExtensions.Add(names);

        return request.CreateSigningRequestPem() + "\n";
    }
}
