using System.Text.Json.Serialization;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Pki.Leaves;

/// <summary>Judges a reported certificate by the time of day. Warns long before anything is near its end.</summary>
public static class CertificateStateRule
{
    /// <summary>What renews by itself does so within minutes of its day; a day late is a fault, whatever time is left.</summary>
    private static readonly TimeSpan LongestDelay = TimeSpan.FromDays(1);

    public static CertificateState Of(CertificateStatus certificate, DateTimeOffset now)
    {
        if (now >= certificate.NotAfter)
            return CertificateState.Expired;

        if (now < certificate.NotBefore)
            return CertificateState.NotYetValid;

        return certificate.RenewAt is not { } due || now < due ? CertificateState.Valid
            : now < due + GracePeriod(certificate, due) ? CertificateState.Due
            : CertificateState.Overdue;
    }

    /// <summary>How long after its day a replacement may be missing.</summary>
    private static TimeSpan GracePeriod(CertificateStatus certificate, DateTimeOffset due)
    {
        // An authority is replaced by a person's decision, with a fifth of its life to take it in.
        var left = certificate.NotAfter - due;
        return certificate.RenewedBy is null ? left / 2
            : left / 4 < LongestDelay ? left / 4
            : LongestDelay;
    }
}

/// <summary>What a certificate is worth at a moment. The names are public: scripts use them.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<CertificateState>))]
public enum CertificateState
{
    Valid,

    /// <summary>Its replacement is due; whoever renews it is about to.</summary>
    Due,

    /// <summary>Its replacement should be there and is not: somebody has to look.</summary>
    Overdue,

    Expired,

    /// <summary>Its life has not begun: a clock is wrong.</summary>
    NotYetValid,
}
