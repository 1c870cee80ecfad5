using Cpctl.DevCluster.Installation;

namespace Cpctl.EndToEnd.Tests.Faults;

/// <summary>Edits of the ControlPlane for the soak test: valid ones, and ones that nodes must roll back.</summary>
internal static class SettingInterventions
{
    public static IReadOnlyList<Intervention> All { get; } =
    [
        InterventionCatalogue.OnApi("a setting changed", InterventionKind.Request, ChangeEventTtl) with
        {
            Needs = InterventionNeeds.EventTtl,
            AtMost = 2,
        },
        Bad(
            "a setting that API servers do not take",
            """{"apiServer":{"extraArgs":{"audit-log-mode":"no-such-mode"}}}""",
            """{"apiServer":{"extraArgs":null}}"""
        ),
        Bad(
            "leases turned off",
            """{"apiServer":{"extraArgs":{"runtime-config":"coordination.k8s.io/v1=false"}}}""",
            """{"apiServer":{"extraArgs":null}}"""
        ),
        Bad(
            "every write denied",
            """{"apiServer":{"enableAdmissionPlugins":["AlwaysDeny"]}}""",
            """{"apiServer":{"enableAdmissionPlugins":null}}"""
        ) with
        {
            // The definition's own rules refuse this value.
            IsOverAsync = target =>
                target.Other.SucceedsAsync(
                    "spec=$(kubectl --kubeconfig /etc/kubernetes/admin.conf get controlplane cluster -o json) && ! grep -q AlwaysDeny <<< \"$spec\""
                ),
        },
        Bad(
            "a kubelet setting with which no pod starts",
            """{"kubelet":{"resolvConf":"/etc/no-such-file"}}""",
            $$"""{"kubelet":{"resolvConf":"{{KubeletSettings.ResolvConf}}"} }"""
        ) with
        {
            Needs = InterventionNeeds.Rollout | InterventionNeeds.Containers | InterventionNeeds.Agent,
        },
    ];

    /// <param name="spec">JSON, which the shell gets in single quotes.</param>
    public static string PatchSpec(string spec) => $$"""kubectl patch controlplane cluster --type merge -p '{"spec":{{spec}}}'""";

    public static string EventTtl(InterventionTarget target) => $"{target.Number + 60}m";

    public static string ChangeEventTtl(InterventionTarget target) =>
        PatchSpec($$"""{"apiServer": {"eventTTL": "{{EventTtl(target)}}"} }""");

    /// <summary>
    /// Creates a fault that sets a harmful value in the spec and later corrects it. The API server may reject the value at once.
    /// </summary>
    private static Intervention Bad(string name, string spec, string correction) =>
        InterventionCatalogue.OnApi(name, InterventionKind.Request, _ => $"{PatchSpec(spec)} || true", _ => PatchSpec(correction)) with
        {
            NamedBy = "^(?=.*revision).*(fail|fell back)|spec is invalid",
            Needs = InterventionNeeds.Rollout,
            AtMost = 2,
        };
}
