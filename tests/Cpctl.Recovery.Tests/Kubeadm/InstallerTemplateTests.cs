using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Cpctl.Bootstrap.Install;
using Cpctl.Bootstrap.Kubeadm;

namespace Cpctl.Recovery.Tests.Kubeadm;

/// <summary>The specs that are derived in place from the settings that installers add to kubeadm's.</summary>
[Trait("Category", "Unit")]
public sealed class InstallerTemplateTests : IDisposable
{
    private const string Server = "kube-apiserver";
    private const string Manager = "kube-controller-manager";
    private const string Policy = "{apiVersion: audit.k8s.io/v1, kind: Policy, rules: [{level: Metadata}]}";

    private readonly StoredKubeadmNode _node = new();

    public InstallerTemplateTests() => _node.SetFlags(Server, "--token-auth-file=");

    public void Dispose() => _node.Dispose();

    [Fact]
    public void Of_Sealos_KeepsTheImageShimAndTheAuditLog()
    {
        _node.Mount(Server, "audit", "/etc/kubernetes");
        _node.Mount(Server, "audit-log", "/var/log/kubernetes");
        _node.Write("/etc/kubernetes/policy.yml", Policy);
        _node.SetFlags(Server, "--audit-policy-file=/etc/kubernetes/policy.yml", "--audit-log-path=/var/log/kubernetes/audit.log");
        Kubelet("--runtime-request-timeout=15m --image-service-endpoint=unix:///run/shim.sock", "healthzBindAddress: 0.0.0.0");

        var spec = Derive();

        Assert.Equal("unix:///run/shim.sock", $"{spec["kubelet"]!["extraArgs"]!["image-service-endpoint"]}");
        Assert.Equal("/mnt/audit-log/audit.log", $"{spec["apiServer"]!["extraArgs"]!["audit-log-path"]}");
        Assert.DoesNotContain("/etc/kubernetes", HostPaths(spec), StringComparer.Ordinal);
    }

    [Fact]
    public void Of_KubeKeyOnIpv6_BindsWhereTheProbesAsk()
    {
        _node.Mount(Manager, "host-time", "/etc/localtime");
        _node.SetFlags(Manager, "--bind-address=::1", "--cluster-signing-duration=87600h");
        Kubelet("--cgroup-driver=systemd", "evictionSoft: {memory.available: 10%}\nevictionSoftGracePeriod: {memory.available: 2m}");

        var spec = Derive();

        Assert.Null(spec["controllerManager"]!["extraArgs"]!["bind-address"]);
        Assert.Equal("87600h", $"{spec["controllerManager"]!["extraArgs"]!["cluster-signing-duration"]}");
        Assert.Equal("10%", $"{spec["kubelet"]!["evictionSoft"]!["memory.available"]}");
    }

    [Fact]
    public void Of_ClusterApi_SharesTheCloudProviderButNotTheMachinesId()
    {
        _node.SetFlags(Manager, "--cloud-provider=external", "--allocate-node-cidrs=false");
        Kubelet("--cloud-provider=external --provider-id=vsphere://42 --config-dir=/etc/kubelet.d", "");

        Assert.Equal("""{"extraArgs":{"cloud-provider":"external"}}""", Derive()["kubelet"]!.ToJsonString());
    }

    [Theory]
    [InlineData("172.28.0.150", "0.0.0.0")]
    [InlineData("::1", null)]
    public void Of_HardenedKubespray_KeepsItsVolumesAndTheHealthEndpoint(string health, string? expected)
    {
        _node.Mount(Server, "audit-logs", "/var/log/kubernetes/audit", "/var/log");
        _node.Mount(Server, "trust", "/opt/trust");
        _node.Mount(Server, "trust-certs", "/opt/trust/certs");
        _node.SetFlags(Server, "--audit-log-path=/var/log/server.json", "--request-timeout=120s", "--profiling=False");
        Kubelet("", $"healthzBindAddress: '{health}'\nserverTLSBootstrap: true\nprotectKernelDefaults: true\nreadOnlyPort: 0");

        var spec = Derive();

        Assert.Equal(expected, (string?)spec["kubelet"]!["healthzBindAddress"]);
        Assert.Equal(["/var/log/kubernetes/audit", "/opt/trust"], HostPaths(spec).TakeLast(2));
    }

    [Theory]
    [InlineData(10, true, 21, 0)]
    [InlineData(60, true, 1, 0)]
    [InlineData(60, false, 100, 21)]
    public void Of_KubeKeyListsEveryHost_DropsOnlyWhatCertSansCannotHold(int count, bool knowsWorkers, int kept, int lost)
    {
        string[] workers = [.. Enumerable.Range(1, count).Select(number => FormattableString.Invariant($"w{number}"))];
        var names = new SubjectAlternativeNameBuilder();
        foreach (var name in workers.SelectMany(one => new[] { one, $"{one}.cluster.local" }).Append("api.example.org"))
            names.AddDnsName(name);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=kube-apiserver", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(names.Build());
        using var certificate = request.CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddDays(1));
        _node.Write("/etc/kubernetes/pki/apiserver.crt", certificate.ExportCertificatePem());

        var derived = SpecFromKubeadmNode.Of(_node.Read(), endpoint: null, inPlace: true, knowsWorkers ? workers : null);

        Assert.Equal(kept, derived.Fields["certSANs"]!.AsArray().Count);
        Assert.Equal(lost, derived.LeftOut.Count(line => line.EndsWith("spec.certSANs is full", StringComparison.Ordinal)));
    }

    private static IEnumerable<string> HostPaths(JsonObject spec) =>
        spec["apiServer"]!["extraVolumes"]!.AsArray().Select(volume => $"{volume!["hostPath"]}");

    private void Kubelet(string flags, string configuration)
    {
        _node.Write("/etc/systemd/system/kubelet.service", $"[Service]\nExecStart=/usr/bin/kubelet --config=/etc/site.yaml {flags}\n");
        _node.Write("/etc/site.yaml", $"cgroupDriver: systemd\n{configuration}");
    }

    private JsonObject Derive()
    {
        var derived = SpecFromKubeadmNode.Of(_node.Read(), new Uri("https://apiserver.cluster.local:6443"), inPlace: true);
        Assert.Empty(derived.LeftOut);
        Assert.Empty(ConfigFile.ForeignClusterProblems(derived.Fields));
        return derived.Fields;
    }
}
