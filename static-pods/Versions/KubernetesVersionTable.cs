using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using static Cpctl.Api.Contract.Configuration.ComponentNames;
using static Cpctl.StaticPods.Versions.SettingKind;

namespace Cpctl.StaticPods.Versions;

/// <summary>
/// The settings that cpctl writes or checks and that differ between the <see cref="SupportedReleases"/> of Kubernetes. Flags that users add
/// are in <see cref="ComponentFlagTable"/>. A release newer than the table is treated like the last known one. Source: the changelogs of
/// each minor release.
/// </summary>
public static class KubernetesVersionTable
{
    private const string Containerd = "unix://" + RuntimeSockets.Containerd;

    private static readonly string Loopback = $"127.0.0.1:{ComponentPorts.SchedulerWithoutTls}";

    public static IReadOnlyList<VersionedSetting> Rows { get; } =
    [
        new(
            ApiServer,
            Flag,
            "authentication-config",
            null,
            Since: 32,
            null,
            "anonymous requests can be limited to paths only from here on; before, RBAC alone limits them to health and version"
        ),
        new(
            ApiServer,
            Flag,
            "anonymous-auth",
            "true",
            null,
            Until: 31,
            "the kubelet's probes are anonymous; excluded by anonymous conditions in the file"
        ),
        new(ApiServer, ApiVersion, "AuthenticationConfiguration", "apiserver.config.k8s.io/v1beta1", Since: 32, Until: 33, "GA in 1.34"),
        new(ApiServer, ApiVersion, "AuthenticationConfiguration", "apiserver.config.k8s.io/v1", Since: 34, null, "GA in 1.34"),
        new(ApiServer, ApiVersion, "EndpointSlice", "discovery.k8s.io/v1beta1", null, Until: 20, "v1 came in 1.21"),
        new(ApiServer, ApiVersion, "EndpointSlice", "discovery.k8s.io/v1", Since: 21, null, "v1beta1 went in 1.25"),
        new(ControllerManager, Flag, "port", "0", null, Until: 23, "its default is an open HTTP port; the flag went in 1.24"),
        new(
            Scheduler,
            ConfigField,
            "healthzBindAddress",
            Loopback,
            null,
            Until: 22,
            "its default is an HTTP port open to the network, and --port=0 does not close it beside a configuration file; "
                + "nothing listens since 1.23"
        ),
        new(Scheduler, ConfigField, "metricsBindAddress", Loopback, null, Until: 22, "as healthzBindAddress"),
        new(Scheduler, ApiVersion, "KubeSchedulerConfiguration", "kubescheduler.config.k8s.io/v1beta1", null, Until: 22, "removed in 1.23"),
        new(
            Scheduler,
            ApiVersion,
            "KubeSchedulerConfiguration",
            "kubescheduler.config.k8s.io/v1beta3",
            Since: 23,
            Until: 24,
            "removed in 1.29"
        ),
        new(Scheduler, ApiVersion, "KubeSchedulerConfiguration", "kubescheduler.config.k8s.io/v1", Since: 25, null, "GA in 1.25"),
        new(Kubelet, Flag, "container-runtime", "remote", null, Until: 26, "before 1.24 the default is docker; the flag went in 1.27"),
        new(Kubelet, Flag, "container-runtime-endpoint", Containerd, null, Until: 26, "a field of the configuration since 1.27"),
        new(Kubelet, ConfigField, "containerRuntimeEndpoint", Containerd, Since: 27, null, "the flag is deprecated"),
        new(
            Kubelet,
            Flag,
            "pod-infra-container-image",
            null,
            null,
            Until: 34,
            "keeps image garbage collection off the pause image; the flag went in 1.35"
        ),
        new(Kubelet, Flag, "register-with-taints", null, null, Until: 22, "a field of the configuration since 1.23"),
        new(Kubelet, ConfigField, "registerWithTaints", null, Since: 23, null, "the flag is deprecated"),
    ];

    /// <summary>The flags of <paramref name="program"/> that cpctl sets to a fixed value in this release.</summary>
    public static IEnumerable<KeyValuePair<string, string>> FixedFlags(string program, ReleaseVersion version) =>
        from row in Rows
        where row.Program == program && row.Kind == Flag && row.Value is not null && row.AppliesTo(version)
        select KeyValuePair.Create(row.Name, row.Value!);

    /// <summary>The configuration fields of <paramref name="program"/> that cpctl sets to a fixed value in this release.</summary>
    public static IEnumerable<KeyValuePair<string, string>> FixedFields(string program, ReleaseVersion version) =>
        from row in Rows
        where row.Program == program && row.Kind == ConfigField && row.Value is not null && row.AppliesTo(version)
        select KeyValuePair.Create(row.Name, row.Value!);

    /// <summary>Whether a release accepts a setting. A setting that the table does not list is accepted by every release.</summary>
    public static bool Takes(string program, SettingKind kind, string name, ReleaseVersion version)
    {
        var rows = Rows.Where(row => row.Program == program && row.Kind == kind && row.Name == name).ToArray();
        return rows.Length == 0 || rows.Any(row => row.AppliesTo(version));
    }

    /// <summary>The apiVersion in which this release reads or serves <paramref name="kind"/>; null when it has none.</summary>
    public static string? ApiVersionOf(string program, string kind, ReleaseVersion version) =>
        Rows.FirstOrDefault(row => row.Program == program && row.Kind == ApiVersion && row.Name == kind && row.AppliesTo(version))?.Value;
}
