using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Adoption.Access;
using Cpctl.Agent.Slots;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Checks;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Bootstrap.Install;
using Cpctl.Bootstrap.Kubeadm;
using Cpctl.Bootstrap.Preflight;
using Cpctl.Bootstrap.Preflight.Checks;
using Cpctl.Etcd.Client;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Restore;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Adoption.Nodes;

/// <summary>Finds what blocks the adoption of this kubeadm node, and which of its settings the cluster's spec lacks.</summary>
internal sealed class NodeAdoptionCheck(NodeTaskContext work)
{
    /// <summary>Kubelet settings that an adoption must keep: a change would restart pods or keep the kubelet from starting.</summary>
    private static readonly string[] OfRunningPods = ["cgroupDriver", "cgroupRoot", "cpuManagerPolicy", "memoryManagerPolicy"];

    private readonly KubeadmNode _node = KubeadmNode.Read(work.Paths, work.Services.Host);

    /// <summary>Loads the CAs, service-account keys and encryption keys from kubeadm's files on this node.</summary>
    /// <exception cref="InvalidDataException">cpctl can't encrypt as the API server does.</exception>
    /// <exception cref="CpctlException">Exit code 3: a CA can't be used.</exception>
    public static SignerSet Signers(KubeadmNode node, Guid clusterId, TimeProvider time) =>
        ClusterAdminAccess.KubeadmSigners(node, clusterId, ApiServerEncryptionConfig.Read(node.Paths, node.ApiServer!).InUse(), time);

    public static string Fingerprint(SignerSet signers) => Convert.ToHexStringLower(SHA256.HashData(signers.ToJson()));

    /// <param name="pulls">Whether to pull the images that the node will need.</param>
    public async Task<NodeTaskResult> RunAsync(bool pulls, CancellationToken cancellationToken)
    {
        var (task, host) = (work.Task, work.Services.Host);
        if (new KubeadmFileTree(work.Paths).Exists)
            return new(task.Id, Problem: null);

        var chosen = KubeletSettings.InPlace(_node, task.Fields);
        var kubelet = AdoptedKubeletOverrides.Of(chosen.Fields["kubelet"] as JsonObject ?? [], task);
        var subject = new PreflightInput
        {
            Paths = work.Paths,
            NodeName = task.Node.Name,
            NodeIp = task.Node.Ip,
            IsWorker = task.Node.IsWorker,
            Spec = task.Spec with { Kubelet = KubeletOf(SpecPatch.Merge(task.Fields["kubelet"] as JsonObject, kubelet.Pool)) },
            KubernetesVersion = task.Spec.Version,
        };
        var report = await PreflightRunner.OfAdoption(host, work.Cri, work.Services.Time).RunAsync(subject, cancellationToken);
        List<string> problems = [.. report.Blocking.Select(Text), .. Machine(host), .. Links(work.Paths)];
        List<string> losses = [.. report.Warnings.Where(finding => finding.Check == FirewallCheck.Definition.Name).Select(Text)];
        losses.AddRange([.. chosen.LeftOut, .. kubelet.Losses]);
        Kubelet(kubelet, problems, losses);
        if (!task.Node.IsWorker)
            ControlPlane(problems, losses);
        if (pulls && problems.Count == 0)
        {
            var facts = new ClusterRenderInputs(Guid.Empty, "", task.Spec.Images.Cpctl!);
            problems.AddRange(
                await work.PullAsync(task.Node.IsWorker ? [facts.CpctlImage] : Images.All(task.Spec, facts), cancellationToken)
            );
        }

        return new(task.Id, problems.Count == 0 ? null : string.Join('\n', problems))
        {
            Losses = [.. losses.Distinct(StringComparer.Ordinal)],
            PoolKubelet = PoolKubelet.Write(KubeletOf(kubelet.Pool)),
        };

        static KubeletSpec? KubeletOf(JsonObject fields) => fields.Deserialize(ApiJson.Default.KubeletSpec);
        static string Text(Finding finding) => $"{finding.What} ({finding.Remedy})";
    }

    /// <summary>Checks that a kubeadm node's flags and paths have the fixed values that cpctl's pods require. Pure.</summary>
    /// <param name="servers">The addresses of the control-plane nodes.</param>
    internal static IEnumerable<string> Layout(KubeadmNode node, string ip, IReadOnlyList<string>? servers = null)
    {
        foreach (var component in ComponentPod.Components.Where(one => one != ComponentNames.Etcd || node.EtcdService is null))
        {
            string[] files = [.. node.Manifests.Where(file => file.Pod?.Component == component).Select(file => file.FileName)];
            if (!files.SequenceEqual([$"{component}.yaml"], StringComparer.Ordinal))
                yield return $"{component} must have one manifest, {component}.yaml, but has {NameList.Of(files.DefaultIfEmpty("none"))}";
        }

        if (node is not { ApiServer: { } server, Etcd: not null })
            yield break;

        if (new EtcdDataDirectoryAdopter(node.Paths).Obstacle(node.EtcdDataDirectory) is { } obstacle)
            yield return obstacle;

        // Accept any member in --etcd-servers as proof that the API server uses this etcd cluster: sealos may omit the local member.
        string[] members = [EtcdUrls.Local, .. (servers ?? []).Append(ip).Select(address => EtcdUrls.Client(address))];
        var asksOwn = node.EtcdService is not null || node.EtcdServers.Intersect(members, StringComparer.Ordinal).Any();
        (string What, string? Value, string[] Taken)[] fixedValues =
        [
            ("etcd's --wal-dir", node.Etcd.Flag("wal-dir"), []),
            ("the API server's --etcd-servers", asksOwn ? null : server.Flag("etcd-servers"), [EtcdUrls.Local]),
            ("the API server's --etcd-servers-overrides", server.Flag("etcd-servers-overrides"), []),
            ("the API server's --secure-port", server.Flag("secure-port"), [$"{ComponentPorts.ApiServer}"]),
            ("the API server's --bind-address", server.Flag("bind-address"), ["0.0.0.0", "::"]),
            ("the API server's --advertise-address", server.Flag("advertise-address"), [ip]),
        ];
        foreach (var (what, value, taken) in fixedValues.Where(one => one.Value is not null && !one.Taken.Contains(one.Value)))
            yield return $"{what} is {value}, and cpctl needs {taken.FirstOrDefault("none")}";
    }

    /// <summary>Finds links to certificates that the agent can't follow, because it mounts only /etc/kubernetes.</summary>
    internal static IEnumerable<string> Links(NodePaths paths) =>
        from link in new[] { paths.PkiDirectory, paths.EtcdPkiDirectory }
        where FileLocation.IsLink(link)
        let real = FileLocation.Real(link)
        where !real.StartsWith($"{FileLocation.Real(paths.KubernetesDirectory)}/", StringComparison.Ordinal)
        select $"{link} is a link to {real}, which the agent's pod can't follow: replace the link by a bind mount";

    private IEnumerable<string> Machine(IHost host)
    {
        if (!host.HasSystemd)
            yield return "the machine does not run systemd";
        if (host.FindProcesses("kubeadm") is [var running, ..])
            yield return $"kubeadm is running (pid {running.Id}): wait until it has finished";
        if (File.Exists(work.Paths.NodeIdentityFile))
            yield return $"the machine is already a node of cpctl: {work.Paths.NodeIdentityFile} exists";

        int[] everywhere = [ComponentPorts.LocalEndpoint, ComponentPorts.Agent];
        int[] needed = work.Node.IsWorker
            ? everywhere
            : [.. everywhere, ComponentPorts.ApiServerFirstSlot, ComponentPorts.ApiServerSecondSlot, ComponentPorts.Operator];
        foreach (var port in host.ListeningPorts().Where(port => needed.Contains(port.Port)).DistinctBy(port => port.Port))
            yield return $"cpctl needs port {port.Port}, on which {port.Owner ?? "another program"} listens";
    }

    private void Kubelet(AdoptedKubeletOverrides kubelet, List<string> problems, List<string> losses)
    {
        problems.AddRange(
            from field in OfRunningPods.Intersect(kubelet.Changed, StringComparer.Ordinal)
            select $"the kubelet's {field} differs from spec.kubelet, and a change would restart its pods"
        );
        if (_node.KubeletFlags["root-dir"].LastOrDefault() is { } root && work.Paths.At(root) != work.Paths.KubeletDirectory)
            problems.Add($"the kubelet's --root-dir is {root}, and cpctl needs {work.Paths.KubeletDirectory}");
        var domain = work.Task.Spec.Networking.DnsDomain;
        if (_node.Kubelet?.Configuration?["clusterDomain"]?.ToString().TrimEnd('.') is { Length: > 0 } own && own != domain)
            losses.Add($"the kubelet's clusterDomain: {own}, now {domain}");
    }

    private void ControlPlane(List<string> problems, List<string> losses)
    {
        var origin = work.Task.Origin!;
        problems.AddRange(Layout(_node, work.Node.Ip, work.Task.Servers));
        problems.AddRange(SystemdEtcdAdoptionRules.Problems(_node, work.Node.Ip));
        var pods = ComponentPod.Components.Where(component => component != ComponentNames.Etcd);
        if (_node.Etcd is null || pods.Any(component => StaticPodManifestFile.PodOf(_node.Manifests, component) is null))
            return;

        var own = SpecFromKubeadmNode.Of(_node, _node.ReadEndpoint(), inPlace: true, origin.DroppedNames);
        var fields = PerNodeAddressNormalizer.Aligned(own.Fields, origin.Derived, _node, work.Task.Spec.ControlPlaneEndpoint!);

        // The kubelet's settings are compared separately, because a pool may keep them.
        fields["kubelet"] = origin.Derived["kubelet"]?.DeepClone();
        losses.AddRange([.. own.LeftOut, .. RestorePatch.Differences(fields, origin.Derived)]);
        foreach (
            var (what, version, wanted) in new[]
            {
                ("Kubernetes", ImageTag.Version(_node.ApiServer!.Image), ReleaseVersion.Parse(work.Task.Spec.Version)),
                ("etcd", ImageTag.Version(_node.Etcd!.Image), ReleaseVersion.Parse(work.Task.Spec.EtcdVersion)),
            }
        )
        {
            // Refuse a version change during adoption: another minor version may store data that kubeadm's pods can't read after an abort.
            if (version?.Minor != wanted.Minor || (what != "etcd" && version != wanted))
                problems.Add($"the node runs {what} {version}, and the spec has {wanted}: finish or undo the upgrade first");
        }

        var spec = work.Task.Spec;
        var identity = new NodeIdentity(work.Node.Name, work.Node.Ip, NodeRole.ControlPlane, origin.ClusterId, spec.ControlPlaneEndpoint!)
        {
            SecondIp = work.Node.SecondIp,
        };
        var rendered = NodePlaceholders.Fill(FirstNodeFiles.Of(spec, identity, work.Paths).Revision, identity, ApiServerPortSwitch.First);
        problems.AddRange(PodHostFileAccessCheck.Problems(_node, spec, [.. rendered]));
        if (Fingerprint(Signers(_node, origin.ClusterId, work.Time)) != origin.Keys)
            problems.Add("its authorities, token key or encryption configuration differ from those of the first node");
    }
}
