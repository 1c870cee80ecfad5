using System.Text.Json.Serialization;

namespace Cpctl.Api.Contract.Resources;

/// <summary>The key algorithm, lifetimes and rotation intervals of the certificates that cpctl issues.</summary>
public sealed record CertificatesSpec
{
    public KeyAlgorithm KeyAlgorithm { get; set; } = KeyAlgorithm.EcdsaP256;

    /// <summary>The lifetime of CA certificates, as a Go duration.</summary>
    public string AuthorityValidity { get; set; } = "87600h";

    /// <summary>The lifetime of leaf certificates, as a Go duration.</summary>
    public string LeafValidity { get; set; } = "8760h";

    /// <summary>How long before its expiry a certificate is renewed, as a Go duration; null renews it at 80 % of its lifetime.</summary>
    public string? RenewBefore { get; set; }

    /// <summary>How long service account tokens stay accepted after their signing key was rotated, as a Go duration.</summary>
    public string TokenRetirement { get; set; } = "25h";

    /// <summary>The intervals of automatic key rotation; null when keys are rotated only on request.</summary>
    public RotationIntervals? RotateEvery { get; set; }
}

/// <summary>A request to renew a node's certificates before they are due.</summary>
public sealed record CertificateRenewalRequest
{
    /// <summary>Identifies the renewal request; the agent acts on each id once.</summary>
    public string Id { get; set; } = "";

    /// <summary>The certificates' names as in the status; empty means all that the agent renews.</summary>
    public IReadOnlyList<string> Names { get; set; } = [];
}

/// <summary>The intervals of automatic key rotation, as Go durations. A key with a null interval is rotated only on request.</summary>
public sealed record RotationIntervals
{
    public string? Cluster { get; set; }

    public string? Etcd { get; set; }

    public string? FrontProxy { get; set; }

    public string? ServiceAccount { get; set; }

    public string? Encryption { get; set; }
}

/// <summary>Algorithm of every key that cpctl creates.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<KeyAlgorithm>))]
public enum KeyAlgorithm
{
    [JsonStringEnumMemberName("ECDSA-P256")]
    EcdsaP256,

    [JsonStringEnumMemberName("ECDSA-P384")]
    EcdsaP384,

    [JsonStringEnumMemberName("RSA-2048")]
    Rsa2048,

    [JsonStringEnumMemberName("RSA-4096")]
    Rsa4096,
}
