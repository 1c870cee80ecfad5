using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>Validates the components' configuration files: each field must exist in the spec's release and have the right type.</summary>
internal static class ComponentFieldRules
{
    private static readonly FieldPath Spec = FieldPath.Root.Field("spec");

    private static readonly (FieldPath Field, string Type, Func<ControlPlaneSpec, JsonObject?> Configuration)[] Documents =
    [
        (Spec.Field("kubelet"), "KubeletConfiguration", spec => spec.Kubelet?.Configuration),
        (Spec.Field("scheduler").Field("configuration"), "KubeSchedulerConfiguration", spec => spec.Scheduler.Configuration),
        (Spec.Field("kubeProxy").Field("config"), "KubeProxyConfiguration", spec => spec.KubeProxy.Config),
        (Spec.Field("apiServer").Field("auditPolicy"), "Policy", spec => spec.ApiServer.AuditPolicy),
        (Spec.Field("apiServer").Field("admissionConfiguration"), "AdmissionConfiguration", spec => spec.ApiServer.AdmissionConfiguration),
        (Spec.Field("apiServer").Field("authenticationConfiguration"), "AuthenticationConfiguration", spec =>
            spec.ApiServer.AuthenticationConfiguration
        ),
        (Spec.Field("apiServer").Field("authorizationConfiguration"), "AuthorizationConfiguration", spec =>
            spec.ApiServer.AuthorizationConfiguration
        ),
    ];

    /// <summary>Returns the fields that the component would reject or ignore.</summary>
    public static IEnumerable<ConfigProblem> Check(ControlPlaneSpec spec) =>
        Find(spec, finding => finding.State == FieldSupportInRelease.Wrong);

    /// <summary>Returns notes on fields that need a later Kubernetes release, or can't be checked as spec.version is too new.</summary>
    public static IEnumerable<ConfigProblem> Notes(ControlPlaneSpec spec) =>
        Find(spec, finding => finding.State != FieldSupportInRelease.Wrong);

    private static IEnumerable<ConfigProblem> Find(ControlPlaneSpec spec, Func<ComponentFieldFinding, bool> predicate)
    {
        // If the version is invalid (another rule reports that), assume the newest release, so that misspelt fields are still found.
        var minor = ReleaseVersion.TryParse(spec.Version)?.Minor ?? SupportedReleases.NewestKubernetesMinor;
        return from document in Documents
            let configuration = document.Configuration(spec)
            where configuration is not null
            from finding in ComponentConfigFieldValidator.Of(configuration, document.Type, document.Field, minor)
            where predicate(finding)
            select new ConfigProblem(finding.Path.ToString(), finding.What, finding.Why, finding.Remedy)
            {
                IsAboutName = finding.AboutName,
            };
    }
}
