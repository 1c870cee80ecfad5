using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>
/// Validates the API server's authentication and authorization configuration: the release must support the files, and they must not lock
/// out the control plane.
/// </summary>
internal static class AuthnAuthzConfigRules
{
    /// <summary>
    /// The first Kubernetes minor version that supports every field that cpctl writes to the authentication and authorization configuration
    /// files.
    /// </summary>
    private const int Since = 32;

    private const string Authentication = "spec.apiServer.authenticationConfiguration";
    private const string Authorization = "spec.apiServer.authorizationConfiguration";

    private static readonly (string Type, string Why)[] Required =
    [
        ("Node", "kubelets get their permissions from it"),
        ("RBAC", "the control plane and its administrators get their permissions from it"),
    ];

    public static IEnumerable<ConfigProblem> Check(ControlPlaneSpec spec)
    {
        var problems = new List<ConfigProblem>();
        if (spec.ApiServer.AuthenticationConfiguration is { } authentication)
        {
            problems.AddRange(
                CheckRelease(Authentication, spec, "Use spec.apiServer.oidc, which takes one provider, or upgrade Kubernetes first.")
            );
            problems.AddRange(
                CheckFlags(Authentication, spec, flag =>
                    flag == "authentication-config" || flag.StartsWith("oidc-", StringComparison.Ordinal)
                )
            );
            problems.AddRange(CheckAuthentication(authentication, spec.ApiServer.Oidc));
        }

        if (spec.ApiServer.AuthorizationConfiguration is { } authorization)
        {
            problems.AddRange(CheckRelease(Authorization, spec, "Remove it, or upgrade Kubernetes first."));
            problems.AddRange(CheckFlags(Authorization, spec, flag => flag.StartsWith("authorization-", StringComparison.Ordinal)));
            problems.AddRange(CheckAuthorization(authorization));
        }

        return problems;
    }

    private static IEnumerable<ConfigProblem> CheckAuthentication(JsonObject configuration, OidcSpec? oidc)
    {
        if (oidc is not null)
        {
            yield return new(
                Authentication,
                "can't be set beside spec.apiServer.oidc",
                "the API server takes all providers from one file",
                "Describe the provider in jwt, and remove spec.apiServer.oidc."
            );
        }

        if (configuration["anonymous"] is not null)
        {
            yield return new(
                $"{Authentication}.anonymous",
                "is set by cpctl",
                "probes and load balancers ask without an identity whether the API server is healthy, and may see nothing else",
                "Remove it."
            );
        }

        if (configuration["jwt"] is not JsonArray { Count: > 0 })
        {
            yield return new(
                Authentication,
                "has no jwt",
                "it would have no effect",
                "Add jwt with an issuer and claimMappings for each provider, or remove authenticationConfiguration."
            );
        }
    }

    private static IEnumerable<ConfigProblem> CheckAuthorization(JsonObject configuration)
    {
        var authorizers = configuration["authorizers"] as JsonArray ?? [];
        var types = authorizers.Select(authorizer => (authorizer as JsonObject)?["type"]?.ToString()).ToArray();
        return Required
            .Where(required => !types.Contains(required.Type, StringComparer.Ordinal))
            .Select(required => new ConfigProblem(
                $"{Authorization}.authorizers",
                $"has no authorizer of type {required.Type}",
                required.Why,
                $"Add {{type: {required.Type}, name: {required.Type.ToLowerInvariant()}}}."
            ));
    }

    private static IEnumerable<ConfigProblem> CheckRelease(string field, ControlPlaneSpec spec, string remedy)
    {
        if (ReleaseVersion.TryParse(spec.Version) is { Minor: < Since } version)
            yield return new(field, $"does not work with v{version}", $"kube-apiserver reads such a file from v1.{Since} on", remedy);
    }

    private static IEnumerable<ConfigProblem> CheckFlags(string field, ControlPlaneSpec spec, Func<string, bool> isRefusedBeside) =>
        spec
            .ApiServer.ExtraArgs.Keys.Where(flag => isRefusedBeside(FlagName.Normalised(flag)))
            .Select(flag => new ConfigProblem(
                field,
                $"can't be set beside extraArgs.{flag}",
                "the API server does not start with both",
                "Remove one."
            ));
}
