namespace Cpctl.Bootstrap.Kubeadm;

/// <summary>Lists the certificates and kubeconfigs of a kubeadm node, wherever its manifests have them.</summary>
public static class KubeadmCertificates
{
    public static IReadOnlyList<CertificateFile> Of(KubeadmNode node)
    {
        var (server, etcd) = (node.ApiServer, node.Etcd);
        var cluster = node.FileOf(server, "client-ca-file", "ca.crt");
        var proxy = node.FileOf(server, "requestheader-client-ca-file", "front-proxy-ca.crt");
        var etcdAuthority = node.EtcdClient.Authority;
        List<CertificateFile> files =
        [
            new("ca", cluster, CertificateRenewer.Rotation),
            new("front-proxy-ca", proxy, CertificateRenewer.Rotation),
            new("etcd-ca", etcdAuthority, CertificateRenewer.Rotation),
            Leaf("apiserver", server, "tls-cert-file", "apiserver.crt", cluster),
            Leaf("apiserver-kubelet-client", server, "kubelet-client-certificate", "apiserver-kubelet-client.crt", cluster),
            Leaf("front-proxy-client", server, "proxy-client-cert-file", "front-proxy-client.crt", proxy),
            Leaf("apiserver-etcd-client", server, "etcd-certfile", "apiserver-etcd-client.crt", etcdAuthority),
            Kubeconfig("admin.conf"),
            Kubeconfig("controller-manager.conf"),
            Kubeconfig("scheduler.conf"),
            Kubelet(node.Paths.KubeletKubeconfig, cluster),
        ];

        // If etcd is not a kubeadm static pod, list only the certificates that flags name: such an etcd may serve without TLS.
        var hasPod = node is { HasExternalEtcd: false, EtcdService: null };
        if (!hasPod && server?.Flag("etcd-cafile") is null)
            files.RemoveAll(file => file.Name is "etcd-ca" or "apiserver-etcd-client" && !File.Exists(file.Path));
        if (hasPod || etcd?.Flag("cert-file") is not null)
            files.Add(Leaf("etcd-server", etcd, "cert-file", "etcd/server.crt", etcdAuthority));
        if (hasPod || etcd?.Flag("peer-cert-file") is not null)
            files.Add(Leaf("etcd-peer", etcd, "peer-cert-file", "etcd/peer.crt", etcdAuthority));
        if (etcd?.Flag("peer-client-cert-file") is not null)
            files.Add(Leaf("etcd-peer-client", etcd, "peer-client-cert-file", "etcd/peer.crt", etcdAuthority));
        if (node.EtcdService?.EtcdctlCertificate is { } admin && File.Exists(node.Paths.At(admin)))
            files.Add(new("etcdctl", node.Paths.At(admin), CertificateRenewer.Issuer));

        // These files are optional: no component needs the first two, and only a kubelet with serverTLSBootstrap has the third.
        CertificateFile[] optional =
        [
            Kubeconfig("super-admin.conf"),
            Signed("etcd-healthcheck-client", Path.Join(Path.GetDirectoryName(etcdAuthority), "healthcheck-client.crt"), etcdAuthority),
            new("kubelet-server", Path.Combine(node.Paths.KubeletPkiDirectory, "kubelet-server-current.pem"), CertificateRenewer.Kubelet),
        ];
        return [.. files, .. optional.Where(file => File.Exists(file.Path))];

        // Describes a leaf certificate. `kubeadm certs renew` can renew it only if the file has kubeadm's standard name.
        CertificateFile Leaf(string name, ComponentPod? pod, string flag, string standard, string authority) =>
            node.FileOf(pod, flag, standard) is var path && path.EndsWith($"/{standard}", StringComparison.Ordinal)
                ? Signed(name, path, authority)
                : new(name, path, CertificateRenewer.Issuer);

        CertificateFile Kubeconfig(string name) => Signed(name, Path.Combine(node.Paths.KubernetesDirectory, name), cluster);
    }

    private static CertificateFile Signed(string name, string path, string authority) =>
        new(
            name,
            path,
            File.Exists(Path.ChangeExtension(authority, ".key")) ? CertificateRenewer.Kubeadm : CertificateRenewer.Issuer,
            authority
        );

    /// <summary>The kubelet's client certificate. The kubelet renews it only if kubelet.conf points to the file that it rotates.</summary>
    private static CertificateFile Kubelet(string path, string authority) =>
        new(
            "kubelet.conf",
            path,
            File.Exists(path) && File.ReadAllText(path).Contains("kubelet-client-current.pem", StringComparison.Ordinal)
                ? CertificateRenewer.Kubelet
                : CertificateRenewer.KubeletByHand,
            authority
        );
}

/// <summary>A PEM file or a kubeconfig on a node.</summary>
/// <param name="Name">The certificate's name; on a kubeadm node, the one that <c>kubeadm certs</c> uses.</param>
/// <param name="Authority">The file with the CA that must have signed the certificate; null if any CA is accepted.</param>
public sealed record CertificateFile(string Name, string Path, CertificateRenewer Renewer, string? Authority = null);

/// <summary>Who or what replaces a certificate.</summary>
public enum CertificateRenewer
{
    /// <summary>An administrator renews the certificate with <c>kubeadm certs renew</c>.</summary>
    Kubeadm,

    /// <summary>An external CA, whose key is not on the node, must issue a new certificate.</summary>
    Issuer,

    /// <summary>The certificate is a CA, so an administrator must rotate it.</summary>
    Rotation,

    /// <summary>The kubelet renews the certificate automatically.</summary>
    Kubelet,

    /// <summary>An administrator must replace the certificate: it is embedded in kubelet.conf, which kubeadm does not renew.</summary>
    KubeletByHand,

    /// <summary>cpctl's agent renews the certificate automatically.</summary>
    Agent,
}
