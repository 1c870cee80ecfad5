using System.Text.Json.Nodes;
using Cpctl.Bootstrap.Install;
using Cpctl.Bootstrap.Kubeadm;

namespace Cpctl.Recovery.Tests.Kubeadm;

[Trait("Category", "Unit")]
public sealed class SpecFromKubeadmNodeTests : IDisposable
{
    private const string Pki = "/etc/kubernetes/pki";
    private const string Server = "kube-apiserver";
    private const string Manager = "kube-controller-manager";

    private readonly StoredKubeadmNode _node = new();

    public SpecFromKubeadmNodeTests() => _node.SetFlags(Server, "--token-auth-file=");

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData(Server, "", "certSANs", """["api.example.org"]""")]
    [InlineData(Server, "", "controlPlaneEndpoint", "\"lb.example.org:443\"")]
    [InlineData(Server, "", "encryption.resources", """["configmaps"]""")]
    [InlineData(Server, "", "apiServer.auditPolicy.rules", """[{"level":"None"}]""")]
    [InlineData(Server, "", "apiServer.extraArgs", """{"audit-log-path":"-","service-node-port-range":"20000-32767"}""")]
    [InlineData(
        Server,
        "--service-account-issuer=https://a --service-account-issuer=https://b",
        "apiServer.serviceAccountIssuers",
        """["https://a","https://b"]"""
    )]
    [InlineData(Server, "--api-audiences=a,b", "apiServer.extraArgs.api-audiences", "\"a,b\"")]
    [InlineData(Server, "--max-requests-inflight=800", "apiServer.maxRequestsInflight", "800")]
    [InlineData(
        Server,
        "--oidc-client-id=k --oidc-issuer-url=https://id.example.org --oidc-required-claim=a=b",
        "apiServer.oidc",
        """{"issuerURL":"https://id.example.org","clientID":"k","requiredClaims":{"a":"b"}}"""
    )]
    [InlineData(Manager, "--feature-gates=ImageVolume=true", "apiServer.featureGates", """{"ImageVolume":true}""")]
    [InlineData(Manager, "--allocate-node-cidrs= --cluster-cidr=", "controllerManager.extraArgs", """{"allocate-node-cidrs":"false"}""")]
    [InlineData("kube-scheduler", "--bind-address=0.0.0.0", "scheduler.extraArgs", """{"bind-address":"0.0.0.0"}""")]
    [InlineData(
        "etcd",
        "--heartbeat-interval=500 --election-timeout=5000",
        "etcd",
        """{"version":"3.5.30","electionTimeout":"5000ms","heartbeatInterval":"500ms"}"""
    )]
    [InlineData("etcd", "--auto-compaction-retention=8", "etcd.autoCompactionRetention", "\"8h\"")]
    [InlineData("etcd", "--listen-metrics-urls=http://0.0.0.0:2381", "etcd.extraArgs.listen-metrics-urls", "\"http://0.0.0.0:2381\"")]
    public void Of_Flags_BecomeFieldsAndNothingIsLeftOut(string component, string flags, string field, string expected)
    {
        _node.SetFlags(component, flags.Split(' ', StringSplitOptions.RemoveEmptyEntries));

        var derived = Derive();

        Assert.Empty(derived.LeftOut);
        Assert.Equal(expected, field.Split('.').Aggregate((JsonNode?)derived.Fields, (node, name) => node?[name])?.ToJsonString());
    }

    [Theory]
    [InlineData(Server, "--authorization-mode=Node,Webhook")]
    [InlineData(Server, "--anonymous-auth=false")]
    [InlineData(Server, $"--client-ca-file={Pki}/two-authorities.crt")]
    [InlineData(Server, $"--audit-policy-file={Pki}/missing.yaml")]
    [InlineData(Server, $"--audit-policy-file={Pki}/sa.pub")]
    [InlineData(Server, "--max-requests-inflight=many")]
    [InlineData(Server, "--cors-allowed-origins=a --cors-allowed-origins=b")]
    [InlineData(Manager, "--bind-address=172.28.0.150")]
    [InlineData("etcd", "--unsafe-no-fsync=true")]
    public void Of_FlagThatNoSpecCanSay_IsListedAndChangesNothingElse(string component, string flags)
    {
        var name = flags.Split('=')[0];
        _node.SetFlags(component, $"{name}=");
        var without = Derive().Fields;
        _node.SetFlags(component, flags.Split(' '));

        var derived = Derive();

        Assert.StartsWith($"{name} of {component}: ", Assert.Single(derived.LeftOut), StringComparison.Ordinal);
        Assert.Equal(without.ToJsonString(), derived.Fields.ToJsonString());
    }

    [Fact]
    public void Of_PluginThatNeedsAKubeconfig_IsLeftOutAndTheOthersKeepTheirSettings()
    {
        _node.Write(
            $"{Pki}/limits.yaml",
            "{apiVersion: eventratelimit.admission.k8s.io/v1alpha1, kind: Configuration, limits: [{type: Server, qps: 5, burst: 9}]}"
        );
        _node.Write(
            $"{Pki}/admission.yaml",
            """
            apiVersion: apiserver.config.k8s.io/v1
            kind: AdmissionConfiguration
            plugins:
            - {name: EventRateLimit, path: limits.yaml}
            - {name: ImagePolicyWebhook, configuration: {imagePolicy: {kubeConfigFile: /etc/images.conf}}}
            """
        );
        _node.SetFlags(
            Server,
            $"--admission-control-config-file={Pki}/admission.yaml",
            "--enable-admission-plugins=EventRateLimit,ImagePolicyWebhook"
        );

        var derived = Derive();

        Assert.Equal(2, derived.LeftOut.Count(line => line.Contains("ImagePolicyWebhook", StringComparison.Ordinal)));
        Assert.Equal("""["EventRateLimit"]""", derived.Fields["apiServer"]!["enableAdmissionPlugins"]!.ToJsonString());
        var plugin = Assert.Single(derived.Fields["apiServer"]!["admissionConfiguration"]!["plugins"]!.AsArray())!;
        Assert.Equal("5", $"{plugin["configuration"]!["limits"]![0]!["qps"]}");
    }

    [Theory]
    [InlineData("cpctl.local/etcd:3.5.21-0", "3.5.21-0", null)]
    [InlineData("quay.io/coreos/etcd:v3.5.21", "3.5.21", "quay.io/coreos/etcd:v3.5.21")]
    [InlineData("quay.io/coreos/etcd:v3.5.1", null, null)]
    public void Of_ImageOfEtcd_IsKeptUnlessItsReleaseLosesData(string image, string? version, string? named)
    {
        _node.Edit("etcd", spec => spec["containers"]![0]!["image"] = image);

        var derived = Derive();

        Assert.Equal((version, named), ((string?)derived.Fields["etcd"]?["version"], (string?)derived.Fields["images"]?["etcd"]));
        Assert.Equal(version is null ? 1 : 0, derived.LeftOut.Count);
    }

    [Fact]
    public void Of_SidecarAndFlagsOfTheKubelet_AreListed()
    {
        _node.Edit(Server, spec => spec["containers"]!.AsArray().Add(new JsonObject { ["name"] = "proxy" }));
        _node.Write("/etc/default/kubelet", "# --old=1\nKUBELET_EXTRA_ARGS=--cloud-provider=external --node-ip=10.0.0.1\n");

        Assert.Equal(
            ["the container proxy of kube-apiserver", "--cloud-provider of the kubelet"],
            Derive().LeftOut.Select(line => line.Split(':')[0])
        );
    }

    [Theory]
    [InlineData(Server, "--anonymous-auth=True --bind-address=:: --endpoint-reconciler-type=lease --service-account-lookup=True")]
    [InlineData("etcd", "--initial-cluster-token=k8s_etcd --proxy=off --enable-v2=false --client-cert-auth=True")]
    public void Of_FlagsThatSayWhatHappensAnyway_ChangeNothing(string component, string flags)
    {
        var without = Derive().Fields;
        _node.SetFlags(component, flags.Split(' '));

        var derived = Derive();

        Assert.Empty(derived.LeftOut);
        Assert.Equal(without.ToJsonString(), derived.Fields.ToJsonString());
    }

    [Theory]
    [InlineData("{enabled: true, conditions: [{path: /livez}, {path: /readyz}]}", 0)]
    [InlineData("{enabled: false}", 1)]
    public void Of_AuthenticationFileWithAnonymous_KeepsTheProvider(string anonymous, int losses)
    {
        _node.Write(
            $"{Pki}/authentication.yaml",
            $$"""
            apiVersion: apiserver.config.k8s.io/v1beta1
            kind: AuthenticationConfiguration
            jwt:
            - issuer: {url: "https://id.example.org", audiences: [kubernetes]}
              claimMappings: {username: {claim: sub, prefix: "staff:"} }
            anonymous: {{anonymous}}
            """
        );
        _node.SetFlags(Server, $"--authentication-config={Pki}/authentication.yaml");

        var derived = Derive();

        Assert.Equal(losses, derived.LeftOut.Count);
        Assert.Single(derived.Fields["apiServer"]!["authenticationConfiguration"]!["jwt"]!.AsArray());
    }

    [Fact]
    public void Of_KubeletWithAnInstallersUnit_HasItsSettingsButNotItsAddress()
    {
        _node.Write(
            "/etc/systemd/system/kubelet.service",
            "[Service]\nExecStart=/usr/bin/kubelet --config=/etc/site.yaml --config-dir /etc/site.d --max-pods=200 --kube-reserved=cpu=1\n"
        );
        _node.Write("/etc/site.yaml", "cgroupDriver: systemd\nclusterDomain: site.local\naddress: 10.0.0.1\nkubeReserved: {cpu: 2m}");
        _node.Write("/etc/site.d/10.conf", "maxPods: 50\nseccompDefault: true");

        var derived = Derive(inPlace: true);

        Assert.Empty(derived.LeftOut);
        Assert.Equal("site.local", $"{derived.Fields["networking"]!["dnsDomain"]}");
        Assert.Equal("""{"maxPods":200,"seccompDefault":true,"kubeReserved":{"cpu":"1"}}""", derived.Fields["kubelet"]!.ToJsonString());
        Assert.Equal("10.0.0.1", $"{KubeletSettings.InPlace(_node.Read(), derived.Fields).Fields["kubelet"]!["address"]}");
    }

    [Fact]
    public void Read_RuntimeInTheKubeletsConfiguration_IsFound() =>
        Assert.Equal("/run/containerd/containerd.sock", _node.Read().RuntimeSocket);

    [Theory]
    [InlineData("/etc/hooks", "/etc/hooks")]
    [InlineData("/etc/kubernetes/hooks", "/mnt/hooks")]
    public void Of_InPlace_FlagKeepsItsFileThroughAVolume(string directory, string mounted)
    {
        _node.Write($"{directory}/audit.conf", "kind: Config");
        _node.SetFlags(Server, $"--audit-webhook-config-file={directory}/audit.conf");
        _node.Mount(Server, "hooks", directory);

        var derived = Derive(inPlace: true);

        Assert.Empty(derived.LeftOut);
        Assert.Equal($"{mounted}/audit.conf", $"{derived.Fields["apiServer"]!["extraArgs"]!["audit-webhook-config-file"]}");
        var volume = Assert.Single(derived.Fields["apiServer"]!["extraVolumes"]!.AsArray(), one => $"{one!["name"]}" == "hooks")!;
        Assert.Equal((directory, mounted), ($"{volume["hostPath"]}", $"{volume["mountPath"]}"));
        Assert.False((bool)derived.Fields["apiServer"]!["verifyKubelets"]!);
        Assert.Contains(Derive().LeftOut, line => line.StartsWith("--audit-webhook-config-file", StringComparison.Ordinal));
    }

    private SpecFromKubeadmNode Derive(bool inPlace = false)
    {
        var derived = SpecFromKubeadmNode.Of(_node.Read(), new Uri("https://lb.example.org"), inPlace);
        Assert.Empty(ConfigFile.ForeignClusterProblems(derived.Fields));
        return derived;
    }
}
