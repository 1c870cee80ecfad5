using Cpctl.Bootstrap.Kubeadm;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Tests.Host;

namespace Cpctl.Recovery.Tests.Kubeadm;

[Trait("Category", "Unit")]
public sealed class EtcdServiceTests : IDisposable
{
    private const string Unit = "/etc/systemd/system/etcd.service";
    private const string Url = "https://10.0.0.1:2379";

    private readonly StoredKubeadmNode _node = new();
    private readonly FakeHost _host = new() { HostName = "k1" };

    public EtcdServiceTests()
    {
        File.Delete(_node.Paths.Manifest("etcd"));
        _node.SetFlags("kube-apiserver", "--token-auth-file=", $"--etcd-servers=https://10.0.0.2:2379,{Url}");
        _host.Answers["--version"] = "etcd Version: 3.5.30";
    }

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData("EnvironmentFile=-/etc/%p.env\nExecStart=/bin/etcd", $"ETCD_LISTEN_CLIENT_URLS=\"{Url}\"\nETCD_DATA_DIR=/d", "/d")]
    [InlineData("EnvironmentFile=/etc/etcd.env\nExecStart=/bin/etcd \\\n $ARGS", $"ARGS=--listen-client-urls {Url}", "/default.etcd")]
    [InlineData("Environment=ETCD_DATA_DIR=/%H\nExecStart=/bin/etcd --listen-client-urls=https://0.0.0.0:2379", "", "/k1")]
    [InlineData("ExecStart=/bin/etcd --data-dir /no --config-file /etc/etcd.env", $"listen-client-urls: {Url}\ndata-dir: /d", "/d")]
    [InlineData("ExecStart=/bin/etcd --listen-client-urls=https://10.0.0.1:2383", "", null)]
    [InlineData("ExecStart=/bin/etcd", "", null)]
    public void Read_StoppedService_IsTheNodesMemberIfTheApiServerUsesIt(string unit, string file, string? directory)
    {
        _node.Write(Unit, $"[Service]\n{unit}\n");
        _node.Write("/etc/etcd.env", file);

        var node = KubeadmNode.Read(_node.Paths, _host);

        Assert.Equal(directory, node.Etcd?.HostFile("data-dir"));
        Assert.Equal(directory is null, node.HasExternalEtcd);
    }

    [Fact]
    public void Read_WithoutTheApiServersManifest_UsesTheServicesCredentialsAndKnowsThoseOfEtcdctl()
    {
        File.Delete(_node.Paths.Manifest("kube-apiserver"));
        const string Files = "--trusted-ca-file=/ssl/ca.pem --cert-file=/ssl/member.pem --key-file=/ssl/member-key.pem";
        _node.Write(Unit, $"[Service]\nEnvironment=ETCDCTL_CERT=/ssl/admin.pem\nExecStart=/bin/etcd --listen-client-urls={Url} {Files}\n");
        _node.Write("/ssl/admin.pem", "");

        var node = KubeadmNode.Read(_node.Paths, _host);

        Assert.Equal(
            ["/ssl/ca.pem", "/ssl/member.pem", "/ssl/member-key.pem"],
            new[] { node.EtcdClient.Authority, node.EtcdClient.Certificate, node.EtcdClient.Key }.Select(_node.Paths.OnNode)
        );
        Assert.Contains(KubeadmCertificates.Of(node), file => file.Path == _node.Paths.At("/ssl/admin.pem"));
    }

    [Fact]
    public void Read_RunningServiceWithItsOwnAuthority_GivesKeysAndSpec()
    {
        var (certificate, key) = (_node.Paths.At("/etc/ssl/etcd/ssl/ca.pem"), _node.Paths.At("/etc/ssl/etcd/ssl/ca-key.pem"));
        Directory.CreateDirectory(_node.Paths.At("/etc/ssl/etcd/ssl"));
        File.Move(Path.Combine(_node.Paths.PkiDirectory, "etcd/ca.crt"), certificate);
        File.Move(Path.Combine(_node.Paths.PkiDirectory, "etcd/ca.key"), key);
        _node.Write(Unit, "[Service]\nUser=etcd\n");
        _node.Write("/proc/7/environ", "ETCD_TRUSTED_CA_FILE=/etc/ssl/etcd/ssl/ca.pem\0ETCD_PROXY=off\0ETCD_SNAPSHOT_COUNT=1\0");
        _host.Processes.Add(new RunningProcess(7, ["/bin/etcd", "--snapshot-count=20000", "--listen-client-urls", Url], "etcd.service"));

        var node = KubeadmNode.Read(_node.Paths, _host);

        Assert.Equal(("etcd.service", "3.5.30", "etcd"), (node.EtcdService!.Unit, node.EtcdService.Version, node.EtcdService.User));
        Assert.Equal((certificate, key), node.EtcdAuthority);
        Assert.Empty(node.ReadKeys(keepsEtcd: true, StoredKubeadmNode.Time).Problems);
        var derived = SpecFromKubeadmNode.Of(node, new Uri("https://127.0.0.1:6443"), inPlace: true);
        Assert.Equal(("3.5.30-0", "20000"), ($"{derived.Fields["etcd"]!["version"]}", $"{derived.Fields["etcd"]!["snapshotCount"]}"));
        Assert.DoesNotContain(derived.LeftOut, loss => loss.Contains("of etcd", StringComparison.Ordinal));
        Assert.DoesNotContain(derived.LeftOut, loss => loss.StartsWith("the endpoint", StringComparison.Ordinal));
    }
}
