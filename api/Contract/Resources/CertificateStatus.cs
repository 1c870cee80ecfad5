namespace Cpctl.Api.Contract.Resources;

/// <summary>One certificate on a node, as the node's agent last saw it. To tell whether it has expired, check its dates.</summary>
public sealed record CertificateStatus
{
    /// <summary>
    /// The certificate's name: its path under /etc/kubernetes/pki without suffix (apiserver, etcd/peer), or kubelet, kubelet-client, admin.
    /// </summary>
    public string Name { get; set; } = "";

    /// <summary>The file that holds the certificate: a PEM file with one or several certificates, or a kubeconfig.</summary>
    public string? Path { get; set; }

    public string? Subject { get; set; }

    /// <summary>Subject alternative names: host names and addresses, mixed.</summary>
    public IReadOnlyList<string> Names { get; set; } = [];

    public string? Issuer { get; set; }

    public DateTimeOffset? NotBefore { get; set; }

    public DateTimeOffset NotAfter { get; set; }

    /// <summary>When the certificate is due for renewal.</summary>
    public DateTimeOffset? RenewAt { get; set; }

    /// <summary>Who renews the certificate, one of <see cref="CertificateRenewers"/>; null if it needs manual renewal.</summary>
    public string? RenewedBy { get; set; }

    /// <summary>For a serving certificate, whether the server already presents it to clients; null if unknown.</summary>
    public bool? Served { get; set; }

    /// <summary>SHA-256 of the certificate, 64 hexadecimal digits.</summary>
    public string? Fingerprint { get; set; }

    /// <summary>SHA-256 of the signing CA's certificate. The issuer name is not enough, because it is the same across rotations.</summary>
    public string? SignedBy { get; set; }
}

/// <summary>The components that renew certificates, as the status and <c>cpctl certs list</c> name them.</summary>
public static class CertificateRenewers
{
    /// <summary>The node's agent renews the certificate, signing it with the CA keys on its disk.</summary>
    public const string Agent = "agent";

    /// <summary>The operator that holds the leader-election Lease renews the certificate when a worker's agent asks.</summary>
    public const string Operator = "operator";
}
