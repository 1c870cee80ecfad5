using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Versions;

namespace Cpctl.StaticPods.Rendering.Components;

/// <summary>
/// Renders the AuthenticationConfiguration for OIDC and anonymous users. Anonymous requests may reach only the health endpoints, which
/// kubelet probes and load balancers call without credentials. Older Kubernetes releases, without this file, accept the anonymous user on
/// every path and rely on RBAC, which grants it only health and version.
/// </summary>
internal static class AuthenticationConfigRenderer
{
    public const string FileName = "authentication.yaml";

    private static readonly string[] HealthPaths = ["/livez", "/readyz", "/healthz"];

    /// <summary>
    /// Whether the API server gets an authentication file. It gets none in a Kubernetes release without --authentication-config, or if the
    /// user's extra flags include that flag or an --oidc-* flag, because kube-apiserver rejects the combination.
    /// </summary>
    public static bool IsUsed(ControlPlaneSpec spec) =>
        KubernetesVersionTable.Takes(
            ComponentNames.ApiServer,
            SettingKind.Flag,
            "authentication-config",
            ReleaseVersion.Parse(spec.Version)
        )
        && !spec.ApiServer.ExtraArgs.Keys.Any(flag =>
            flag is "authentication-config" || flag.StartsWith("oidc-", StringComparison.Ordinal)
        );

    public static string Render(ControlPlaneSpec spec)
    {
        var version = ReleaseVersion.Parse(spec.Version);
        var configuration = new JsonObject
        {
            ["apiVersion"] = KubernetesVersionTable.ApiVersionOf(ComponentNames.ApiServer, "AuthenticationConfiguration", version),
            ["kind"] = "AuthenticationConfiguration",
            ["anonymous"] = new JsonObject
            {
                ["enabled"] = true,
                ["conditions"] = new JsonArray([.. HealthPaths.Select(path => new JsonObject { ["path"] = path })]),
            },
        };
        if (spec.ApiServer.Oidc is { } oidc)
            configuration["jwt"] = new JsonArray(Jwt(oidc));
        else if (spec.ApiServer.AuthenticationConfiguration is { } given)
            configuration["jwt"] = JsonTree.Canonical(given)["jwt"]?.DeepClone();

        return Yaml.Write(ComponentConfigVersionFilter.ForRelease(configuration, version));
    }

    private static JsonObject Jwt(OidcSpec oidc)
    {
        var issuer = new JsonObject { ["url"] = oidc.IssuerURL, ["audiences"] = JsonTree.Strings([oidc.ClientID]) };
        if (oidc.CertificateAuthority is { } authority)
            issuer["certificateAuthority"] = authority;

        var mappings = new JsonObject { ["username"] = Mapping(oidc.UsernameClaim, UsernamePrefix(oidc)) };
        if (oidc.GroupsClaim is { } groups)
            mappings["groups"] = Mapping(groups, oidc.GroupsPrefix ?? "");

        var jwt = new JsonObject { ["issuer"] = issuer, ["claimMappings"] = mappings };
        if (oidc.RequiredClaims.Count > 0)
        {
            jwt["claimValidationRules"] = new JsonArray([
                .. oidc
                    .RequiredClaims.OrderBy(claim => claim.Key, StringComparer.Ordinal)
                    .Select(claim => new JsonObject { ["claim"] = claim.Key, ["requiredValue"] = claim.Value }),
            ]);
        }

        return jwt;
    }

    /// <summary>Reproduces the default prefix of the oidc-username-prefix flag; the configuration file has no such default.</summary>
    private static string UsernamePrefix(OidcSpec oidc) =>
        oidc.UsernamePrefix switch
        {
            "-" => "",
            { } prefix => prefix,
            null => oidc.UsernameClaim == "email" ? "" : oidc.IssuerURL + "#",
        };

    private static JsonObject Mapping(string claim, string prefix) => new() { ["claim"] = claim, ["prefix"] = prefix };
}
