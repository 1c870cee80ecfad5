using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Leaves;

/// <summary>Issues the leaf certificates that are missing, wrong or due for renewal. Safe to repeat at any time.</summary>
internal sealed class LeafIssuer(SignerSet signers, PkiSettings settings, TimeProvider time)
{
    /// <summary>Checks every leaf certificate against its spec, and reissues those that need it.</summary>
    /// <param name="leaves">The expected leaves.</param>
    /// <param name="requested">Selects by name the leaves to reissue even if they are valid; null for none.</param>
    /// <returns>One outcome for each, in order; <see cref="LeafCheckResult.Changed"/> tells which were issued and why.</returns>
    /// <exception cref="IOException">
    /// A file could not be written. Earlier leaves are in place, and this leaf's old files are untouched.
    /// </exception>
    public IReadOnlyList<LeafCheckResult> EnsureAll(IEnumerable<LeafSpec> leaves, Func<string, bool>? requested = null) =>
        [.. leaves.Select(leaf => Ensure(leaf, requested?.Invoke(leaf.Name) == true))];

    /// <summary>Checks the leaf certificates like <see cref="EnsureAll"/>, but issues and writes nothing.</summary>
    public IReadOnlyList<LeafCheckResult> Inspect(IEnumerable<LeafSpec> leaves) => [.. leaves.Select(leaf => Inspect(leaf, Store(leaf)))];

    private LeafCheckResult Ensure(LeafSpec spec, bool isRequested)
    {
        var store = Store(spec);
        var outcome = Inspect(spec, store);
        if (isRequested && !outcome.Changed)
            outcome = outcome with { Found = LeafDefect.Requested };

        if (!outcome.Changed)
            return outcome;

        var authority = signers[spec.Issuer].Active;
        var key = PrivateKey.Create(settings.KeyAlgorithm);
        using var certificate = LeafSigner.Sign(spec, key.PublicKey, authority, settings.LeafValidity, time.GetUtcNow());
        store.Write(LeafSigner.Chain(certificate, authority, spec.IncludeAuthority), key);
        return outcome with { Certificate = CertificateSummary.Of(certificate, settings.RenewBefore), SignedBy = authority.Fingerprint };
    }

    private LeafCheckResult Inspect(LeafSpec spec, ILeafStore store)
    {
        var stored = store.Read();
        var authority = signers[spec.Issuer].Active;
        var followers = LeafSigner.Followers(authority, spec.IncludeAuthority);
        var defect = LeafInspector.Inspect(
            spec,
            stored,
            authority.Certificate,
            followers,
            settings.KeyAlgorithm,
            settings.RenewBefore,
            time.GetUtcNow()
        );
        if (LeafInspector.Certificate(stored) is not { } found)
            return new LeafCheckResult(spec.Name, store.Path, defect, Certificate: null);

        var signer = signers[spec.Issuer].Trusted.FirstOrDefault(other => LeafInspector.IsSignedBy(found, other.Certificate));
        return new LeafCheckResult(spec.Name, store.Path, defect, CertificateSummary.Of(found, settings.RenewBefore))
        {
            SignedBy = signer?.Fingerprint,
        };
    }

    private ILeafStore Store(LeafSpec spec) =>
        spec.Kubeconfig is { } path
            ? new KubeconfigKeyPair(path, spec.CommonName, settings, signers.Cluster.Bundle)
            : new KeyPairFiles(spec.Directory!, spec.FileName);
}

/// <summary>The result of inspecting a leaf, and whether it was reissued.</summary>
/// <param name="Name"><see cref="LeafSpec.Name"/>.</param>
/// <param name="Path">The certificate's file, or the kubeconfig that holds it.</param>
/// <param name="Found">The defect that was found; None when the certificate was left unchanged.</param>
/// <param name="Certificate">The certificate that is there now; null when there is none.</param>
public sealed record LeafCheckResult(string Name, string Path, LeafDefect Found, CertificateSummary? Certificate)
{
    /// <summary>When <see cref="Certificate"/> expires.</summary>
    public DateTimeOffset? NotAfter => Certificate?.NotAfter;

    /// <summary>
    /// Fingerprint of the CA that signed <see cref="Certificate"/>; null when the CA is unknown or not trusted by the node.
    /// </summary>
    public string? SignedBy { get; init; }

    public bool Changed => Found != LeafDefect.None;
}

/// <summary>The reason why a leaf certificate must be reissued.</summary>
public enum LeafDefect
{
    None,
    Missing,

    /// <summary>The file is empty, truncated, or not a PEM certificate or key.</summary>
    Unreadable,

    /// <summary>The key file's mode gives other users access, so the key counts as compromised.</summary>
    KeyExposed,

    /// <summary>The private key does not match the certificate.</summary>
    Mismatched,

    /// <summary>The certificate was not signed by the currently active CA.</summary>
    WrongIssuer,
    WrongSubject,
    WrongNames,
    WrongUse,
    WrongKeyAlgorithm,

    /// <summary>The certificate file lacks a CA that its chain should include.</summary>
    IncompleteChain,
    NotYetValid,
    Expired,

    /// <summary>The certificate is past 80 % of its lifetime, or expires within renewBefore.</summary>
    DueForRenewal,

    /// <summary>The certificate is valid, but a user requested its renewal.</summary>
    Requested,
}
