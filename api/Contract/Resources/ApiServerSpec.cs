using System.Text.Json.Nodes;

namespace Cpctl.Api.Contract.Resources;

/// <summary>Settings of kube-apiserver.</summary>
public sealed record ApiServerSpec : ComponentSpec
{
    public IReadOnlyDictionary<string, bool> FeatureGates { get; set; } = new Dictionary<string, bool>(StringComparer.Ordinal);

    public IReadOnlyList<string> EnableAdmissionPlugins { get; set; } = [];

    public IReadOnlyList<string> DisableAdmissionPlugins { get; set; } = [];

    /// <summary>How long events are stored, as a Go duration.</summary>
    public string EventTTL { get; set; } = "1h";

    /// <summary>How long a stopping API server keeps serving after it reports that it is not ready, as a Go duration.</summary>
    public string ShutdownDelayDuration { get; set; } = "5s";

    /// <summary>The maximum number of concurrent read requests.</summary>
    public int MaxRequestsInflight { get; set; } = 400;

    /// <summary>The maximum number of concurrent write requests.</summary>
    public int MaxMutatingRequestsInflight { get; set; } = 200;

    /// <summary>The fraction of requests after which an HTTP/2 client gets a GOAWAY and reconnects, 0 to 0.02.</summary>
    public decimal GoawayChance { get; set; }

    /// <summary>Whether a kubelet must present a certificate of the cluster's CA; null means true.</summary>
    public bool? VerifyKubelets { get; set; }

    /// <summary>Service account token issuers. The first issues new tokens, and all are accepted. Empty means the default.</summary>
    public IReadOnlyList<string> ServiceAccountIssuers { get; set; } = [];

    /// <summary>The socket of an external token signer on every control-plane node; null signs with cpctl's key.</summary>
    public string? ServiceAccountSigningEndpoint { get; set; }

    /// <summary>Extra PEM public keys whose service account tokens are accepted while no external signer is set; null for none.</summary>
    public string? ServiceAccountPublicKeys { get; set; }

    /// <summary>Settings of OpenID Connect authentication; null disables it.</summary>
    public OidcSpec? Oidc { get; set; }

    /// <summary>
    /// An apiserver.config.k8s.io AuthenticationConfiguration without the field <c>anonymous</c>; if null, only <see cref="Oidc"/> applies.
    /// </summary>
    public JsonObject? AuthenticationConfiguration { get; set; }

    /// <summary>An apiserver.config.k8s.io AuthorizationConfiguration; null means Node and RBAC.</summary>
    public JsonObject? AuthorizationConfiguration { get; set; }

    /// <summary>A complete apiserver.config.k8s.io AdmissionConfiguration; null means defaults.</summary>
    public JsonObject? AdmissionConfiguration { get; set; }

    /// <summary>A complete audit.k8s.io Policy; null selects cpctl's default policy.</summary>
    public JsonObject? AuditPolicy { get; set; }
}

/// <summary>Settings for authenticating users with an OpenID Connect provider.</summary>
public sealed record OidcSpec
{
    /// <summary>The provider's URL, which must use https.</summary>
    public string IssuerURL { get; set; } = "";

    public string ClientID { get; set; } = "";

    public string UsernameClaim { get; set; } = "sub";

    /// <summary>The prefix of user names. "-" means none; null means the issuer and "#", or none when the claim is "email".</summary>
    public string? UsernamePrefix { get; set; }

    /// <summary>The claim that lists a user's groups; null for no groups.</summary>
    public string? GroupsClaim { get; set; }

    public string? GroupsPrefix { get; set; }

    /// <summary>Maps each required claim to the value that it must have.</summary>
    public IReadOnlyDictionary<string, string> RequiredClaims { get; set; } = new Dictionary<string, string>(StringComparer.Ordinal);

    /// <summary>The provider's CA certificates as PEM; null uses the trust store of the API server's image.</summary>
    public string? CertificateAuthority { get; set; }
}
