using Cpctl.Api.Contract.Resources;

namespace Cpctl.Pki.Signers;

/// <summary>The fields of <c>ControlPlane.spec</c> on which certificates and keys depend.</summary>
public sealed record PkiSettings
{
    /// <param name="spec">A validated spec; its durations and subnets must parse.</param>
    /// <param name="endpoint">The endpoint when the spec names none: the first node's address with port 6443.</param>
    public static PkiSettings From(ControlPlaneSpec spec, string endpoint) =>
        new()
        {
            Endpoint = spec.ControlPlaneEndpoint ?? endpoint,
            ClusterName = spec.ClusterName,
            ExtraNames = [.. spec.CertSANs, .. spec.VirtualAddresses],
            ServiceSubnet = spec.Networking.ServiceSubnet,
            DnsDomain = spec.Networking.DnsDomain,
            KeyAlgorithm = spec.Certificates.KeyAlgorithm,
            AuthorityValidity = GoDuration.Parse(spec.Certificates.AuthorityValidity),
            LeafValidity = GoDuration.Parse(spec.Certificates.LeafValidity),
            RenewBefore = spec.Certificates.RenewBefore is { } before ? GoDuration.Parse(before) : null,
            EncryptionProvider = spec.Encryption.Provider,
            EncryptedResources = spec.Encryption.Resources,
            Kms = spec.Encryption.Kms,
        };

    /// <summary>controlPlaneEndpoint, host:port: what kubelets, workers and people connect to.</summary>
    public required string Endpoint { get; init; }

    /// <summary>spec.clusterName: the cluster's name in kubeconfigs.</summary>
    public string ClusterName { get; init; } = "kubernetes";

    /// <summary>certSANs and virtualIP: further names and addresses of the API server.</summary>
    public IReadOnlyList<string> ExtraNames { get; init; } = [];

    /// <summary>networking.serviceSubnet; its first address belongs to the Service default/kubernetes.</summary>
    public string ServiceSubnet { get; init; } = new NetworkingSpec().ServiceSubnet;

    /// <summary>networking.dnsDomain: the cluster's DNS domain.</summary>
    public string DnsDomain { get; init; } = new NetworkingSpec().DnsDomain;

    /// <summary>certificates.keyAlgorithm: the algorithm of new private keys.</summary>
    public KeyAlgorithm KeyAlgorithm { get; init; } = KeyAlgorithm.EcdsaP256;

    /// <summary>certificates.authorityValidity: the lifetime of new CAs.</summary>
    public TimeSpan AuthorityValidity { get; init; } = TimeSpan.FromHours(87600);

    /// <summary>certificates.leafValidity: the lifetime of new leaf certificates.</summary>
    public TimeSpan LeafValidity { get; init; } = TimeSpan.FromHours(8760);

    /// <summary>certificates.renewBefore: how long before expiry a leaf is renewed; at 80 % of its life at the latest.</summary>
    public TimeSpan? RenewBefore { get; init; }

    /// <summary>encryption.provider: the provider of new encryption keys.</summary>
    public EncryptionProvider EncryptionProvider { get; init; } = EncryptionProvider.Secretbox;

    /// <summary>encryption.resources: what new encryption keys encrypt besides Secrets.</summary>
    public IReadOnlyList<string> EncryptedResources { get; init; } = [];

    /// <summary>encryption.kms: the KMS to use after the next rotation; null for a local key of <see cref="EncryptionProvider"/>.</summary>
    public KmsSpec? Kms { get; init; }
}
