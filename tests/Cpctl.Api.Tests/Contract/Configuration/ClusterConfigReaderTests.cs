using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Tests.Contract.Configuration;

[Trait("Category", "Unit")]
public sealed class ClusterConfigReaderTests
{
    private const string Head = "apiVersion: cpctl.dev/v1beta1\nkind: ControlPlane\nmetadata:\n  name: cluster\nspec:\n";
    private const int FirstLineOfSpec = 6;

    [Fact]
    public void Read_SmallestFile_FillsInDefaults()
    {
        var result = Read("  version: v1.20.2\n");

        Assert.Empty(result.Problems);
        Assert.Equal("v1.20.2", result.Value!.Spec.Version);
        Assert.Equal("10.244.0.0/16", result.Value.Spec.Networking.PodSubnet);
        Assert.Equal("cluster", result.Value.Metadata.Name);
    }

    [Theory]
    [InlineData("", "has no value")]
    [InlineData("{}", null)]
    [InlineData("null", null)]
    public void Read_PodNetworkWithoutAValue_IsAProblem(string value, string? expected) =>
        Assert.Equal(expected, Read($"  podNetwork: {value}\n  version: v1.20.2\n").Problems.SingleOrDefault()?.What);

    [Fact]
    public void Read_Json_Works()
    {
        var result = ClusterConfigReader.Read(
            """{"apiVersion":"cpctl.dev/v1beta1","kind":"ControlPlane","spec":{"version":"v1.36.2","kubelet":{"failSwapOn":false}}}""",
            "c.json"
        );

        Assert.Empty(result.Problems);
        Assert.False(result.Value!.Spec.Kubelet!.Configuration!["failSwapOn"]!.GetValue<bool>());
    }

    [Theory]
    [InlineData(CpctlApiGroup.Current, 0)]
    [InlineData(CpctlApiGroup.Earlier, 1)]
    public void Read_EitherApiVersion_IsTheSameObjectAndTheEarlierHasANote(string version, int notes)
    {
        var text = Head.Replace(CpctlApiGroup.Current, version, StringComparison.Ordinal) + "  version: v1.20.2\n";

        var result = ClusterConfigReader.Read(text, "c.yaml");

        Assert.Equal(CpctlApiGroup.Requested, result.Value!.ApiVersion);
        Assert.Equal(notes, result.Notes.Count);
        Assert.All(result.Notes, note =>
            Assert.StartsWith("c.yaml:1:13: apiVersion: is cpctl.dev/v1alpha1; ", note.ToString(), StringComparison.Ordinal)
        );
    }

    [Fact]
    public void Read_ObjectFromACluster_IgnoresStatusAndServerMetadata()
    {
        var result = ClusterConfigReader.Read(
            Head.Replace("  name: cluster", "  name: cluster\n  uid: abc\n  generation: 4\n  managedFields: []", StringComparison.Ordinal)
                + "  version: v1.20.2\nstatus:\n  anything: 1\n",
            "c.yaml"
        );

        Assert.Empty(result.Problems);
    }

    [Fact]
    public void Read_EmptySections_CountAsAbsent()
    {
        var result = Read("  version: v1.20.2\n  etcd:\n  networking:\n    podSubnet:\n");

        Assert.Empty(result.Problems);
        Assert.Equal("100ms", result.Value!.Spec.Etcd.HeartbeatInterval);
    }

    // Each row: a line under spec, then path, column, and words of the message.
    [Theory]
    [InlineData("  podSubnet: 10.0.0.0/8", "spec.podSubnet", 3, "is not a field")]
    [InlineData("  networking: {podsubnet: 10.0.0.0/16}", "spec.networking.podsubnet", 16, "Did you mean podSubnet?")]
    [InlineData("  etcd: {snapshotCount: many}", "spec.etcd.snapshotCount", 25, "an integer from 100 to 1000000")]
    [InlineData("  etcd: {snapshotCount: 1}", "spec.etcd.snapshotCount", 25, "out of range")]
    [InlineData("  etcd: {quotaBackendBytes: 1.5}", "spec.etcd.quotaBackendBytes", 29, "the number 1.5")]
    [InlineData("  etcd: {snapshotCount: 3000000000}", "spec.etcd.snapshotCount", 25, "out of range")]
    [InlineData("  etcd: [1]", "spec.etcd", 9, "is a list")]
    [InlineData("  etcd: {version: 3.5}", "spec.etcd.version", 19, "Write 3.5.x")]
    [InlineData("  etcd: {version: 3.3.10}", "spec.etcd.version", 19, "etcd 3.4 to 3.7")]
    [InlineData("  rollout: {paused: yes}", "spec.rollout.paused", 21, "true or false")]
    [InlineData("  encryption: {provider: aescbc}", "spec.encryption.provider", 26, "one of secretbox, aesgcm")]
    [InlineData("  certificates: {keyAlgorithm: ECDSA-P25}", "spec.certificates.keyAlgorithm", 32, "Did you mean ECDSA-P256?")]
    [InlineData("  rollout: {verifyTimeout: 5 minutes}", "spec.rollout.verifyTimeout", 28, "a duration such as")]
    [InlineData("  controlPlaneEndpoint: api.example.org", "spec.controlPlaneEndpoint", 25, "host:port")]
    [InlineData("  controlPlaneEndpoint: api.example.org:66000", "spec.controlPlaneEndpoint", 25, "1 to 65535")]
    [InlineData("  controlPlaneEndpoint: 10.0.0.300:6443", "spec.controlPlaneEndpoint", 25, "not an IPv4 address")]
    [InlineData("  controlPlaneEndpoint: 10.96.1.1:6443", "spec.controlPlaneEndpoint", 25, "service subnet")]
    [InlineData("  certSANs: [ok.example.org, 'a b']", "spec.certSANs[1]", 30, "a DNS name or an IP address")]
    [InlineData("  certSANs: [a.example.org, A.example.org]", "spec.certSANs[1]", 29, "twice")]
    [InlineData("  networking: {podSubnet: 10.0.0.1/16}", "spec.networking.podSubnet", 27, "Did you mean 10.0.0.0/16?")]
    [InlineData("  networking: {podSubnet: 10.0.0.0/40}", "spec.networking.podSubnet", 27, "not an address range")]
    [InlineData("  networking: {podSubnet: 10.0.0.0/25}", "spec.networking.podSubnet", 27, "too small")]
    [InlineData("  virtualIP: {address: 10.0.0}", "spec.virtualIP.address", 24, "not an IP address")]
    [InlineData("  virtualIP: {address: '10.0.0.1,10.0.0.2'}", "spec.virtualIP.address", 24, "two addresses of one family")]
    [InlineData("  virtualIP: {address: 'fe80::1'}", "spec.virtualIP.address", 24, "link-local")]
    [InlineData("  virtualIP: {address: 10.96.0.9}", "spec.virtualIP.address", 24, "inside the cluster's own range 10.96.0.0/12")]
    [InlineData("  networking: {podSubnet: 10.100.0.0/16}", "spec.networking.serviceSubnet", 3, "overlaps spec.networking.podSubnet")]
    [InlineData("  networking: {serviceSubnet: 12.0.0.0/8}", "spec.networking.serviceSubnet", 31, "too large")]
    [InlineData("  networking: {serviceSubnet: 10.0.0.0/29}", "spec.networking.serviceSubnet", 31, "too small")]
    [InlineData("  networking: {podSubnet: 127.0.0.0/16}", "spec.networking.podSubnet", 27, "loopback")]
    [InlineData("  networking: {podSubnet: 'fd00::/56'}", "spec.networking.serviceSubnet", 3, "other address families")]
    [InlineData("  etcd: {electionTimeout: 400ms}", "spec.etcd.electionTimeout", 27, "at least 500ms")]
    [InlineData("  etcd: {electionTimeout: 2m}", "spec.etcd.electionTimeout", 27, "above 50s")]
    [InlineData("  etcd: {heartbeatInterval: 100.5ms}", "spec.etcd.heartbeatInterval", 29, "whole milliseconds")]
    [InlineData("  certificates: {leafValidity: 100000h}", "spec.certificates.leafValidity", 32, "longer than authorityValidity")]
    [InlineData("  certificates: {renewBefore: 8000h}", "spec.certificates.renewBefore", 31, "half of leafValidity")]
    [InlineData("  certificates: {rotateEvery: {etcd: 5s}}", "spec.certificates.rotateEvery.etcd", 38, "from 1m to")]
    [InlineData("  certificates: {rotateEvery: {serviceAccount: 1h}}", "spec.certificates.rotateEvery.serviceAccount", 48, "from 25h to")]
    [InlineData("  certificates: {leafValidity: 99999999999h}", "spec.certificates.leafValidity", 32, "not a usable duration")]
    [InlineData(
        "  updates: {source: 'https://r.example/i', publicKeys: [RWSknsp4FkvhB3883oWjgvEhztGO1mfQnYXXbIH2vr1WZhqfrEkFkCyC], soakDuration: 9999h}",
        "spec.updates.soakDuration",
        130,
        "from 0s to"
    )]
    [InlineData("  rollout: {minReadySeconds: 200}", "spec.rollout.minReadySeconds", 30, "verifyTimeout")]
    [InlineData(
        "  apiServer: {disableAdmissionPlugins: [NodeRestriction]}",
        "spec.apiServer.disableAdmissionPlugins[0]",
        41,
        "can't be disabled"
    )]
    [InlineData("  apiServer: {featureGates: {A: 'true'}}", "spec.apiServer.featureGates.A", 33, "true or false")]
    [InlineData("  apiServer: {extraArgs: {--v: '4'}}", "spec.apiServer.extraArgs.--v", 32, "Write v:")]
    [InlineData("  apiServer: {extraArgs: {v: 4}}", "spec.apiServer.extraArgs.v", 30, "in quotes: \"4\"")]
    [InlineData("  apiServer: {extraArgs: {event-ttl: 2h}}", "spec.apiServer.extraArgs.event-ttl", 38, "spec.apiServer.eventTTL")]
    [InlineData("  etcd: {extraArgs: {unsafe-no-fsync: 'true'}}", "spec.etcd.extraArgs.unsafe-no-fsync", 39, "set by cpctl")]
    [InlineData(
        "  etcd: {extraEnv: {ETCD_FORCE_NEW_CLUSTER: 'true'}}",
        "spec.etcd.extraEnv.ETCD_FORCE_NEW_CLUSTER",
        45,
        "Use spec.etcd.extraArgs"
    )]
    [InlineData("  apiServer: {extraEnv: {1A: b}}", "spec.apiServer.extraEnv.1A", 30, "not the name of an environment variable")]
    [InlineData("  apiServer: {extraFiles: {../a: b}}", "spec.apiServer.extraFiles[\"../a\"]", 34, "not a file name")]
    [InlineData("  apiServer: {extraFilesFrom: [{}]}", "spec.apiServer.extraFilesFrom[0]", 32, "names no object")]
    [InlineData("  apiServer: {extraFilesFrom: [{secret: a, configMap: a}]}", "spec.apiServer.extraFilesFrom[0]", 32, "names two objects")]
    [InlineData("  etcd: {extraFilesFrom: [{secret: a}, {configMap: a}, {secret: a}]}", "spec.etcd.extraFilesFrom[2]", 56, "given twice")]
    [InlineData("  images: {apiServer: 'r/kube-apiserver:v1.21.0@sha256:5f1e'}", "spec.images.apiServer", 23, "spec.version is v1.20.2")]
    [InlineData("  images: {scheduler: 'r:5000/kube-scheduler@sha256:5f1e'}", "spec.images.scheduler", 23, "NAME:v1.20.2@sha256:")]
    [InlineData("  images: {etcd: 'r/etcd:3.4.23-0'}", "spec.images.etcd", 18, "set spec.etcd.version to 3.4.23")]
    [InlineData(
        "  scheduler: {extraVolumes: [{name: a, hostPath: /a, mountPath: /etc/kubernetes/b}]}",
        "spec.scheduler.extraVolumes[0].mountPath",
        65,
        "overlaps /etc/kubernetes"
    )]
    [InlineData(
        "  scheduler: {extraVolumes: [{name: a, hostPath: /a/../b, mountPath: /b}]}",
        "spec.scheduler.extraVolumes[0].hostPath",
        50,
        "Write the path without them"
    )]
    [InlineData(
        "  scheduler: {extraVolumes: [{name: a, hostPath: /a, mountPath: /b}, {name: a, hostPath: /a, mountPath: /c}]}",
        "spec.scheduler.extraVolumes[1].name",
        77,
        "given twice"
    )]
    [InlineData("  manifests: [{name: a, configMap: A}]", "spec.manifests[0].configMap", 36, "lower-case letters, digits, dashes and dots")]
    [InlineData("  manifests: [{name: a, configMap: a}, {name: a, configMap: b}]", "spec.manifests[1].name", 47, "given twice")]
    [InlineData("  manifests: [{name: kube-proxy, configMap: a}]", "spec.manifests[0].name", 22, "own set")]
    [InlineData("  registries: [{host: a.example.org/team}]", "spec.registries[0].host", 23, "a registry such as registry.example.org")]
    [InlineData("  registries: [{host: team}]", "spec.registries[0].host", 23, "images named team/NAME are images of docker.io")]
    [InlineData("  registries: [{host: a.b}, {host: a.b}]", "spec.registries[1].host", 36, "given twice")]
    [InlineData(
        "  registries: [{host: a.b, mirrors: [mirror]}]",
        "spec.registries[0].mirrors[0]",
        38,
        "such as https://mirror.example.org"
    )]
    [InlineData("  registries: [{host: a.b, mirrors: ['http://b:99999']}]", "spec.registries[0].mirrors[0]", 38, "no recognisable host")]
    [InlineData("  registries: [{host: a.b, ca: PEM}]", "spec.registries[0].ca", 32, "PEM certificates")]
    [InlineData("  scheduler: {extraArgs: {leader-elect: 'false'}}", "spec.scheduler.extraArgs.leader-elect", 41, "set by cpctl")]
    [InlineData("  apiServer: {auditPolicy: {kind: Policy, apiVersion: audit.k8s.io/v1}}", "spec.apiServer.auditPolicy", 28, "no rules")]
    [InlineData("  kubelet: {kind: Kubelet}", "spec.kubelet.kind", 19, "KubeletConfiguration")]
    [InlineData("  kubelet: {staticPodPath: /tmp}", "spec.kubelet.staticPodPath", 28, "set by cpctl")]
    [InlineData("  kubeProxy: {mode: userspace}", "spec.kubeProxy.mode", 21, "one of iptables, ipvs, nftables")]
    [InlineData("  kubeProxy: {mode: nftables}", "spec.kubeProxy.mode", 21, "since v1.31")]
    [InlineData("  kubeProxy: {config: {mode: ipvs}}", "spec.kubeProxy.config.mode", 30, "Use spec.kubeProxy.mode")]
    [InlineData(
        "  kubeProxy: {config: {clientConnection: {kubeconfig: /a}}}",
        "spec.kubeProxy.config.clientConnection.kubeconfig",
        55,
        "set by cpctl"
    )]
    [InlineData("  kubeProxy: {config: {kind: Proxy}}", "spec.kubeProxy.config.kind", 30, "KubeProxyConfiguration")]
    [InlineData(
        "  etcd: {heartbeatInterval: 1s, electionTimeout: 50s, autoCompactionRetention: 8}",
        "spec.etcd.autoCompactionRetention",
        80,
        "Write 0 or a duration"
    )]
    public void Read_OneProblem_IsReportedWithItsPlace(string line, string path, int column, string words)
    {
        var result = Read(line + "\n  version: v1.20.2\n");

        Assert.Null(result.Value);
        var problem = Assert.Single(result.Problems);
        Assert.Equal(path, problem.Path);
        Assert.Equal(new TextPosition(FirstLineOfSpec, column), problem.Position);
        Assert.Contains(words, problem.ToString(), StringComparison.Ordinal);
        Assert.StartsWith($"c.yaml:{FirstLineOfSpec}:{column}: {path}", problem.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("apiServer: 'r:5000/kube-apiserver:v1.20.2'")]
    [InlineData("controllerManager: 'r/kube-controller-manager:v1.20.2-fork.1@sha256:5f1e'")]
    [InlineData("etcd: 'r/etcd@sha256:5f1e'")]
    [InlineData("etcd: 'r/etcd:ours'")]
    public void Read_ImageOfTheVersion_IsTaken(string image) => Assert.Empty(Read($"  version: v1.20.2\n  images: {{{image}}}\n").Problems);

    [Theory]
    [InlineData("v1.19.16")]
    [InlineData("v2.20.0")]
    [InlineData("v1.99999999999.0")]
    [InlineData("v1.20.99999")]
    public void Read_UnsupportedVersion_NamesTheRange(string version)
    {
        var problem = Assert.Single(Read($"  version: {version}\n").Problems);

        Assert.Contains($"v1.20 to v1.{SupportedReleases.NewestKubernetesMinor}", problem.Why, StringComparison.Ordinal);
    }

    [Fact]
    public void Read_ReleaseAfterTheNewestKnown_IsTaken() => Assert.Empty(Read("  version: v1.99.0\n  etcd: {version: 3.99.0}\n").Problems);

    [Fact]
    public void Read_ReleaseAfterTheNewestKnown_HasTheEtcdOfTheNewest() =>
        Assert.Equal(
            Read($"  version: v1.{SupportedReleases.NewestKubernetesMinor}.0\n").Value!.Spec.EtcdVersion,
            Read("  version: v1.99.0\n").Value!.Spec.EtcdVersion
        );

    [Theory]
    [InlineData("v1.20.2", null, "3.5.31-0")]
    [InlineData("v1.33.9", null, "3.5.31-0")]
    [InlineData("v1.36.2", null, "3.6.11-0")]
    [InlineData("v1.37.0", null, "3.7.0-0")]
    [InlineData("v1.37.0", "3.6.13", "3.6.13")]
    public void Read_Etcd_FollowsKubernetesUnlessItIsGiven(string kubernetes, string? etcd, string expected) =>
        Assert.Equal(
            expected,
            Read($"  version: {kubernetes}\n{(etcd is null ? "" : $"  etcd: {{version: {etcd}}}\n")}").Value!.Spec.EtcdVersion
        );

    [Fact]
    public void Read_MissingVersion_SaysWhatToAdd()
    {
        var problem = Assert.Single(Read("  clusterName: prod\n").Problems);

        Assert.Equal("spec.version", problem.Path);
        Assert.Contains("a version such as v1.36.2", problem.Remedy, StringComparison.Ordinal);
    }

    [Fact]
    public void Read_ManyProblems_AllAtOnceInOrderOfTheFile()
    {
        var result = ClusterConfigReader.Read(
            """
            apiVersion: cpctl.dev/v1
            kind: Controlplane
            metadata: {name: prod}
            spec:
              version: 1.20
              colour: blue
              networking:
                podSubnet: 10.96.0.0/16
                serviceSubnet: 10.96.0.0/12
              etcd:
                heartbeatInterval: 1s
              apiServer:
                eventTTL: never
            """,
            "c.yaml"
        );

        Assert.Equal(
            [
                "apiVersion",
                "kind",
                "metadata.name",
                "spec.version",
                "spec.colour",
                "spec.networking.serviceSubnet",
                "spec.etcd.electionTimeout",
                "spec.apiServer.eventTTL",
            ],
            result.Problems.Select(problem => problem.Path)
        );
        Assert.Equal([1, 2, 3, 5, 6, 9, 10, 13], result.Problems.Select(problem => problem.Position!.Value.Line));
    }

    [Theory]
    [InlineData("1.30", "spec.version", "Write v1.30.x")]
    [InlineData("v1.30", "spec.version", "Write v1.30.x")]
    [InlineData("1.30.2", "spec.version", "Write v1.30.2")]
    [InlineData("v1.20.2\n  clusterName: 1.10", "spec.clusterName", "in quotes: \"1.10\"")]
    [InlineData("v1.20.2\n  certSANs: [1e3]", "spec.certSANs[0]", "in quotes: \"1e3\"")]
    [InlineData("v1.20.2\n  certSANs: [0x1F]", "spec.certSANs[0]", "in quotes: \"0x1F\"")]
    [InlineData("v1.20.2\n  apiServer: {extraArgs: {feature: 1.20}}", "spec.apiServer.extraArgs.feature", "in quotes: \"1.20\"")]
    public void Read_NumberForText_AdvisesWhatWasWritten(string version, string path, string advice)
    {
        var problem = Assert.Single(Read($"  version: {version}\n").Problems);

        Assert.Equal(path, problem.Path);
        Assert.Contains(advice, problem.Remedy, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("  version: v1.20.2\u00a0\n", "U+00A0 after \"v1.20.2\", which is not an ASCII letter")]
    [InlineData(
        "  version: v1.20.2\n  controlPlaneEndpoint: \"api.example.org:6443\u200b\"\n",
        "U+200B after \"api.example.org:6443\", which is invisible"
    )]
    [InlineData("  version: v1.20.2\n  clusterName: kub\u0435rnetes\n", "U+0435 after \"kub\"")]
    [InlineData("  version: v1.20.2\n  certSANs: [\"\u200fapi.example.org\"]\n", "U+200F at its beginning")]
    [InlineData("  version: v1.20.2\n  clu\u200bsterName: a\n", "U+200B after")]
    [InlineData("  version: v1.20.2\n  certSANs: [\"\u2010api.example.org\"]\n", "U+2010 at its beginning")]
    [InlineData("  version: v1.20.2\n  certSANs: [\"api\u2024example.org\"]\n", "U+2024 after \"api\"")]
    public void Read_HiddenCharacter_IsNamedWithItsPlace(string spec, string words)
    {
        var problem = Assert.Single(Read(spec).Problems);

        Assert.Contains(words, problem.Why, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("# comment\n---\n", "")]
    [InlineData("---\n# comment\n---\n", "")]
    [InlineData("", "---\n")]
    [InlineData("", "---\n# end\n")]
    [InlineData("", "...\n---\n...\n")]
    public void Read_SeparatorsWithoutDocument_AreTaken(string before, string after) =>
        Assert.Empty(ClusterConfigReader.Read(before + Head + "  version: v1.20.2\n" + after, "c.yaml").Problems);

    [Theory]
    [InlineData("", 1, 1)]
    [InlineData("just text", 1, 1)]
    [InlineData("a: 1\na: 2\n", 2, 1)]
    [InlineData("a: [1\n", 2, 1)]
    [InlineData("a: 1\n---\nb: 2\n", 1, 1)]
    public void Read_NoDocument_OneProblemWithItsPlace(string text, int line, int column)
    {
        var problem = Assert.Single(ClusterConfigReader.Read(text, "c.yaml").Problems);

        Assert.Equal(new TextPosition(line, column), problem.Position);
    }

    [Fact]
    public void OrThrow_WithProblems_IsBadInputNamingEachOne()
    {
        var error = Assert.Throws<CpctlException>(() => Read("  version: v9\n  nonsense: 1\n").OrThrow());

        Assert.Equal(ExitCode.BadInput, error.Code);
        Assert.Contains("spec.version", error.Why, StringComparison.Ordinal);
        Assert.Contains("spec.nonsense", error.Why, StringComparison.Ordinal);
    }

    private static ClusterConfigResult Read(string spec) => ClusterConfigReader.Read(Head + spec, "c.yaml");
}
