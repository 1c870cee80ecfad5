using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>The issuers of service account tokens, and the rules for changing them while pods hold tokens.</summary>
public static class ServiceAccountIssuerRules
{
    private const string Field = "spec.apiServer.serviceAccountIssuers";

    /// <summary>Returns the issuer of new tokens, followed by the other issuers whose tokens are accepted.</summary>
    public static IReadOnlyList<string> All(ControlPlaneSpec spec) => All(spec, Default(spec));

    /// <summary>Returns the default issuer, which is the same as kubeadm's.</summary>
    private static string Default(ControlPlaneSpec spec) => $"https://kubernetes.default.svc.{spec.Networking.DnsDomain}";

    /// <summary>Rejects several issuers before Kubernetes 1.22, where --service-account-issuer can be given only once.</summary>
    internal static IEnumerable<ConfigProblem> Check(ControlPlaneSpec spec)
    {
        if (spec.ApiServer.ServiceAccountIssuers.Count > 1 && ReleaseVersion.TryParse(spec.Version) is { Major: 1, Minor: < 22 })
        {
            yield return new ConfigProblem(
                Field,
                "names more than one issuer",
                $"{spec.Version} supports one; from v1.22.0 on there can be several",
                "Keep one, or upgrade first."
            );
        }
    }

    internal static IEnumerable<ConfigProblem> CheckChange(ControlPlaneSpec from, ControlPlaneSpec to)
    {
        // Use the old spec's default issuer for both specs. It depends on the DNS domain, and another rule rejects changing that domain.
        var byDefault = Default(from);
        var signs = All(from, byDefault)[0];
        if (!All(to, byDefault).Contains(signs, StringComparer.Ordinal))
        {
            yield return new ConfigProblem(
                Field,
                $"no longer contains {signs}",
                "the API server would reject the tokens of all running pods",
                $"Add {signs} behind the new issuer, and remove it when its tokens have expired."
            );
        }
    }

    private static IReadOnlyList<string> All(ControlPlaneSpec spec, string byDefault) =>
        spec.ApiServer.ServiceAccountIssuers is { Count: > 0 } issuers ? issuers : [byDefault];
}
