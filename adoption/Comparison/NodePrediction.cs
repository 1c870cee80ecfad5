using System.Globalization;
using System.Text.Json.Nodes;
using Cpctl.Agent.Slots;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Kubeadm;
using Cpctl.NodeLocal;
using Cpctl.Pki.Leaves;
using Cpctl.Pki.Signers;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Adoption.Comparison;

/// <summary>Predicts a node's behavior from the files that it will get.</summary>
internal static class NodePrediction
{
    /// <summary>The placeholder value of a kubelet setting that the new files no longer set.</summary>
    public const string Default = "(default)";

    /// <summary>The certificates whose names are compared: their files without the suffix, and the ports that serve them.</summary>
    public static readonly (string File, string Component, string Kind, int Port)[] Certificates =
    [
        ("apiserver", ComponentNames.ApiServer, NodeDifference.CertificateName, ComponentPorts.ApiServer),
        ("etcd/server", ComponentNames.Etcd, NodeDifference.CertificateName, ComponentPorts.EtcdClients),
        ("etcd/peer", ComponentNames.Etcd, NodeDifference.PeerCertificateName, ComponentPorts.EtcdPeers),
    ];

    private const int LastWithSchedulerWithoutTls = 22;

    /// <summary>The kubelet defaults needed for a prediction: those that decide its listeners or that installers set explicitly.</summary>
    private static readonly Dictionary<string, string> Defaults = new(StringComparer.Ordinal)
    {
        [Setting("address")] = "0.0.0.0",
        [Setting("port")] = "10250",
        [Setting("readOnlyPort")] = "0",
        [Setting("healthzBindAddress")] = "127.0.0.1",
        [Setting("healthzPort")] = "10248",
        [Setting("resolvConf")] = "/etc/resolv.conf",
    };

    /// <summary>Predicts from the files that cpctl renders for a node.</summary>
    /// <param name="pool">The kubelet settings of the node's NodePool; null for none.</param>
    public static NodeBehavior OfCpctl(NodeBehavior before, ControlPlaneSpec spec, NodeIdentity node, PoolKubelet? pool)
    {
        var paths = new NodePaths();
        var isWorker = node.Role == NodeRole.Worker;
        var facts = new ClusterRenderInputs(node.ClusterId, node.Endpoint, spec.Images.Cpctl ?? "");
        if (pool is not null)
            facts = facts with { PoolKubelets = new Dictionary<string, PoolKubelet>(StringComparer.Ordinal) { [node.Name] = pool } };
        var content = isWorker ? RevisionRenderer.RenderWorker(spec, facts, pool) : RevisionRenderer.Render(spec, facts);
        var files = NodePlaceholders.Fill(Revision.After(null, content), node, ApiServerPortSwitch.First);
        return Of(
            before,
            spec,
            Kubelet(Text(paths.KubeletConfigFile), Flags(Text(paths.KubeletEnvironmentFile))),
            [.. files.Where(file => file.IsManifest).Select(file => StaticPodManifestFile.Of(file.Component, file.Text))],
            name =>
                LeafCatalog
                    .ForControlPlane(PkiSettings.From(spec, node.Endpoint), node, paths, isAdministratorBound: true)
                    .First(leaf => leaf.Name == name)
                    .Names
        );

        string Text(string path) => files.First(file => file.Path == path).Text;
    }

    /// <summary>Predicts a node's behavior from the files that kubeadm has generated in the directory <paramref name="tree"/>.</summary>
    /// <param name="unit">The flags in the machine's kubelet unit. An installer's unit ignores kubeadm-flags.env.</param>
    public static NodeBehavior OfKubeadm(NodeBehavior before, ControlPlaneSpec spec, NodePaths tree, ILookup<string, string> unit)
    {
        var isKubeadms = unit["config"].LastOrDefault() == new NodePaths().KubeletConfigFile;
        var generated = Flags(isKubeadms ? File.ReadAllText(KubeadmNode.KubeletFlagFiles(tree)[0]) : "");
        var flags = unit.Where(flag => !generated.Contains(flag.Key))
            .Concat(generated)
            .SelectMany(flag => flag.Select(value => $"--{flag.Key}={value}"));
        return Of(
            before,
            spec,
            Kubelet(File.ReadAllText(tree.KubeletConfigFile), ComponentPod.FlagsOf([.. flags])),
            Directory.Exists(tree.ManifestsDirectory) ? StaticPodManifestFile.ReadAll(tree) : [],
            name => SubjectAltNameNormalizer.Of(File.ReadAllBytes(Path.Combine(tree.PkiDirectory, $"{name}.crt")))
        );
    }

    /// <summary>Parses an environment file with a line such as KUBELET_KUBEADM_ARGS="--a=b --c=d".</summary>
    private static ILookup<string, string> Flags(string text) =>
        ComponentPod.FlagsOf([
            .. from line in text.Split('\n')
            where line.Contains("_ARGS=\"", StringComparison.Ordinal)
            from word in line.Split('"')[1].Split(' ')
            select word,
        ]);

    private static RunningKubelet Kubelet(string configuration, ILookup<string, string> flags) =>
        new(flags, KubeletFlagFields.Apply(KubectlDocumentReader.FirstDocument(configuration) as JsonObject ?? [], flags), []);

    private static NodeBehavior Of(
        NodeBehavior before,
        ControlPlaneSpec spec,
        RunningKubelet kubelet,
        IReadOnlyList<StaticPodManifestFile> manifests,
        Func<string, IEnumerable<string>> namesOf
    )
    {
        var next = NodeBehavior.Of(kubelet, configz: null);

        // A setting keeps its effective value if the old and the new files set it to the same value, or neither sets it.
        foreach (var key in before.Values.Keys.Where(key => key.StartsWith(Setting(""), StringComparison.Ordinal)))
        {
            var declared = next.Declared.GetValueOrDefault(key);
            var isKept = declared == before.Declared.GetValueOrDefault(key);
            next.Values[key] = isKept ? before.Values[key] : declared ?? Defaults.GetValueOrDefault(key, Default);
        }

        // Without /configz, a setting is observable only if a file sets it.
        if (!before.HasConfigz)
        {
            foreach (var key in before.Declared.Keys.Where(key => !next.Declared.ContainsKey(key)))
                next.Values.Remove(key);
        }

        foreach (var (host, port) in new[] { ("address", "port"), ("address", "readOnlyPort"), ("healthzBindAddress", "healthzPort") })
            next.AddListener(ComponentNames.Kubelet, Declared(host), Declared(port));
        foreach (var pod in manifests.Select(file => file.Pod).OfType<ComponentPod>().Where(pod => pod.Component is not null))
        {
            next.AddFlags(pod.Component!, pod.Flags);
            foreach (var (host, port) in Listeners(pod, ReleaseVersion.Parse(spec.Version).Minor))
                next.AddListener(pod.Component!, host, port);
            foreach (var certificate in Certificates.Where(one => one.Component == pod.Component))
                next.AddNames(certificate.Component, certificate.Kind, namesOf(certificate.File));
        }

        return next;

        string Declared(string name) => next.Declared.GetValueOrDefault(Setting(name), Defaults[Setting(name)]);
    }

    private static IEnumerable<(string Host, string Port)> Listeners(ComponentPod pod, int minor)
    {
        if (pod.Component == ComponentNames.Etcd)
        {
            return from flag in pod.Flags
                where flag.Key.StartsWith("listen-", StringComparison.Ordinal)
                from text in flag.Last().Split(',')
                where text.StartsWith("http", StringComparison.Ordinal) && Uri.IsWellFormedUriString(text, UriKind.Absolute)
                let url = new Uri(text)
                select (url.IdnHost, Text(url.Port));
        }

        var usual = pod.Component switch
        {
            ComponentNames.ApiServer => ComponentPorts.ApiServer,
            ComponentNames.Scheduler => ComponentPorts.Scheduler,
            _ => ComponentPorts.ControllerManager,
        };
        var secure = (pod.Flag("bind-address") ?? "::", pod.Flag("secure-port") ?? Text(usual));
        return pod.Component == ComponentNames.Scheduler && minor <= LastWithSchedulerWithoutTls && pod.Flag("config") is not null
            ? [secure, ("127.0.0.1", Text(ComponentPorts.SchedulerWithoutTls))]
            : [secure];

        static string Text(int port) => port.ToString(CultureInfo.InvariantCulture);
    }

    private static string Setting(string name) => NodeBehavior.Key(ComponentNames.Kubelet, NodeDifference.Setting, name);
}
