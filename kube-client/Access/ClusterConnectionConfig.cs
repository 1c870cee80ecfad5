using Cpctl.Api.Contract;

namespace Cpctl.KubeClient.Access;

/// <summary>
/// An API server's addresses, the CAs that verify it, and the client's credentials. If they came from files, a client reloads them when a
/// file changes, so that renewed certificates are used without a restart.
/// </summary>
public sealed record ClusterConnectionConfig
{
    /// <summary>The API servers' base URLs, preferred first. The client tries the next if it can't connect to one.</summary>
    public required IReadOnlyList<Uri> Endpoints { get; init; }

    /// <summary>The name of the kubeconfig's context; null if these connection settings are not from a kubeconfig.</summary>
    public string? Context { get; init; }

    /// <summary>The only CAs that the client trusts, as PEM; null trusts the system's CAs.</summary>
    public string? AuthorityPem { get; init; }

    /// <summary>PEM of the client certificate, followed by its intermediates.</summary>
    public string? ClientCertificatePem { get; init; }

    public string? ClientKeyPem { get; init; }

    public string? BearerToken { get; init; }

    /// <summary>Host name to expect in the server's certificate instead of the endpoint's.</summary>
    public string? TlsServerName { get; init; }

    /// <summary>The proxy URL for every request, with its credentials. If null, the client's options choose the proxy.</summary>
    public Uri? Proxy { get; init; }

    /// <summary>Whether the server's certificate goes unverified; set only by a kubeconfig that asks for it.</summary>
    internal bool SkipTlsVerification { get; init; }

    internal bool DisableCompression { get; init; }

    /// <summary>
    /// "user:password" for basic authentication, which proxies in front of API servers use. It takes precedence over the bearer token.
    /// </summary>
    internal string? BasicLogin { get; init; }

    internal ICredentialSource? CredentialSource { get; init; }

    /// <summary>The user to impersonate; null for none.</summary>
    internal ImpersonationConfig? ActsAs { get; init; }

    /// <summary>The files that the CAs and credentials came from; the client reloads them when one changes.</summary>
    internal IReadOnlyList<string> SourceFiles { get; init; } = [];

    /// <summary>Reads the CAs and credentials from their files again and returns the new settings; null if there are no files.</summary>
    internal Func<ClusterConnectionConfig>? Reload { get; init; }

    /// <summary>A kubeconfig's current context, or the named one, with the identity that kubectl would use.</summary>
    /// <exception cref="CpctlException">BadInput: the file is missing or not a usable kubeconfig.</exception>
    public static ClusterConnectionConfig FromKubeconfig(string path, string? context = null) => KubeconfigReader.Read([path], context);

    /// <summary>Like the single-file version, but merges several files as kubectl does for KUBECONFIG. Some may be missing.</summary>
    /// <exception cref="CpctlException">BadInput: no file exists, one can't be read, or the merged kubeconfig is unusable.</exception>
    public static ClusterConnectionConfig FromKubeconfigs(IReadOnlyList<string> paths, string? context = null) =>
        KubeconfigReader.Read(paths, context);

    /// <summary>
    /// Returns a copy with the same credentials and CAs but other API server addresses. The addresses survive a reload of the credentials.
    /// </summary>
    public ClusterConnectionConfig WithEndpoints(IReadOnlyList<Uri> endpoints) =>
        this with
        {
            Endpoints = endpoints,
            Reload = Reload is { } reload ? () => reload().WithEndpoints(endpoints) : null,
        };

    /// <summary>Returns only the API server addresses, so that no credential leaks into logs.</summary>
    public override string ToString() => string.Join(", ", Endpoints);
}
