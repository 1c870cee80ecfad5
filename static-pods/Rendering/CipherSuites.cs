namespace Cpctl.StaticPods.Rendering;

/// <summary>
/// The TLS 1.2 cipher suites that servers accept (TLS 1.3 has separate ones): only those with forward secrecy and authenticated encryption,
/// per CIS Kubernetes Benchmark 1.10, items 1.2.29 and 4.2.12. Every supported release knows these names. HTTP/2 requires the second suite
/// in the list (RFC 9113, section 9.2.2).
/// </summary>
internal static class CipherSuites
{
    public static IReadOnlyList<string> Names { get; } =
    [
        "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
        "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
        "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
        "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
    ];
}
