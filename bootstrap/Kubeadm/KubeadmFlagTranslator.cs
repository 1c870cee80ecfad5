using System.Globalization;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;

namespace Cpctl.Bootstrap.Kubeadm;

/// <summary>
/// Translates a component's flags, the files that they name and its environment into fields of a spec. A flag without a field of its own
/// goes to extraArgs; <see cref="SpecFromKubeadmNode"/> finds out whether cpctl accepts it there.
/// </summary>
/// <param name="field">The component's field in the spec.</param>
/// <param name="inPlace">Whether the component stays on its machine, so that it can keep its volumes.</param>
internal sealed class KubeadmFlagTranslator(KubeadmNode node, ComponentPod pod, string field, bool inPlace)
{
    private const string OtherFile = "it names a file that only the old machine has";

    private const string OtherKubeconfig = "it needs a kubeconfig, whose credentials do not belong in a spec";

    /// <summary>An admission plugin that needs a kubeconfig file. If it is enabled without one, the API server does not start.</summary>
    private const string ImagePolicy = "ImagePolicyWebhook";

    /// <summary>The flags that <see cref="SpecFromKubeadmNode"/> translates, because they concern more than one component.</summary>
    private static readonly string[] OfCluster = ["service-cluster-ip-range", "cluster-cidr", "cluster-name", "encryption-provider-config"];

    private static readonly Dictionary<string, string> OidcFields = new(StringComparer.Ordinal)
    {
        ["oidc-issuer-url"] = "issuerURL",
        ["oidc-client-id"] = "clientID",
        ["oidc-username-claim"] = "usernameClaim",
        ["oidc-username-prefix"] = "usernamePrefix",
        ["oidc-groups-claim"] = "groupsClaim",
        ["oidc-groups-prefix"] = "groupsPrefix",
    };

    private readonly AdoptedVolumeSelector _volumes = new(pod);

    public IEnumerable<TranslatedKubeadmSetting> Read() =>
        [
            .. from flag in pod.Flags
            where !OfCluster.Contains(flag.Key, StringComparer.Ordinal)
            where flag.Skip(1).Any() || !KubeadmDefaultFlags.IsHarmless(pod.Component!, flag.Key, flag.First())
            from setting in Translate(flag.Key, [.. flag])
            select setting,
            .. pod.Environment.Select(variable =>
                TranslatedKubeadmSetting.Of($"{variable.Name} of {pod.Component}", variable.Value, field, "extraEnv", variable.Name)
            ),
            .. pod.Additions.Select(part =>
                TranslatedKubeadmSetting.Impossible($"{part} of {pod.Component}", "a spec has no field for it")
            ),
            .. inPlace ? _volumes.Settings(field) : [],
            .. inPlace && field == "apiServer" && pod.Flag("kubelet-certificate-authority") is null
                ? [TranslatedKubeadmSetting.Of("kubelets with self-signed certificates", false, field, "verifyKubelets")]
                : Array.Empty<TranslatedKubeadmSetting>(),
        ];

    private TranslatedKubeadmSetting[] Translate(string flag, string[] values)
    {
        var (source, value) = ($"--{flag} of {pod.Component}", values[^1]);
        var items = values.SelectMany(one => one.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries));
        try
        {
            return (field, flag) switch
            {
                (not "etcd", "feature-gates") => [.. items.Select(Gate)],
                ("etcd", "quota-backend-bytes") => Set("quotaBackendBytes", Number(value)),
                ("etcd", "snapshot-count") => Set("snapshotCount", Number(value)),
                ("etcd", "heartbeat-interval") => Set("heartbeatInterval", $"{value}ms"),
                ("etcd", "election-timeout") => Set("electionTimeout", $"{value}ms"),
                ("etcd", "auto-compaction-mode") when value == "periodic" => [],

                // Append the unit if it is missing: etcd reads a plain number as hours.
                ("etcd", "auto-compaction-retention") when pod.Flag("auto-compaction-mode") is null or "periodic" => Set(
                    "autoCompactionRetention",
                    value != "0" && value.All(char.IsAsciiDigit) ? $"{value}h" : value
                ),
                (_, "enable-admission-plugins") =>
                [
                    .. Set("enableAdmissionPlugins", TranslatedKubeadmSetting.List(items.Where(plugin => plugin != ImagePolicy))),
                    .. items
                        .Where(plugin => plugin == ImagePolicy)
                        .Select(plugin => TranslatedKubeadmSetting.Impossible($"the admission plugin {plugin}", OtherKubeconfig)),
                ],
                (_, "disable-admission-plugins") => Set("disableAdmissionPlugins", TranslatedKubeadmSetting.List(items)),
                (_, "service-account-issuer") => Set("serviceAccountIssuers", TranslatedKubeadmSetting.List(values)),
                (_, "event-ttl") => Set("eventTTL", value),
                (_, "shutdown-delay-duration") => Set("shutdownDelayDuration", value),
                (_, "max-requests-inflight") => Set("maxRequestsInflight", Number(value)),
                (_, "max-mutating-requests-inflight") => Set("maxMutatingRequestsInflight", Number(value)),
                (_, "goaway-chance") => Set("goawayChance", Number(value)),
                (_, "audit-policy-file") => Set("auditPolicy", Document(value)),

                (_, "kubelet-certificate-authority") when value == pod.Flag("client-ca-file") => [],
                // Drop the audit log path if the API server moves to a new machine: cpctl always writes an audit log, in its own directory.
                (_, "audit-log-path") when value != "-" && !inPlace => [],
                (_, "authentication-config") => Authentication(source, Document(value)),
                (_, "authorization-config") => Document(value) is var authorizers && NamesKubeconfig(authorizers)
                    ? [TranslatedKubeadmSetting.Impossible(source, OtherKubeconfig)]
                    : Set("authorizationConfiguration", authorizers),
                (_, "admission-control-config-file") => Admission(source, value),
                (_, "oidc-issuer-url") => Set("oidc", OidcProvider()),
                (_, "oidc-required-claim" or "oidc-ca-file") => [],
                _ when OidcFields.ContainsKey(flag) => [],
                ("scheduler", "config") => Scheduling(source, Document(value)),

                _ when IsOfMachine(value) => [TranslatedKubeadmSetting.Impossible(source, "its value belongs to one machine")],
                _ when inPlace && values.Length == 1 && _volumes.Keep(value) is { } kept =>
                [
                    TranslatedKubeadmSetting.Of(source, kept, field, "extraArgs", flag),
                ],
                _ when value.StartsWith('/') && flag != "etcd-prefix" =>
                [
                    TranslatedKubeadmSetting.Impossible(source, inPlace ? "no volume that cpctl can keep has its file" : OtherFile),
                ],
                _ when values.Length > 1 => [TranslatedKubeadmSetting.Impossible(source, "it is given several times")],
                _ => [TranslatedKubeadmSetting.Of(source, value, field, "extraArgs", flag)],
            };
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            return [TranslatedKubeadmSetting.Impossible(source, e.Message)];
        }
        catch (Exception e) when (e is YamlFormatException or InvalidOperationException)
        {
            // Leave out the exception's message, because it may quote the file's content.
            return [TranslatedKubeadmSetting.Impossible(source, "its file is malformed")];
        }

        TranslatedKubeadmSetting[] Set(string name, JsonNode? content) => [TranslatedKubeadmSetting.Of(source, content, field, name)];
    }

    private TranslatedKubeadmSetting Gate(string gate)
    {
        var parts = gate.Split('=', 2, StringSplitOptions.TrimEntries);
        JsonNode state = bool.TryParse(parts[^1], out var isOn) ? isOn : parts[^1];
        return TranslatedKubeadmSetting.Of($"the feature gate {parts[0]} of {pod.Component}", state, "apiServer", "featureGates", parts[0]);
    }

    /// <summary>Parses a number. Other text stays a string, which the schema then rejects.</summary>
    private static JsonNode Number(string text) =>
        decimal.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var number) ? number : text;

    private JsonObject OidcProvider()
    {
        var oidc = new JsonObject();
        foreach (var (flag, name) in OidcFields.Where(known => pod.Flag(known.Key) is not null))
            oidc[name] = pod.Flag(flag);
        foreach (var claim in pod.Flags["oidc-required-claim"].Select(claim => claim.Split('=', 2)))
            (oidc["requiredClaims"] ??= new JsonObject())[claim[0]] = claim[^1];
        if (pod.Flag("oidc-ca-file") is { } file)
            oidc["certificateAuthority"] = Text(file);
        return oidc;
    }

    /// <summary>Reads an AdmissionConfiguration, and inlines each plugin's configuration.</summary>
    private TranslatedKubeadmSetting[] Admission(string source, string file)
    {
        var admission = Document(file);
        var plugins = admission["plugins"]?.AsArray() ?? [];
        foreach (var plugin in plugins.OfType<JsonObject>())
        {
            if (plugin.Remove("path", out var path) && (string?)path is { Length: > 0 } other && plugin["configuration"] is null)
                plugin["configuration"] = Document(Path.Combine(Path.GetDirectoryName(file)!, other));
        }

        TranslatedKubeadmSetting[] lost =
        [
            .. plugins
                .Where(NamesKubeconfig)
                .Select(plugin => TranslatedKubeadmSetting.Impossible($"{plugin!["name"]} in {source}", OtherKubeconfig)),
        ];
        plugins.RemoveAll(NamesKubeconfig);
        return plugins.Count == 0 ? lost : [TranslatedKubeadmSetting.Of(source, admission, field, "admissionConfiguration"), .. lost];
    }

    /// <summary>
    /// Translates an AuthenticationConfiguration, keeping its JWT authenticators. cpctl writes the <c>anonymous</c> section itself, and
    /// reports the original as lost only if it forbids anonymous requests or allows paths other than the health endpoints.
    /// </summary>
    private TranslatedKubeadmSetting[] Authentication(string source, JsonObject configuration)
    {
        configuration.Remove("anonymous", out var anonymous);
        var paths = (anonymous?["conditions"]?.AsArray() ?? []).Select(condition => $"{condition?["path"]}");
        TranslatedKubeadmSetting[] lost =
            anonymous is null || ($"{anonymous["enabled"]}" == "true" && paths.All(path => path is "/livez" or "/readyz" or "/healthz"))
                ? []
                : [TranslatedKubeadmSetting.Impossible($"anonymous in {source}", "cpctl lets anonymous requests reach the health paths")];
        return configuration["jwt"] is JsonArray { Count: > 0 }
            ? [TranslatedKubeadmSetting.Of(source, configuration, field, "authenticationConfiguration"), .. lost]
            : lost;
    }

    /// <summary>Translates each top-level scheduler config field separately, so that cpctl can reject one and keep the others.</summary>
    private TranslatedKubeadmSetting[] Scheduling(string source, JsonObject configuration)
    {
        (configuration["clientConnection"] as JsonObject)?.Remove("kubeconfig");
        return
        [
            .. from block in configuration
            where block.Key is not ("apiVersion" or "kind") && block.Value is not (null or JsonObject { Count: 0 })
            select TranslatedKubeadmSetting.Of($"{block.Key} in {source}", block.Value!.DeepClone(), field, "configuration", block.Key),
        ];
    }

    private static bool NamesKubeconfig(JsonNode? document) =>
        document?.ToJsonString().Contains("\"kubeConfigFile\"", StringComparison.Ordinal) == true;

    /// <summary>Whether a flag's value is specific to this machine: the node's address, or a pod variable such as $(POD_IP).</summary>
    private bool IsOfMachine(string value) => value == node.ApiUrl?.IdnHost || value.Contains("$(", StringComparison.Ordinal);

    private JsonObject Document(string file) =>
        KubectlDocumentReader.FirstDocument(Text(file))?.AsObject() ?? throw new InvalidDataException("its file is empty");

    private string Text(string file) =>
        File.ReadAllText(node.Paths.At(pod.HostPath(file) ?? throw new InvalidDataException("no hostPath volume has its file")));
}
