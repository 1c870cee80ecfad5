using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Install;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Bootstrap.Kubeadm;

/// <summary>The ControlPlane spec that is equivalent to a kubeadm node's current files, and the settings that it can't include.</summary>
/// <param name="Fields">The spec, without defaults.</param>
/// <param name="LeftOut">One sentence for each setting that cpctl does not accept or can't express.</param>
public sealed record SpecFromKubeadmNode(JsonObject Fields, IReadOnlyList<string> LeftOut)
{
    private const string ServiceName = "kubernetes.default.svc.";

    /// <summary>The schema's limit for spec.certSANs.</summary>
    private const int MostNames = 100;

    /// <summary>The workers' names and addresses that were left out of certSANs, because it can't hold all names.</summary>
    public IReadOnlyList<string> DroppedNames { get; init; } = [];

    /// <param name="inPlace">Whether the spec will run on the same machines, which keep their addresses and files.</param>
    /// <param name="workers">The workers' names and addresses. Some installers list them in the certificate needlessly.</param>
    /// <exception cref="InvalidDataException">A manifest is missing, or lacks what every spec needs.</exception>
    /// <exception cref="IOException">The API server's certificate can't be read.</exception>
    /// <exception cref="System.Security.Cryptography.CryptographicException">The API server's certificate is damaged.</exception>
    public static SpecFromKubeadmNode Of(KubeadmNode node, Uri? endpoint, bool inPlace = false, IEnumerable<string>? workers = null)
    {
        var (server, manager) = (Pod(node, ComponentNames.ApiServer), Pod(node, ComponentNames.ControllerManager));
        List<(string Field, ComponentPod Pod)> components =
        [
            ("apiServer", server),
            ("controllerManager", manager),
            ("scheduler", Pod(node, ComponentNames.Scheduler)),
        ];
        if (!node.HasExternalEtcd)
            components.Insert(0, ("etcd", node.EtcdService?.AsStaticPod(Repository(server)) ?? Pod(node, ComponentNames.Etcd)));
        var names = CertifiedNames(node);
        var basis = Basis(server, manager, node.Kubelet);
        var domain = basis["networking"]!["dnsDomain"]?.ToString() ?? "cluster.local";
        var ofWorkers = (workers ?? []).SelectMany(name => new[] { name, $"{name}.{domain}" });
        string[] dropped = names.Count > MostNames ? [.. names.Intersect(ofWorkers, StringComparer.OrdinalIgnoreCase)] : [];
        var spec = Accepted(
            basis,
            [
                .. components.Select(component => Image(basis, component.Field, component.Pod)),
                .. Addresses(node, endpoint, basis, [.. names.Where(name => !dropped.Contains(name, StringComparer.Ordinal))], inPlace),
                .. Cluster(manager),
                .. components.SelectMany(component => new KubeadmFlagTranslator(node, component.Pod, component.Field, inPlace).Read()),
                .. Encryption(node),
                .. KubeletSettings.Of(node, inPlace),
            ]
        );
        return spec with { DroppedNames = dropped };
    }

    /// <summary>
    /// Adds each setting to the base spec unless it causes a new problem. The spec is validated like a configuration file, so this class
    /// needs no list of the settings that cpctl refuses.
    /// </summary>
    internal static SpecFromKubeadmNode Accepted(JsonObject basis, IReadOnlyList<TranslatedKubeadmSetting> settings)
    {
        var (spec, known) = (basis, ConfigFile.ForeignClusterProblems(basis));
        List<TranslatedKubeadmSetting> open = [.. settings.Where(setting => setting.Fields is not null)];

        // Retry rejected settings until no more are accepted: some are valid only together, like etcd's heartbeat and election timeout.
        while (open.RemoveAll(TryAdd) > 0) { }

        return new(
            spec,
            [
                .. from setting in settings
                where setting.Fields is null || open.Contains(setting)
                select $"{setting.Source}: {setting.Obstacle ?? Explain(Objection(setting)!)}",
            ]
        );

        ConfigProblem? Objection(TranslatedKubeadmSetting setting) =>
            ConfigFile.ForeignClusterProblems(SpecPatch.Merge(spec, setting.Fields!)).Except(known).FirstOrDefault();

        bool TryAdd(TranslatedKubeadmSetting setting)
        {
            var isValid = Objection(setting) is null;
            spec = isValid ? SpecPatch.Merge(spec, setting.Fields!) : spec;
            return isValid;
        }
    }

    private static string Explain(ConfigProblem problem) => $"{problem.Path}: {problem.What}; {problem.Why}";

    private static ComponentPod Pod(KubeadmNode node, string component) =>
        StaticPodManifestFile.PodOf(node.Manifests, component)
        ?? throw new InvalidDataException($"{node.Paths.ManifestsDirectory} has no manifest of {component}");

    /// <summary>The base spec: the settings that must be kept for the cluster's existing data to be usable.</summary>
    private static JsonObject Basis(ComponentPod server, ComponentPod manager, RunningKubelet? kubelet)
    {
        var networking = new JsonObject
        {
            ["serviceSubnet"] =
                server.Flag("service-cluster-ip-range") is { } range && IPNetwork.TryParse(range.Split(',')[0], out _)
                    ? range
                    : throw new InvalidDataException($"{ComponentNames.ApiServer} has no valid --service-cluster-ip-range"),
        };
        if (manager.Flag("cluster-cidr") is { } pods)
            networking["podSubnet"] = pods;
        if (DnsDomain(server, kubelet) is { } domain)
            networking["dnsDomain"] = domain;

        return new JsonObject
        {
            ["version"] = $"v{Version(server)}",
            ["imageRepository"] = Repository(server),
            ["networking"] = networking,
        };
    }

    private static string Repository(ComponentPod pod) =>
        ImageTag.Repository(pod.Image) is var name && name.LastIndexOf('/') is >= 0 and var end ? name[..end] : "";

    /// <summary>Finds the domain that the kubelet gives to pods, or else the one in kubeadm's usual token issuer.</summary>
    private static string? DnsDomain(ComponentPod server, RunningKubelet? kubelet)
    {
        const string Issuer = $"https://{ServiceName}";
        return kubelet?.Configuration?["clusterDomain"]?.ToString().TrimEnd('.') is { Length: > 0 } domain
            ? domain
            : server
                .Flags["service-account-issuer"]
                .FirstOrDefault(url => url.StartsWith(Issuer, StringComparison.Ordinal))
                ?[Issuer.Length..];
    }

    private static string Version(ComponentPod pod) =>
        ImageTag.Version(pod.Image) is { } version
            ? $"{version.Major}.{version.Minor}.{version.Patch}"
            : throw new InvalidDataException($"the image {pod.Image} of {pod.Component} names no version");

    /// <summary>
    /// Translates a pod's image into spec fields: the image name, unless the repository and version imply it, and for etcd the version.
    /// If cpctl refuses that etcd version because of known bugs, the spec gets the default version.
    /// </summary>
    private static TranslatedKubeadmSetting Image(JsonObject basis, string field, ComponentPod pod)
    {
        var tag = field == "etcd" ? ImageTag.Of(pod.Image) : (string?)basis["version"];
        var isUsual =
            pod.Image == $"{basis["imageRepository"]}/{pod.Component}:{tag}" && (field != "etcd" || tag?.StartsWith('v') == false);
        var fields = isUsual ? [] : new JsonObject { ["images"] = new JsonObject { [field] = pod.Image } };
        if (field == "etcd")
            fields[field] = new JsonObject { ["version"] = isUsual ? tag : Version(pod) };
        return new($"the image of {pod.Component}", fields);
    }

    private static IEnumerable<TranslatedKubeadmSetting> Addresses(
        KubeadmNode node,
        Uri? endpoint,
        JsonObject basis,
        IReadOnlyList<string> names,
        bool inPlace
    )
    {
        var own = node.ApiUrl?.IdnHost;
        var isShared = endpoint is { IsLoopback: false } && (inPlace || endpoint.IdnHost != own);

        // If the nodes stay in place, don't report a localhost endpoint as lost: it still answers, and workers keep their local proxies.
        if (isShared)
        {
            yield return TranslatedKubeadmSetting.Of("the endpoint", $"{endpoint!.Host}:{endpoint.Port}", "controlPlaneEndpoint");
        }
        else if (!inPlace)
        {
            yield return TranslatedKubeadmSetting.Impossible(
                $"the endpoint {endpoint?.Authority ?? own}",
                "it is the old machine's own address, so the new machine's becomes the endpoint; "
                    + "workers and kubeconfigs still name the old one"
            );
        }

        // Keep this node's name and address in certSANs if localhost is listed: such installers put every node into every certificate.
        string?[] listed = inPlace && names.Contains("localhost", StringComparer.Ordinal) ? [node.Name, own] : [];

        // Unless the endpoint is carried over, keep the old node's address in certSANs: users may route that address to the new machine.
        var service = ServiceNetwork.Address((string)basis["networking"]!["serviceSubnet"]!, 1);
        string?[] usual =
        [
            node.Name,
            service,
            "kubernetes",
            "kubernetes.default",
            ServiceName[..^1],
            $"{ServiceName}{basis["networking"]!["dnsDomain"]?.ToString() ?? "cluster.local"}",
            .. isShared ? [own, endpoint!.IdnHost] : Array.Empty<string?>(),
        ];
        var further = names.Where(name => !usual.Except(listed, StringComparer.Ordinal).Contains(name, StringComparer.Ordinal)).ToList();
        if (TranslatedKubeadmSetting.List(further.Take(MostNames)) is { Count: > 0 } list)
            yield return TranslatedKubeadmSetting.Of("the names in the API server's certificate", list, "certSANs");
        foreach (var name in further.Skip(MostNames))
            yield return TranslatedKubeadmSetting.Impossible($"the name {name} in the API server's certificate", "spec.certSANs is full");
    }

    private static IEnumerable<TranslatedKubeadmSetting> Cluster(ComponentPod manager)
    {
        if (manager.Flag("cluster-name") is { } cluster)
            yield return TranslatedKubeadmSetting.Of("the cluster's name", cluster, "clusterName");

        // Keep node CIDR allocation off if the flag is absent: without a podSubnet, kubeadm leaves pod addresses to the network plugin.
        if (manager.Flag("allocate-node-cidrs") is null)
        {
            yield return TranslatedKubeadmSetting.Of(
                "nodes without a range of addresses",
                "false",
                "controllerManager",
                "extraArgs",
                "allocate-node-cidrs"
            );
        }
    }

    private static IReadOnlyList<string> CertifiedNames(KubeadmNode node)
    {
        using var certificate = X509Certificate2.CreateFromPem(
            File.ReadAllText(node.FileOf(node.ApiServer, "tls-cert-file", "apiserver.crt"))
        );
        return
        [
            .. certificate
                .Extensions.OfType<X509SubjectAlternativeNameExtension>()
                .SelectMany(names => names.EnumerateDnsNames().Concat(names.EnumerateIPAddresses().Select(address => address.ToString()))),
        ];
    }

    /// <summary>Lists the resources besides Secrets that are written encrypted. Their keys are not part of a spec.</summary>
    private static IEnumerable<TranslatedKubeadmSetting> Encryption(KubeadmNode node)
    {
        var resources = ApiServerEncryptionConfig
            .Read(node.Paths, node.ApiServer!)
            .Writers.Where(use => use.Encrypts)
            .Select(use => use.Resource);
        var named = resources.Where(name => name != "secrets").ToLookup(name => name.Contains('*', StringComparison.Ordinal));
        foreach (var pattern in named[true])
        {
            yield return TranslatedKubeadmSetting.Impossible(
                $"the encryption of {pattern}",
                "spec.encryption.resources names each resource"
            );
        }
        if (named[false].Any())
        {
            yield return TranslatedKubeadmSetting.Of(
                "the encryption of further resources",
                TranslatedKubeadmSetting.List(named[false]),
                "encryption",
                "resources"
            );
        }
    }
}
