using System.Net;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Checks;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Install;
using Cpctl.Bootstrap.Nodes;
using Cpctl.Bootstrap.Preflight;
using Cpctl.Bootstrap.Preflight.Checks;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Tests;
using Cpctl.NodeLocal.Tests.Host;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Bootstrap.Tests.Preflight;

[Trait("Category", "Unit")]
public sealed class PreflightRunnerTests : IDisposable
{
    private const string Image = "registry.example.org/cpctl:0.1.0";

    private readonly TemporaryNode _node = new();
    private readonly FakeHost _host = new();
    private readonly FakeCri _cri = new() { Images = { "etcd:1" } };
    private readonly FakeTimeProvider _time = new(BuildInfo.BuiltAt + TimeSpan.FromDays(30));

    public PreflightRunnerTests() => TemporaryNode.Write(_node.Paths.RuntimeSocket);

    public void Dispose() => _node.Dispose();

    [Fact]
    public async Task Run_HealthyMachine_FindsNothing() => Assert.Empty((await RunAsync()).Findings);

    [Fact]
    public async Task Run_NotRoot_SaysSudo() => await ExpectAsync(Severity.Error, "root", "sudo", act: () => _host.IsRoot = false);

    [Theory]
    [InlineData(6443)]
    [InlineData(6444)]
    [InlineData(6445)]
    [InlineData(2379)]
    [InlineData(2380)]
    [InlineData(2381)]
    [InlineData(12379)]
    [InlineData(12380)]
    [InlineData(10250)]
    [InlineData(10257)]
    [InlineData(10259)]
    [InlineData(10290)]
    [InlineData(10291)]
    [InlineData(10292)]
    public async Task Run_PortTaken_NamesPortAndOwner(int port) =>
        await ExpectAsync(Severity.Error, $"port {port}", "nginx (pid 7)", act: () =>
            _host.Listening.Add(new ListeningPort(port, "nginx (pid 7)"))
        );

    [Fact]
    public async Task Run_PortTakenByUnknown_StillSaysSo() =>
        await ExpectAsync(Severity.Error, "an unknown process", "Stop", act: () => _host.Listening.Add(new ListeningPort(6443, null)));

    [Fact]
    public async Task Run_NoContainerdSocket_SaysHowToInstall() =>
        await ExpectAsync(Severity.Error, "containerd is not available", "Install and start containerd", act: () =>
            File.Delete(_node.Paths.RuntimeSocket)
        );

    [Fact]
    public async Task Run_RuntimeDoesNotAnswer_QuotesIt() =>
        await ExpectAsync(Severity.Error, "unknown service", "disabled_plugins", act: () =>
            _cri.Fault = new CriException("unknown service", false)
        );

    [Fact]
    public async Task Run_RuntimeThatCanStartNoPod_SaysWhatItLacks() =>
        await ExpectAsync(Severity.Error, "no runtime_type for runc", "io.containerd.runc.v2", act: () =>
            _cri.Settings = new ReportedRuntimeConfig { RuntimeWithoutType = "runc" }
        );

    [Fact]
    public async Task Run_NoKubelet_SaysWhichVersion() =>
        await ExpectAsync(Severity.Error, "kubelet is not installed", "v1.20.2", act: () => _host.Programs.Remove("kubelet"));

    [Fact]
    public async Task Run_KubeletNewerThanCluster_IsAProblem() =>
        await ExpectAsync(Severity.Error, "newer", "v1.21.0", act: () => _host.KubeletAnswer = "Kubernetes v1.21.0");

    [Fact]
    public async Task Run_KubeletOfLaterPatch_IsFine()
    {
        _host.KubeletAnswer = "Kubernetes v1.20.15";
        Assert.Empty((await RunAsync()).Findings);
    }

    [Fact]
    public async Task Run_ForeignKubelet_NamesItsConfiguration() =>
        await ExpectAsync(Severity.Error, "/etc/other.yaml", "disable", act: () =>
            _host.Processes.Add(new RunningProcess(9, ["kubelet", "--config", "/etc/other.yaml"]))
        );

    [Fact]
    public async Task Run_KubeletOfItsPackage_IsTakenOver()
    {
        _host.Processes.Add(new RunningProcess(9, ["/usr/bin/kubelet", "--kubeconfig=/etc/kubernetes/kubelet.conf"], "kubelet.service"));
        _host.Listening.Add(new ListeningPort(10250, "kubelet (pid 9)"));
        Assert.Empty((await RunAsync()).Findings);
    }

    [Theory]
    [InlineData("kubeconfig")]
    [InlineData("bootstrap-kubeconfig")]
    public async Task Run_KubeletOfAnotherCluster_IsHarm(string flag)
    {
        TemporaryNode.Write(_node.Paths.At("/srv/theirs.conf"));
        _host.Processes.Add(new RunningProcess(9, ["kubelet", $"--{flag}=/srv/theirs.conf"], "kubelet.service"));
        var finding = Assert.Single((await RunAsync()).Findings);
        Assert.Equal(Severity.Harm, finding.Severity);
        Assert.Contains("another cluster, that of /srv/theirs.conf", finding.What, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Run_KubeletWithPodsOfItsOwn_IsHarm()
    {
        _cri.Pods.Add("web-cp1");
        _host.Processes.Add(new RunningProcess(9, ["kubelet", "--pod-manifest-path=/srv/pods"], "kubelet.service"));
        var finding = Assert.Single((await RunAsync()).Findings);
        Assert.Equal(Severity.Harm, finding.Severity);
        Assert.Contains("pods of its own: web-cp1", finding.What, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Run_OurKubelet_IsFine()
    {
        _host.Processes.Add(new RunningProcess(9, ["kubelet", $"--config={_node.Paths.KubeletConfigFile}"]));
        Assert.Empty((await RunAsync()).Findings);
    }

    [Fact]
    public async Task Run_NoNft_SaysHowToInstall() =>
        await ExpectAsync(Severity.Error, "nft", "nftables", act: () => _host.Programs.Remove("nft"));

    [Fact]
    public async Task Run_EtcdDataPresent_IsHarm() =>
        await ExpectAsync(Severity.Harm, "not empty", "reset", act: () => WriteEtcdData(_node.Paths.EtcdDataDirectory));

    [Fact]
    public async Task Run_ManifestsOfAnotherInstallation_IsHarm() =>
        await ExpectAsync(Severity.Harm, "another installation", "kubeadm reset", act: () =>
            TemporaryNode.Write(_node.Paths.Manifest("kube-apiserver"))
        );

    [Theory]
    [InlineData("etc/kubernetes/manifests/.kubelet-keep")]
    [InlineData("etc/kubernetes/manifests/.etcd.yaml.swp")]
    [InlineData("etc/kubernetes/manifests/disabled/etcd.yaml")]
    [InlineData("etc/kubernetes/pki/.keep")]
    [InlineData("var/lib/kubelet/.kubelet-keep")]
    [InlineData("etc/cni/net.d/.kubernetes-cni-keep")]
    [InlineData("etc/default/kubelet")]
    [InlineData("usr/lib/systemd/system/kubelet.service.d/10-kubeadm.conf")]
    public async Task Run_FileOfAPackageOrOneThatTheKubeletIgnores_IsFine(string file)
    {
        TemporaryNode.Write(_node.Paths.At(file), "");
        Assert.Empty((await RunAsync()).Findings);
    }

    [Fact]
    public async Task Run_Containerd2LacksItsSandboxImage_NamesIt() =>
        await ExpectAsync(Severity.Warning, "registry.k8s.io/pause:3.10", "cpctl images load", act: () =>
        {
            _host.Programs.Add("containerd");
            _host.Answers["config"] = ContainerdOutput.Dump("/run/containerd/containerd.sock", "registry.k8s.io/pause:3.10");
        });

    [Fact]
    public async Task Run_KubeconfigOfAnotherInstallation_IsHarm() =>
        await ExpectAsync(Severity.Harm, "admin.conf", "kubeadm reset", act: () => TemporaryNode.Write(_node.Paths.AdminKubeconfig));

    [Fact]
    public async Task Run_NodeOfAnotherCluster_IsHarm() =>
        await ExpectAsync(Severity.Harm, "is already node old", "cpctl reset", act: () => SaveIdentity("old", "10.0.0.9"));

    [Fact]
    public async Task Run_ClockBeforeBuild_SaysBoth()
    {
        var report = await RunAsync(time: new FakeTimeProvider(BuildInfo.BuiltAt - TimeSpan.FromDays(2)));
        Assert.Contains("before the build time of cpctl", Assert.Single(report.Findings).What, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(-600, true)]
    [InlineData(-30, false)]
    [InlineData(30, false)]
    [InlineData(600, true)]
    public void Compare_ClockAgainstCluster_HasATolerance(int secondsOff, bool found) =>
        Assert.Equal(found, ClockCheck.Compare(_time.GetUtcNow(), _time.GetUtcNow() + TimeSpan.FromSeconds(secondsOff)).Count == 1);

    [Fact]
    public async Task Run_NoDiskSpace_SaysHowMuchIsNeeded() =>
        await ExpectAsync(Severity.Error, "100 MiB free", "2048 MiB", act: () => _host.Free = 100 << 20);

    [Fact]
    public async Task Run_SlowDisk_OnlyWarns() =>
        await ExpectAsync(Severity.Warning, "fsync", "SSD", act: () => _host.Fsync = TimeSpan.FromMilliseconds(40));

    [Fact]
    public async Task Run_SwapOn_IsAProblem() => await ExpectAsync(Severity.Error, "swap", "failSwapOn", act: () => _host.HasSwap = true);

    [Fact]
    public async Task Run_SwapOnAndKubeletTolerates_IsFine()
    {
        _host.HasSwap = true;
        Assert.Empty((await RunAsync(Subject() with { KubeletFailsOnSwap = false })).Findings);
    }

    [Fact]
    public async Task Run_MissingCgroups_OnlyWarns() =>
        await ExpectAsync(Severity.Warning, "memory", "cgroup", act: () =>
            _host.CgroupControllers = new HashSet<string> { "cpu", "cpuset", "pids" }
        );

    [Fact]
    public async Task Run_ImageMissing_OnlyWarns() =>
        await ExpectAsync(Severity.Warning, "etcd:1", "cpctl images load", act: _cri.Images.Clear);

    [Theory]
    [InlineData(null, true, true)]
    [InlineData("", true, true)]
    [InlineData(Image, true, false)]
    [InlineData(null, false, false)]
    public async Task Run_NoImageOfCpctlKnown_IsAProblemUnlessNobodyCouldLook(string? image, bool isRoot, bool found)
    {
        _host.IsRoot = isRoot;
        var report = await RunAsync(Subject() with { Spec = WithImage(image) });
        var findings = report
            .Blocking.Where(finding => finding.What.Contains("no image for cpctl's agent", StringComparison.Ordinal))
            .ToList();
        Assert.Equal(found ? 1 : 0, findings.Count);
        Assert.All(findings, finding => Assert.Contains("--image", finding.Remedy, StringComparison.Ordinal));
    }

    // The runtime did not answer while the configuration was completed, and does when the machine is checked.
    [Fact]
    public async Task Run_RuntimeAnswersTooLate_RefusesToBeginWithoutAnImage()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        _cri.Fault = new CriException("ListImages: it took too long", isUnreachable: false);
        var given = new ControlPlane { Spec = WithImage(null) };
        var completed = await new NewClusterDefaults(_cri).CompleteAsync(given, new NodeNaming("cp1", "10.0.0.1"), cancellationToken);
        _cri.Fault = null;
        Assert.True(completed.Spec.KubeProxy.Enabled);
        var request = new BootstrapRequestResolver.BootstrapInput(
            new SavedBootstrapSettings("cp1", "10.0.0.1", given, completed),
            IsResumed: false,
            AlreadyDone: null
        );
        var report = await RunAsync(InstallPreflightInputBuilder.Subject(request, _node.Paths));
        Assert.Contains("no image for cpctl's agent", Assert.Single(report.Blocking).What, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Run_ContinuedInstallation_ToleratesItsOwnTraces()
    {
        _host.Listening.Add(new ListeningPort(6444, "kube-apiserver (pid 7)"));
        WriteEtcdData(_node.Paths.BootstrapEtcdDataDirectory);
        TemporaryNode.Write(_node.Paths.AdminKubeconfig);
        SaveIdentity("cp1", "10.0.0.1");
        Assert.Empty((await RunAsync(Subject() with { IsResumed = true })).Findings);
    }

    [Fact]
    public async Task Run_OnlyTheFirewallOfANode_FindsNothingElse()
    {
        _host.Listening.Add(new ListeningPort(6444, "kube-apiserver (pid 7)"));
        SaveIdentity("cp1", "10.0.0.1");
        TemporaryNode.Write(_node.Paths.At("etc/ufw/ufw.conf"), "ENABLED=yes\n");

        Assert.Equal("firewall", Assert.Single((await RunAsync(Subject() with { OnlyCheck = "firewall" })).Findings).Check);
    }

    [Fact]
    public async Task Run_Worker_NeedsNeitherNftNorEtcd()
    {
        _host.Programs.Remove("nft");
        _host.Listening.Add(new ListeningPort(2379, null));
        WriteEtcdData(_node.Paths.EtcdDataDirectory);
        Assert.Empty((await RunAsync(Subject() with { IsWorker = true })).Findings);
    }

    [Theory]
    [InlineData("", Severity.Error)]
    [InlineData("kms-plugin", Severity.Warning)]
    public async Task Run_TheKmsPluginOfTheClusterIsSilent_NamesItsSocket(string ignored, Severity expected)
    {
        var endpoint = $"unix://{_node.Paths.At("run/kms/plugin.sock")}";

        var report = await RunAsync(Subject() with { KmsEndpoints = [endpoint], Ignored = [ignored] });

        var finding = Assert.Single(report.Findings);
        Assert.Equal((expected, "kms-plugin"), (finding.Severity, finding.Check));
        Assert.Contains($"its plugin at {endpoint} can't be used", finding.What, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", Severity.Error)]
    [InlineData("old-etcd", Severity.Warning)]
    public async Task Run_AnUnknownEtcdAtAnOldAddress_BlocksUnlessIgnored(string ignored, Severity expected)
    {
        var report = await RunAsync(Subject() with { UnknownEtcdServers = [new("https://192.0.2.1:2379")], Ignored = [ignored] });

        Assert.Equal([(expected, "old-etcd")], report.Findings.Select(finding => (finding.Severity, finding.Check)));
    }

    [Fact]
    public async Task ThrowIfBlocked_SeveralProblems_NamesAllWithTheirRemedies()
    {
        _host.IsRoot = false;
        _host.Programs.Clear();
        _host.Addresses = [IPAddress.Loopback];
        var report = await RunAsync();
        var error = Assert.Throws<CpctlException>(report.ThrowIfBlocked);
        Assert.Equal(ExitCode.Failed, error.Code);
        Assert.Contains("4 problems", error.What, StringComparison.Ordinal);
        Assert.All(report.Blocking, finding => Assert.Contains(finding.Remedy, error.Why, StringComparison.Ordinal));
    }

    [Fact]
    public async Task ThrowIfBlocked_AnyHarm_Refuses()
    {
        _host.IsRoot = false;
        TemporaryNode.Write(_node.Paths.AdminKubeconfig);
        Assert.Equal(ExitCode.Refused, Assert.Throws<CpctlException>((await RunAsync()).ThrowIfBlocked).Code);
    }

    private static ControlPlaneSpec WithImage(string? image) => new() { Images = new ImagesSpec { Cpctl = image } };

    private static void WriteEtcdData(string directory) => TemporaryNode.Write(Path.Combine(directory, "member", "wal"));

    private void SaveIdentity(string name, string ip) =>
        new NodeIdentity(name, ip, NodeRole.ControlPlane, Guid.NewGuid(), $"{ip}:6443").Save(_node.Paths);

    private PreflightInput Subject() => PreflightInputs.Of(_node) with { KubernetesVersion = "v1.20.2", Images = ["etcd:1"] };

    private Task<PreflightReport> RunAsync(PreflightInput? subject = null, TimeProvider? time = null) =>
        PreflightRunner.Standard(_host, _cri, time ?? _time).RunAsync(subject ?? Subject(), TestContext.Current.CancellationToken);

    private async Task ExpectAsync(Severity level, string what, string remedy, Action act)
    {
        act();
        var findings = (await RunAsync()).Findings;
        Assert.Contains(findings, finding =>
            finding.Severity == level
            && finding.What.Contains(what, StringComparison.Ordinal)
            && (finding.Remedy.Contains(remedy, StringComparison.Ordinal) || finding.What.Contains(remedy, StringComparison.Ordinal))
        );
    }
}
