namespace Cpctl.Api.Contract.Resources;

/// <summary>certificates.k8s.io/v1 CertificateSigningRequest.</summary>
public sealed record CertificateSigningRequest : IKubeObject
{
    public string? ApiVersion { get; set; } = "certificates.k8s.io/v1";

    public string? Kind { get; set; } = "CertificateSigningRequest";

    public ObjectMeta Metadata { get; set; } = new();

    public CertificateSigningRequestSpec Spec { get; set; } = new();

    public CertificateSigningRequestStatus? Status { get; set; }
}

/// <summary>The request and its requester. The API server sets username, groups, uid and extra.</summary>
public sealed record CertificateSigningRequestSpec
{
    /// <summary>PEM of the PKCS#10 request.</summary>
    public byte[] Request { get; set; } = [];

    public string SignerName { get; set; } = "";

    public IReadOnlyList<string> Usages { get; set; } = [];

    public int? ExpirationSeconds { get; set; }

    public string? Username { get; set; }

    public string? Uid { get; set; }

    public IReadOnlyList<string>? Groups { get; set; }

    public IReadOnlyDictionary<string, IReadOnlyList<string>>? Extra { get; set; }
}

/// <summary>The status of a CertificateSigningRequest: whether it was approved, and the issued certificate.</summary>
public sealed record CertificateSigningRequestStatus
{
    /// <summary>PEM of the issued chain.</summary>
    public byte[]? Certificate { get; set; }

    public IReadOnlyList<CertificateSigningRequestCondition>? Conditions { get; set; }
}

/// <summary>A condition of a CertificateSigningRequest: Approved, Denied or Failed.</summary>
public sealed record CertificateSigningRequestCondition
{
    public string Type { get; set; } = "";

    public string Status { get; set; } = ConditionStatus.True;

    public string? Reason { get; set; }

    public string? Message { get; set; }

    public DateTimeOffset? LastUpdateTime { get; set; }
}
