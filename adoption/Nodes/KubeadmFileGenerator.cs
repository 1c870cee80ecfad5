using System.Text.Json.Nodes;
using Cpctl.Adoption.Access;
using Cpctl.Adoption.Comparison;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Kubeadm;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Kubelets;
using Cpctl.Pki.Signers;
using Cpctl.StaticPods.Validation;

namespace Cpctl.Adoption.Nodes;

/// <summary>
/// Builds the <see cref="KubeadmFileTree"/> of a node that is ejected. The node's own kubeadm generates the manifests, certificates and
/// kubeconfigs, so that they are exactly what a later <c>kubeadm upgrade</c> expects.
/// </summary>
internal sealed class KubeadmFileGenerator(NodeTaskContext work)
{
    /// <summary>The path of kubeadm's configuration. Its presence tells generated files from those saved by an adoption.</summary>
    private const string Configuration = "/kubeadm.yaml";

    private static readonly string[] Phases = ["certs all", "kubeconfig all", "control-plane all", "etcd local"];

    /// <summary>The system CA directories. kubeadm mounts each one that exists.</summary>
    internal static readonly string[] SystemAuthorities =
    [
        "/etc/ssl/certs",
        "/etc/pki",
        "/etc/pki/ca-trust",
        "/etc/pki/tls/certs",
        "/etc/ca-certificates",
        "/usr/share/ca-certificates",
        "/usr/local/share/ca-certificates",
    ];

    private readonly NodePaths _paths = work.Paths;
    private readonly KubeadmFileTree _tree = new(work.Paths);

    private string Socket => $"unix://{_paths.OnNode(_paths.RuntimeSocket)}";

    /// <summary>The kubelet's systemd unit from its package or an installer. The kubelet runs under this unit after the ejection.</summary>
    private SystemdService? Unit => SystemdService.TryRead(_paths, KubeletUnits.Kubelet, work.Services.Host.HostName, withoutOwn: true);

    private ILookup<string, string> UnitFlags => ComponentPod.FlagsOf(Unit?.Command ?? []);

    private bool IsPrepared => File.Exists(_tree.Paths.At(Configuration));

    /// <summary>Renders kubeadm's YAML configuration for one node.</summary>
    public static string Documents(JsonObject cluster, NodeTaskTarget node, string socket)
    {
        var init = new JsonObject
        {
            ["apiVersion"] = cluster["apiVersion"]!.DeepClone(),
            ["kind"] = "InitConfiguration",
            ["bootstrapTokens"] = new JsonArray((JsonNode)new JsonObject { ["ttl"] = "1m" }),
            ["localAPIEndpoint"] = new JsonObject { ["advertiseAddress"] = node.Ip },
            ["nodeRegistration"] = new JsonObject { ["name"] = node.Name, ["criSocket"] = socket },
        };
        return $"{Yaml.Write(init)}---\n{Yaml.Write(cluster)}";
    }

    /// <summary>Converts cpctl's kubelet configuration so that the kubelet rotates its certificate itself.</summary>
    public static string KubeletConfiguration(string text)
    {
        var fields = Yaml.Read(text)!.AsObject();
        fields.Remove("tlsCertFile");
        fields.Remove("tlsPrivateKeyFile");
        fields["rotateCertificates"] = true;
        return Yaml.Write(fields);
    }

    /// <summary>Generates kubeadm's files as a test, and pulls the images that they name.</summary>
    public async Task<NodeTaskResult> CheckAsync(CancellationToken cancellationToken)
    {
        if (IsPrepared || !File.Exists(_paths.NodeIdentityFile))
            return new(work.Task.Id, Problem: null);

        var problems = await MachineAsync(cancellationToken);
        try
        {
            if (problems.Count == 0)
            {
                ComponentPod[] pods =
                [
                    .. StaticPodManifestFile.ReadAll(await BuildAsync(cancellationToken)).Select(manifest => manifest.Pod!),
                ];
                problems.AddRange(
                    from pod in pods
                    from flag in pod.Flags
                    from file in flag
                    where file.Split('/') is ["", "etc", "kubernetes", ..] or ["", "var", "lib", "cpctl", ..] && pod.MountOf(file) is null
                    select $"kubeadm's {pod.Component} would not have {file}, which --{flag.Key} names: give it the file in an extra volume"
                );
                problems.AddRange(await work.PullAsync(pods.Select(pod => pod.Image), cancellationToken));
            }
        }
        finally
        {
            _tree.Discard();
        }

        return new(work.Task.Id, problems.Count == 0 ? null : string.Join('\n', problems)) { RuntimeSocket = Socket };
    }

    /// <summary>Generates kubeadm's files unless they exist. They can't be regenerated once the ejection has changed the node.</summary>
    public async Task PrepareAsync(ClusterAdminAccess? cluster, CancellationToken cancellationToken)
    {
        if (IsPrepared)
            return;

        work.Report("generating kubeadm's files");
        var before = await new NodeBeforeAfterComparer(work, cluster).BeforeAsync(cancellationToken);
        var predicted = NodePrediction.OfKubeadm(before, work.Task.Spec, await BuildAsync(cancellationToken), UnitFlags);
        work.Save(work.Task with { Before = before, Predicted = predicted });
        await _tree.CompleteAsync(cancellationToken);
    }

    /// <summary>Copies the generated kubelet configuration to the file that an installer's unit reads, and keeps the old file.</summary>
    public void PlaceKubeletConfiguration()
    {
        if (!IsPrepared || UnitFlags["config"].Select(_paths.At).LastOrDefault() is not { } file || file == _paths.KubeletConfigFile)
            return;

        if (File.Exists(file) && !File.Exists($"{file}.before-cpctl"))
            AtomicFile.Copy(file, $"{file}.before-cpctl", FileModes.Secret);
        AtomicFile.Copy(_tree.Paths.KubeletConfigFile, file, FileModes.Secret);
    }

    /// <summary>Generates kubeadm's files as a test, and describes how they would change this control-plane node.</summary>
    public async Task<string> DifferencesAsync(ClusterAdminAccess cluster, CancellationToken cancellationToken)
    {
        try
        {
            if (await MachineAsync(cancellationToken) is [_, ..] problems)
                throw new InvalidDataException(string.Join("; ", problems));

            var before = await new NodeBeforeAfterComparer(work, cluster).BeforeAsync(cancellationToken);
            var predicted = NodePrediction.OfKubeadm(before, work.Task.Spec, await BuildAsync(cancellationToken), UnitFlags);
            return $"These change on {work.Node.Name}, and likewise on the others. Any other difference stops the ejection:\n"
                + string.Concat(NodeComparison.Expected(before, predicted).Select(difference => $"  {difference}\n"));
        }
        catch (Exception e) when (e is InvalidDataException or IOException or CpctlException)
        {
            // Do not fail here: the ejection itself refuses this node for the same reason, together with the other nodes.
            return $"What changes on {work.Node.Name} can't be predicted: {e.Message}\n";
        }
        finally
        {
            _tree.Discard();
        }
    }

    private async Task<List<string>> MachineAsync(CancellationToken cancellationToken)
    {
        var (host, cluster) = (work.Services.Host, ReleaseVersion.Parse(work.Task.Spec.Version));
        List<string> problems = [];
        var kubeadm = ReleaseVersion.TryParse(await host.FirstLineAsync("kubeadm", ["version", "-o", "short"], cancellationToken));
        if (kubeadm?.Minor - cluster.Minor is not (0 or 1))
        {
            problems.Add(
                $"install the package kubeadm of {cluster.Major}.{cluster.Minor}: the machine has {kubeadm?.ToString() ?? "none"}"
            );
        }

        if (!host.HasSystemd || !UnitFlags.Contains("config") || !UnitFlags.Contains("kubeconfig"))
            problems.Add("kubelet.service lacks 10-kubeadm.conf, the drop-in of kubeadm's package");

        // Check the version of the kubelet installed on the host. It may be older than the running one, which may come from an image.
        var own = ReleaseVersion.TryParse(
            ReleaseVersion.InKubeletOutput(await host.FirstLineAsync(work.Kubelet.Program, ["--version"], cancellationToken))
        );
        if (own is null || KubeletSkew.TooOld(own, cluster) is not null || own.IsNewerMinorThan(cluster))
            problems.Add($"install the package kubelet of {cluster.Major}.{cluster.Minor}: the machine has {own?.ToString() ?? "none"}");
        return problems;
    }

    private async Task<NodePaths> BuildAsync(CancellationToken cancellationToken)
    {
        var tree = _tree.Begin();
        AtomicFile.Write(tree.At(Configuration), Documents(work.Task.Kubeadm!.Cluster, work.Node, Socket), FileModes.Secret);
        if (!work.Node.IsWorker)
        {
            WriteKeys(tree);
            CopyComponentFiles(tree);
            foreach (var directory in SystemAuthorities.Where(directory => Directory.Exists(_paths.At(directory))))
                Directory.CreateDirectory(tree.At(directory));
            foreach (var phase in Phases)
                await KubeadmCli.RunAsync($"init phase {phase}", Configuration, ["--rootfs", tree.Root], cancellationToken);
        }

        WriteKubelet(tree);
        return tree;
    }

    private void WriteKeys(NodePaths tree)
    {
        var signers = SignerSet.TryLoad(_paths) ?? throw new InvalidDataException($"{_paths.SignersFile} is missing");
        foreach (var (name, ring) in new[] { ("ca", signers.Cluster), ("etcd/ca", signers.Etcd), ("front-proxy-ca", signers.FrontProxy) })
        {
            Write($"{name}.crt", ring.Bundle, FileModes.Public);
            Write($"{name}.key", ring.Active.Key.ToPem(), FileModes.Secret);
        }

        Write("sa.key", signers.ServiceAccounts.Active.ToPem(), FileModes.Secret);
        Write("sa.pub", signers.ServiceAccounts.PublicBundle + work.Task.Spec.ApiServer.ServiceAccountPublicKeys, FileModes.Public);

        void Write(string name, string text, UnixFileMode mode) => AtomicFile.Write(Path.Combine(tree.PkiDirectory, name), text, mode);
    }

    /// <summary>Points a kubeconfig at the proxy on localhost that the kubelet used before its adoption, if it used one.</summary>
    private string WithOriginalProxy(string kubeconfig)
    {
        var original = HostFileReader.TryRead(_tree.Paths.KubeletKubeconfig) is { } text ? Server(text) : null;
        return Uri.TryCreate(original, UriKind.Absolute, out var url) && url.IsLoopback && Server(kubeconfig) is { } endpoint
            ? kubeconfig.Replace(endpoint, original, StringComparison.Ordinal)
            : kubeconfig;

        static string? Server(string file) => (string?)KubectlDocumentReader.FirstDocument(file)?["clusters"]?[0]?["cluster"]?["server"];
    }

    private void CopyComponentFiles(NodePaths tree)
    {
        foreach (var (source, target) in work.Task.Kubeadm!.Copies)
        {
            foreach (var file in Directory.EnumerateFiles(_paths.At(source)))
            {
                var text = File.ReadAllText(file);

                // cpctl allows anonymous requests only to health endpoints. Lift that: `kubeadm join` reads cluster-info anonymously.
                if (Path.GetFileName(file) == "authentication.yaml" && Yaml.Read(text) is JsonObject fields && fields.Remove("anonymous"))
                    text = Yaml.Write(fields);
                AtomicFile.Write(Path.Combine(tree.At(target), Path.GetFileName(file)), text, FileModes.Secret);
            }
        }
    }

    /// <summary>Writes the kubelet's files for kubeadm, keeping its certificates and settings, including those from a NodePool.</summary>
    private void WriteKubelet(NodePaths tree)
    {
        const string Current = KubeadmFileTree.KubeletClient;
        const string First = "kubelet-client-ejected.pem";
        Write(tree.KubeletConfigFile, KubeletConfiguration(File.ReadAllText(_paths.KubeletConfigFile)));
        Write(Path.Combine(tree.KubeletDirectory, "instance-config.yaml"), $"containerRuntimeEndpoint: \"{Socket}\"\n");

        // Omit the flags for the configuration file and the kubeconfig, because kubeadm's systemd drop-in sets them.
        var flags = File.ReadLines(_paths.KubeletEnvironmentFile)
            .First(line => line.StartsWith("CPCTL_KUBELET_ARGS=", StringComparison.Ordinal))
            .Split('"')[1]
            .Split(' ')
            .Where(flag => flag.Split('=')[0] is not ("--config" or "--kubeconfig"));
        Write(KubeadmNode.KubeletFlagFiles(tree)[0], $"KUBELET_KUBEADM_ARGS=\"{string.Join(' ', flags)}\"\n");

        Write(Pki(tree, "kubelet.crt"), Own("kubelet.crt"));
        Write(Pki(tree, "kubelet.key"), Own("kubelet.key"));
        Write(Pki(tree, First), Own("kubelet-client.crt") + Own("kubelet-client.key"));
        AtomicSymlink.Point(Pki(tree, Current), _paths.OnNode(Pki(_paths, First)));
        Write(
            tree.KubeletKubeconfig,
            WithOriginalProxy(File.ReadAllText(_paths.KubeletKubeconfig))
                .Replace("kubelet-client.crt", Current, StringComparison.Ordinal)
                .Replace("kubelet-client.key", Current, StringComparison.Ordinal)
        );

        string Own(string name) => File.ReadAllText(Pki(_paths, name)).TrimEnd('\n') + "\n";
        static string Pki(NodePaths paths, string name) => Path.Combine(paths.KubeletPkiDirectory, name);
        static void Write(string file, string text) => AtomicFile.Write(file, text, FileModes.Secret);
    }
}
