using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Adoption.Nodes;
using Cpctl.Agent.Slots;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Kubeadm;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Adoption.Eject;

/// <summary>Translates a cpctl node's manifests into the ClusterConfiguration from which kubeadm generates equivalent ones. Pure.</summary>
internal sealed class KubeadmConfigTranslator(ControlPlaneSpec spec, IReadOnlyList<StaticPodManifestFile> manifests, bool isEncrypted)
{
    /// <summary>Where an ejection puts the components' files, such as the audit policy and the encryption keys.</summary>
    public const string FilesDirectory = "/etc/kubernetes/components";

    private const int FirstWithV1Beta3 = 22;
    private const int FirstWithV1Beta4 = 31;

    /// <summary>
    /// The flags left out of kubeadm's extraArgs: those specific to cpctl's pods, and those for which kubeadm has a field.
    /// </summary>
    private static readonly string[] OfCpctl =
    [
        "secure-port",
        "endpoint-reconciler-type",
        "kubelet-certificate-authority",
        "kubelet-preferred-address-types",
        "service-account-key-file",
        "service-cluster-ip-range",
        "cluster-cidr",
        "cluster-name",
        "cluster-signing-cert-file",
    ];

    /// <summary>The etcd flags that go into kubeadm's configuration. kubeadm chooses the others, which differ by release.</summary>
    private static readonly string[] EtcdSettings =
    [
        "quota-backend-bytes",
        "heartbeat-interval",
        "election-timeout",
        "snapshot-count",
        "auto-compaction-mode",
        "auto-compaction-retention",
    ];

    private static readonly string[] OwnVolumes =
    [
        "credentials",
        "pki",
        "kubeconfig",
        "signing-certificate",
        "signing-key",
        "bin",
        "data",
        "identity",
    ];

    private readonly int _minor = ReleaseVersion.Parse(spec.Version).Minor;
    private readonly Dictionary<string, string> _copies = new(StringComparer.Ordinal);
    private readonly List<string> _leftOut = [];

    private bool IsV1Beta4 => _minor >= FirstWithV1Beta4;

    /// <param name="earlier">The ClusterConfiguration in kubeadm-config, whose add-on settings are kept; may be null.</param>
    public GeneratedKubeadmConfig Translate(JsonObject? earlier)
    {
        var etcd = Component(ComponentNames.Etcd, spec.Etcd);
        (etcd["imageRepository"], etcd["imageTag"]) = (
            ImageTag.Repository(Images.Etcd(spec))[..^"/etcd".Length],
            ImageTag.Of(Images.Etcd(spec)) ?? spec.EtcdVersion
        );
        var server = Component(ComponentNames.ApiServer, spec.ApiServer);
        server["certSANs"] = new JsonArray([.. spec.CertSANs.Select(name => (JsonNode)name)]);
        var cluster = new JsonObject
        {
            ["apiVersion"] = $"kubeadm.k8s.io/v1beta{(IsV1Beta4 ? 4 : _minor >= FirstWithV1Beta3 ? 3 : 2)}",
            ["kind"] = "ClusterConfiguration",
            ["kubernetesVersion"] = spec.Version,
            ["clusterName"] = spec.ClusterName,
            ["controlPlaneEndpoint"] = spec.ControlPlaneEndpoint,
            ["imageRepository"] = spec.ImageRepository,
            ["networking"] = JsonSerializer.SerializeToNode(spec.Networking, ApiJson.Default.NetworkingSpec),
            ["etcd"] = new JsonObject { ["local"] = etcd },
            ["apiServer"] = server,
            ["controllerManager"] = Component(ComponentNames.ControllerManager, spec.ControllerManager),
            ["scheduler"] = Component(ComponentNames.Scheduler, spec.Scheduler),
        };

        // If the network plugin assigns pod addresses, podSubnet is just cpctl's default. Omit it, or kubeadm would pass it to kube-proxy.
        if (spec.ControllerManager.ExtraArgs.GetValueOrDefault("allocate-node-cidrs") == "false")
            cluster["networking"]!.AsObject().Remove("podSubnet");
        if (JsonNode.DeepEquals(earlier?["apiVersion"], cluster["apiVersion"]))
        {
            foreach (var field in new[] { "dns", "proxy" }.Where(earlier!.ContainsKey))
                cluster[field] = earlier[field]?.DeepClone();
        }

        return new(cluster, _copies, [.. _leftOut, .. Features()]);
    }

    /// <summary>Lists the cpctl features that this cluster uses and loses when <c>cpctl eject</c> hands it over to kubeadm.</summary>
    private IEnumerable<string> Features() =>
        from feature in new (bool IsUsed, string Text)[]
        {
            (true, "the renewal of certificates: kubeadm's last a year, until `kubeadm upgrade` or `kubeadm certs renew`"),
            (true, $"upgrades of etcd: kubeadm keeps {spec.EtcdVersion} until you remove etcd.local.imageTag from kubeadm-config"),
            (spec.ApiServer.VerifyKubelets != false, "the verification of kubelets' certificates by the API servers"),
            (spec.Backup is not null, "spec.backup: schedule `cpctl backup create` yourself"),
            (spec.Updates is not null, "spec.updates: no update is installed by itself"),
            (spec.Manifests.Count > 0, "spec.manifests: their objects stay, and nothing applies them again"),
            (spec.KubeProxy.Enabled == true, "spec.kubeProxy: kube-proxy stays, and `kubeadm upgrade` replaces it by its own"),
            (spec.Dns is not null, "spec.dns: CoreDNS stays, and `kubeadm upgrade` replaces it by its own"),
            (spec.Kubelet?.Source is not null, "spec.kubelet.source: each machine's own kubelet runs"),
            (spec.Registries.Count > 0, "spec.registries: containerd's files stay, and new nodes do not get them"),
            (_copies.Count > 0, $"the distribution of {FilesDirectory}: copy it to a control-plane node before `kubeadm join`"),
        }
        where feature.IsUsed
        select feature.Text;

    private JsonObject Component(string name, ComponentSpec given)
    {
        var pod = StaticPodManifestFile.PodOf(manifests, name) ?? throw new InvalidDataException($"this node has no manifest of {name}");
        if (
            name == ComponentNames.Etcd
                ? !ImageTag.Repository(pod.Image).EndsWith("/etcd", StringComparison.Ordinal)
                : pod.Image.Split('@')[0] != $"{spec.ImageRepository}/{name}:{spec.Version}"
        )
        {
            _leftOut.Add($"the image {pod.Image}: kubeadm derives the name from the repository and the version");
        }

        var flags = pod.Flags.Where(flag => IsKept(name, given, flag)).ToList();
        var mounts = pod.Mounts.Where(mount => IsKept(pod, mount, flags)).ToDictionary(mount => mount, mount => Moved(name, mount));
        var arguments =
            from flag in flags
            from value in IsV1Beta4 ? flag : flag.Take(1)
            let mount = pod.MountOf(value) is { } found && mounts.ContainsKey(found) ? found : null
            select (flag.Key, Value: WithoutSlot(mount is null ? value : mounts[mount].MountPath + value[mount.MountPath.Length..]));
        var fields = new JsonObject
        {
            ["extraArgs"] = IsV1Beta4
                ? Named(arguments)
                : new JsonObject(arguments.Select(one => KeyValuePair.Create(one.Key, (JsonNode?)one.Value))),
        };
        if (!IsV1Beta4)
        {
            _leftOut.AddRange(flags.Where(flag => flag.Skip(1).Any()).Select(flag => $"all but the first --{flag.Key} of {name}"));
            _leftOut.AddRange(pod.Environment.Select(variable => $"the variable {variable.Name} of {name}"));
        }
        else if (pod.Environment.Count > 0)
        {
            fields["extraEnvs"] = Named(pod.Environment);
        }

        if (name == ComponentNames.Etcd)
        {
            _leftOut.AddRange(mounts.Keys.Select(mount => $"the volume at {mount.MountPath} of etcd"));
        }
        else
        {
            fields["extraVolumes"] = new JsonArray([
                .. mounts.Values.Select(mount => JsonSerializer.SerializeToNode(mount, ApiJson.Default.ExtraVolume)),
            ]);
        }

        return fields;
    }

    private static JsonArray Named(IEnumerable<(string Name, string Value)> pairs) =>
        new([.. pairs.Select(pair => new JsonObject { ["name"] = pair.Name, ["value"] = pair.Value })]);

    /// <summary>Removes the port from an audit log's name. cpctl's API server alternates between two ports, with a log for each.</summary>
    private static string WithoutSlot(string value) =>
        value
            .Replace($"-{ApiServerPortSwitch.First}.log", ".log", StringComparison.Ordinal)
            .Replace($"-{ApiServerPortSwitch.Second}.log", ".log", StringComparison.Ordinal);

    private bool IsKept(string component, ComponentSpec given, IGrouping<string, string> flag) =>
        given.ExtraArgs.ContainsKey(flag.Key)
        || (component, flag.Key) switch
        {
            (ComponentNames.Etcd, _) => EtcdSettings.Contains(flag.Key),
            // Keep kubeadm's value for --controllers, which enables the controller that `kubeadm join` needs.
            (_, "controllers") => false,
            (_, "tls-cert-file" or "tls-private-key-file") => false,
            (_, "authentication-config") => spec.ApiServer is not { Oidc: null, AuthenticationConfiguration: null },
            (_, "encryption-provider-config") => isEncrypted,
            // Drop these flags, because kubeadm's scheduler reads its CAs from the API.
            (ComponentNames.Scheduler, "client-ca-file" or "requestheader-client-ca-file") => false,
            (ComponentNames.Scheduler, "config") => spec.Scheduler.Configuration is not null,
            _ => !OfCpctl.Contains(flag.Key) && !KubeadmDefaultFlags.Has(component, flag.Key, flag.First()),
        };

    /// <summary>
    /// Whether a volume is kept. A cpctl directory is kept only if a flag names a file in it; kubeadm mounts the host's CAs itself.
    /// </summary>
    private static bool IsKept(ComponentPod pod, ExtraVolume mount, List<IGrouping<string, string>> flags) =>
        mount.Name is "config" or "encryption"
            ? flags.SelectMany(flag => flag).Any(value => pod.MountOf(value) == mount)
            : !OwnVolumes.Contains(mount.Name)
                && !KubeadmFileGenerator.SystemAuthorities.Contains(mount.MountPath)
                && mount.Name != "extra-flexvolume-dir";

    /// <summary>
    /// Gives a volume a host path outside cpctl's directories. The volume with the user's extra files keeps its mount path in the
    /// container, because those files may refer to each other by path.
    /// </summary>
    private ExtraVolume Moved(string component, ExtraVolume mount)
    {
        if (mount.Name is not ("config" or "encryption" or "files") || component == ComponentNames.Etcd)
        {
            return mount with
            {
                Name = mount.Name.StartsWith("extra-", StringComparison.Ordinal) ? mount.Name["extra-".Length..] : mount.Name,
            };
        }

        var place = _copies[mount.HostPath] = $"{FilesDirectory}/{component}/{mount.Name}";
        return mount with { HostPath = place, MountPath = mount.Name == "files" ? mount.MountPath : place, PathType = "DirectoryOrCreate" };
    }
}
