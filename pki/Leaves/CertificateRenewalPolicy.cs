using System.Security.Cryptography.X509Certificates;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Leaves;

/// <summary>
/// Decides when a valid certificate is renewed: at 80 % of its lifetime, or earlier if renewBefore or the components' reload time requires
/// that. It is never renewed in the first half of its lifetime.
/// </summary>
internal static class CertificateRenewalPolicy
{
    private const double LifeShare = 0.8;

    /// <summary>
    /// The minimum share of the lifetime before renewal. Without it, a renewBefore as long as the lifetime would renew endlessly.
    /// </summary>
    private const double LeastShare = 0.5;

    /// <summary>
    /// The time for components to load a new certificate. client-go reloads certificate files every five minutes
    /// (CertCallbackRefreshDuration), servers every minute (FileRefreshDuration), and the agent checks every minute.
    /// </summary>
    internal static readonly TimeSpan PickUp = TimeSpan.FromMinutes(6);

    public static DateTimeOffset DueAt(X509Certificate2 certificate, TimeSpan? renewBefore)
    {
        var (from, to) = Validity(certificate);

        // Count the lifetime from the signing, not from the backdated NotBefore, or a short-lived certificate would be due at once.
        var signed = from + CaKeyPair.ClockSkew < to ? from + CaKeyPair.ClockSkew : from;
        var life = to - signed;
        var byShare = signed + (life * LifeShare);
        var byMargin = to - (renewBefore > PickUp ? renewBefore.Value : PickUp);
        var earliest = signed + (life * LeastShare);
        return byMargin >= byShare ? byShare
            : byMargin >= earliest ? byMargin
            : earliest;
    }

    internal static (DateTimeOffset From, DateTimeOffset To) Validity(X509Certificate2 certificate) =>
        (new DateTimeOffset(certificate.NotBefore), new DateTimeOffset(certificate.NotAfter));
}
