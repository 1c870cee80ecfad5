using System.Globalization;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Bootstrap.Kubeadm;

/// <summary>
/// Maps kubelet flags to KubeletConfiguration fields (see AddKubeletConfigFlags in the kubelet's options). Each table entry is
/// "flag=field.path", or only the field if the flag is its name with dashes. --image-service-endpoint is not mapped, because kubelets
/// before 1.27 lack its field, and because it points to a service that a restored machine lacks.
/// </summary>
public static class KubeletFlagFields
{
    private const string Texts = """
        address authorization.mode cgroupDriver cgroupRoot client-ca-file=authentication.x509.clientCAFile clusterDomain containerLogMaxSize
        containerRuntimeEndpoint cpuCFSQuotaPeriod cpuManagerPolicy cpuManagerReconcilePeriod evictionPressureTransitionPeriod
        fileCheckFrequency hairpinMode healthzBindAddress httpCheckFrequency kubeletCgroups kubeReservedCgroup
        memoryManagerPolicy minimum-image-ttl-duration=imageMinimumGCAge nodeStatusUpdateFrequency podCIDR pod-manifest-path=staticPodPath
        providerID reserved-cpus=reservedSystemCPUs resolvConf runtimeRequestTimeout streamingConnectionIdleTimeout syncFrequency
        systemCgroups systemReservedCgroup tlsCertFile tlsMinVersion tlsPrivateKeyFile topologyManagerPolicy topologyManagerScope
        volumePluginDir volumeStatsAggPeriod
        """;

    private const string Numbers = """
        containerLogMaxFiles eventBurst event-qps=eventRecordQPS evictionMaxPodGracePeriod healthzPort
        image-gc-high-threshold=imageGCHighThresholdPercent image-gc-low-threshold=imageGCLowThresholdPercent kubeAPIBurst kubeAPIQPS
        maxOpenFiles maxPods nodeStatusMaxImages oomScoreAdj pod-max-pids=podPidsLimit podsPerCore port readOnlyPort registryBurst
        registry-qps=registryPullQPS
        """;

    private const string Switches = """
        anonymous-auth=authentication.anonymous.enabled authentication-token-webhook=authentication.webhook.enabled cgroupsPerQOS
        cpuCFSQuota enableControllerAttachDetach enableDebuggingHandlers enableServer failCgroupV1 failSwapOn kernelMemcgNotification
        makeIPTablesUtilChains protectKernelDefaults rotateCertificates rotate-server-certificates=serverTLSBootstrap seccompDefault
        serializeImagePulls
        """;

    private const string Lists = "allowedUnsafeSysctls clusterDNS enforceNodeAllocatable tlsCipherSuites";

    private const string Taints = "registerWithTaints";

    private const string Maps = """
        cpuManagerPolicyOptions evictionHard evictionMinimumReclaim evictionSoft evictionSoftGracePeriod featureGates kubeReserved
        qosReserved systemReserved topologyManagerPolicyOptions
        """;

    private static readonly Dictionary<string, (string Kind, string[] Path)> Fields = (
        from kind in new[] { Texts, Numbers, Switches, Lists, Taints, Maps }
        from entry in kind.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries)
        let parts = entry.Split('=')
        select KeyValuePair.Create(Key(parts[0]), (Kind: kind, Path: parts[^1].Split('.')))
    ).ToDictionary(StringComparer.OrdinalIgnoreCase);

    public static bool Has(string flag) => Fields.ContainsKey(Key(flag));

    /// <summary>Applies kubelet flags to the configuration. A flag overrides its field, except that feature gates are merged.</summary>
    public static JsonObject Apply(JsonObject configuration, ILookup<string, string> flags)
    {
        foreach (var flag in flags.Where(flag => Has(flag.Key)))
        {
            var (kind, path) = Fields[Key(flag.Key)];
            var isGates = flag.Key == "feature-gates";
            var items = flag.SelectMany(one => one.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries));
            JsonNode value = kind switch
            {
                Numbers when long.TryParse(flag.Last(), CultureInfo.InvariantCulture, out var number) => StrictJson.Parse(
                    number.ToString(CultureInfo.InvariantCulture)
                )!,
                Switches => Switch(flag.Last()),
                Lists => TranslatedKubeadmSetting.List(items),
                Taints => new JsonArray(items.Select(Taint).ToArray<JsonNode?>()),
                Maps => Map(items, isGates),
                _ => JsonValue.Create(flag.Last()),
            };
            if (kind == Maps && !isGates)
                configuration.Remove(path[0]);
            configuration = SpecPatch.Merge(configuration, TranslatedKubeadmSetting.Of(flag.Key, value, path).Fields!);
        }

        return configuration;
    }

    private static JsonObject Map(IEnumerable<string> items, bool isGates)
    {
        var map = new JsonObject();
        foreach (var pair in items.Select(item => item.Split(['=', '<'], 2, StringSplitOptions.TrimEntries)))
            map[pair[0]] = isGates ? Switch(pair[^1]) : JsonValue.Create(pair[^1]);
        return map;
    }

    /// <summary>Parses KEY=VALUE:EFFECT, in which the value is optional.</summary>
    private static JsonObject Taint(string text)
    {
        var parts = text.Split('=', ':');
        var taint = new JsonObject { ["key"] = parts[0], ["effect"] = parts[^1] };
        if (parts is [_, { Length: > 0 } value, _])
            taint["value"] = value;
        return taint;
    }

    private static JsonValue Switch(string text) => JsonValue.Create(text is ['t' or 'T' or '1', ..]);

    private static string Key(string name) => name.Replace("-", "", StringComparison.Ordinal).Replace(".", "", StringComparison.Ordinal);
}
