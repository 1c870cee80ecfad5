using System.Net;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Etcd.Client;
using Cpctl.KubeClient.Access;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;
using Cpctl.Pki.Import;

namespace Cpctl.Bootstrap.Kubeadm;

/// <summary>
/// A control-plane node that kubeadm made, as its files describe it. The live manifests are the source, because they are often edited by
/// hand and then differ from the ConfigMap kubeadm-config. Where a manifest is missing, kubeadm's defaults apply.
/// </summary>
public sealed record KubeadmNode(NodePaths Paths, string Name, IReadOnlyList<StaticPodManifestFile> Manifests)
{
    private static readonly string[] KeyEndings = [".key", "-key.pem"];

    public ComponentPod? ApiServer => StaticPodManifestFile.PodOf(Manifests, ComponentNames.ApiServer);

    /// <summary>This node's etcd member, whether it is a static pod or a service.</summary>
    public ComponentPod? Etcd => StaticPodManifestFile.PodOf(Manifests, ComponentNames.Etcd) ?? EtcdService?.Pod;

    /// <summary>The service that runs this node's etcd member; null for a static pod, and for etcd on other machines.</summary>
    public SystemdEtcdMember? EtcdService { get; init; }

    /// <summary>
    /// The paths of etcd's CA certificate and key. The key, which may be absent, is ca.key beside ca.crt, or ca-key.pem beside ca.pem. It
    /// is also looked for beside the etcd member's CA file, because the API server's CA file may be a copy without the key.
    /// </summary>
    public (string Certificate, string Key) EtcdAuthority
    {
        get
        {
            string[] files = [EtcdClient.Authority, FileOf(Etcd, "trusted-ca-file", "etcd/ca.crt")];
            (string Certificate, string Key)[] pairs =
            [
                .. from file in files.Take(Etcd is null ? 1 : 2)
                from ending in KeyEndings
                select (file, Path.ChangeExtension(file, null) + ending),
            ];
            return pairs.FirstOrDefault(pair => File.Exists(pair.Key), pairs[files[0].EndsWith(".pem", StringComparison.Ordinal) ? 1 : 0]);
        }
    }

    public RunningKubelet? Kubelet { get; init; }

    public ILookup<string, string> KubeletFlags => Kubelet?.Flags ?? ComponentPod.FlagsOf([]);

    /// <summary>The socket of the kubelet's container runtime, from a flag or from its configuration; null for none.</summary>
    public string? RuntimeSocket =>
        (KubeletFlags["container-runtime-endpoint"].LastOrDefault() ?? Kubelet?.Configuration?["containerRuntimeEndpoint"]?.ToString())
            is { Length: > 0 } socket
            ? socket.Replace("unix://", "", StringComparison.Ordinal)
            : null;

    /// <summary>etcd's data directory on the node.</summary>
    public string EtcdDataDirectory => Etcd?.HostFile("data-dir") is { } directory ? Paths.At(directory) : Paths.EtcdDataDirectory;

    /// <summary>The cluster's endpoint, from admin.conf or else the kubelet's kubeconfig; null if the node has neither.</summary>
    /// <exception cref="Cpctl.Api.Contract.CpctlException">The kubeconfig can't be used.</exception>
    public Uri? ReadEndpoint() =>
        Array.Find([Paths.AdminKubeconfig, Paths.KubeletKubeconfig], File.Exists) is { } file
            ? ClusterConnectionConfig.FromKubeconfig(file).Endpoints[0]
            : null;

    /// <summary>The node's PKI directory, which kubeadm's configuration calls certificatesDir.</summary>
    public string PkiDirectory => Path.GetDirectoryName(FileOf(ApiServer, "service-account-signing-key-file", "sa.key"))!;

    /// <summary>Reads the cluster's CAs and service-account keys.</summary>
    /// <param name="keepsEtcd">Whether the running etcd members stay. If false, an etcd CA whose key is missing may be replaced.</param>
    public ImportedClusterKeys ReadKeys(bool keepsEtcd, TimeProvider time) =>
        keepsEtcd || File.Exists(EtcdAuthority.Key) || (EtcdService is null && !HasExternalEtcd)
            ? KubeadmPkiReader.Read(PkiDirectory, EtcdAuthority, time.GetUtcNow())
            : KubeadmPkiReader.ReadWithNewEtcdAuthority(PkiDirectory, time);

    /// <summary>The client URLs at which this node's API server reaches etcd.</summary>
    public IReadOnlyList<string> EtcdServers =>
        (ApiServer?.Flag("etcd-servers") ?? Etcd?.Flag("advertise-client-urls") ?? EtcdUrls.Local).Split(',');

    /// <summary>Whether etcd runs on other machines.</summary>
    public bool HasExternalEtcd =>
        Etcd is null && !EtcdServers.Any(server => Uri.TryCreate(server, UriKind.Absolute, out var url) && url.IsLoopback);

    /// <summary>The API server's credentials for etcd; if its manifest is absent, the credentials of the etcd systemd service.</summary>
    public EtcdCredentialFiles EtcdClient =>
        new(
            ClientFile("etcd-cafile", "trusted-ca-file", "etcd/ca.crt"),
            ClientFile("etcd-certfile", "cert-file", "apiserver-etcd-client.crt"),
            ClientFile("etcd-keyfile", "key-file", "apiserver-etcd-client.key")
        );

    /// <summary>The URL of this node's API server, with its advertised address: kubeadm's certificate omits loopback.</summary>
    public Uri? ApiUrl =>
        IPAddress.TryParse(ApiServer?.Flag("advertise-address"), out var address)
        && ushort.TryParse(ApiServer?.Flag("secure-port") ?? $"{ComponentPorts.ApiServer}", out var port)
            ? new Uri($"https://{new IPEndPoint(address, port)}")
            : null;

    /// <summary>Reads the node's manifests and the kubelet's flags.</summary>
    /// <returns>Null if not run as root, if cpctl manages the node, or if it has no control-plane pod and no apiserver.crt.</returns>
    public static KubeadmNode? TryRead(NodePaths paths, IHost host)
    {
        // Skip a node that cpctl manages. Check both its identity file and its file of CA keys, because the node may have lost one.
        if (!host.IsRoot || File.Exists(paths.NodeIdentityFile) || File.Exists(paths.SignersFile))
            return null;

        var node = Read(paths, host);
        return node.Manifests.Any(file => file.Pod?.Component is not null) || File.Exists(Path.Combine(paths.PkiDirectory, "apiserver.crt"))
            ? node
            : null;
    }

    /// <summary>Reads kubeadm's files on a control-plane node or a worker.</summary>
    public static KubeadmNode Read(NodePaths paths, IHost host)
    {
        var kubelet = RunningKubelet.TryRead(paths, host);
        return new KubeadmNode(
            paths,
            kubelet?.Flags["hostname-override"].LastOrDefault()?.ToLowerInvariant() ?? host.HostName.ToLowerInvariant(),
            StaticPodManifestFile.ReadAll(paths)
        )
        {
            Kubelet = kubelet,
        }.WithEtcdService(host);
    }

    /// <summary>The files with the kubelet's flags: kubeadm's file, and the user's override files on Debian and Red Hat.</summary>
    public static IReadOnlyList<string> KubeletFlagFiles(NodePaths paths) =>
        [Path.Combine(paths.KubeletDirectory, "kubeadm-flags.env"), paths.At("/etc/default/kubelet"), paths.At("/etc/sysconfig/kubelet")];

    /// <summary>Returns the path that a component's flag names, or else kubeadm's default path in the PKI directory.</summary>
    internal string FileOf(ComponentPod? pod, string flag, string standard) =>
        pod?.HostFile(flag) is { } file ? Paths.At(file) : Path.Combine(Paths.PkiDirectory, standard);

    private string ClientFile(string flag, string ofService, string standard) =>
        ApiServer is null ? FileOf(EtcdService?.Pod, ofService, standard) : FileOf(ApiServer, flag, standard);

    private KubeadmNode WithEtcdService(IHost host) =>
        Etcd is null && (ApiServer is not null || File.Exists(Paths.AdminKubeconfig))
            ? this with
            {
                EtcdService = SystemdEtcdMember.Find(Paths, host, EtcdServers),
            }
            : this;
}
