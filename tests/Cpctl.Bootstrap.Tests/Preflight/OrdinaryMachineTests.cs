using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Checks;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Preflight;
using Cpctl.Bootstrap.Preflight.Checks;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Tests;
using Cpctl.NodeLocal.Tests.Host;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Bootstrap.Tests.Preflight;

/// <summary>How distributions, clouds and earlier clusters leave machines.</summary>
[Trait("Category", "Unit")]
public sealed class OrdinaryMachineTests : IDisposable
{
    private const string BridgeFilter = "sys/module/br_netfilter";
    private const string RegistryTable = "[plugins.'io.containerd.cri.v1.images'.registry]\n";

    private readonly TemporaryNode _node = new();
    private readonly FakeHost _host = new();
    private readonly FakeCri _cri = new();

    public OrdinaryMachineTests()
    {
        TemporaryNode.Write(_node.Paths.RuntimeSocket);
        Directory.CreateDirectory(_node.Paths.At(BridgeFilter));
    }

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData("proc/sys/net/ipv4/ip_forward", "0\n", "sysctls", "net.ipv4.ip_forward = 1")]
    [InlineData("proc/sys/net/bridge/bridge-nf-call-iptables", "0\n", "sysctls", "net.bridge.bridge-nf-call-iptables = 1")]
    [InlineData("etc/fstab", "UUID=5d /    ext4 defaults 0 1\nUUID=5e none swap sw 0 0\n", "swap", "/etc/fstab")]
    [InlineData("proc/meminfo", "MemTotal:        1000000 kB\n", "machine-size", "1700 MB")]
    [InlineData("proc/cpuinfo", "processor\t: 0\nmodel name\t: one\n", "machine-size", "2 cores")]
    [InlineData("etc/resolv.conf", "nameserver 127.0.0.1\n", "resolver", "spec.kubelet.resolvConf")]
    [InlineData("etc/cni/net.d/10-flannel.conflist", "{}", "network-leftovers", "Remove it")]
    [InlineData("etc/systemd/system/k3s.service", "[Unit]", "other-kubernetes", "k3s-uninstall.sh")]
    [InlineData("proc/mounts", "/dev/sda1 / ext4 rw 0 0\n/dev/sda2 /var ext4 rw,nosuid,noexec 0 0\n", "mount-options", "remount,exec /var")]
    [InlineData("etc/ufw/ufw.conf", "# ufw\nENABLED=yes\n", "firewall", "to any port 6443,10250,10292")]
    public async Task Run_MachineAsItComes_IsFoundWithItsRemedy(string file, string text, string check, string remedy)
    {
        TemporaryNode.Write(_node.Paths.At(file), text);
        var finding = Assert.Single(await RunAsync());
        Assert.Equal(check, finding.Check);
        Assert.Contains(remedy, finding.Remedy, StringComparison.Ordinal);
        Assert.True(finding.Severity >= PreflightCatalog.All.Single(known => known.Name == check).Worst);
    }

    [Theory]
    [InlineData("proc/sys/net/ipv4/ip_forward", "1\n", "proc/sys/net/bridge/bridge-nf-call-iptables", "1\n")]
    [InlineData("etc/fstab", "# UUID=5e none swap sw 0 0\n/swap none swap noauto 0 0\n")]
    [InlineData("proc/meminfo", "MemTotal:        1900000 kB\n", "proc/cpuinfo", "processor : 0\n\nprocessor : 1\n")]
    [InlineData("etc/resolv.conf", "nameserver 10.0.0.53\nnameserver 127.0.0.1\n")]
    [InlineData("etc/resolv.conf", "nameserver 127.0.0.53\n", "run/systemd/resolve/resolv.conf", "nameserver 10.0.0.53\n")]
    [InlineData("etc/cni/net.d/10-bridge.conflist", "{}")]
    [InlineData(
        "proc/mounts",
        "/dev/sda2 /var ext4 rw,noexec 0 0\n/dev/sda3 /var/lib/cpctl ext4 rw 0 0\n/dev/sda4 /var/lib/cp ext4 noexec 0 0"
    )]
    [InlineData("etc/ufw/ufw.conf", "# ufw\nENABLED=no\n")]
    [InlineData(
        "etc/ufw/ufw.conf",
        "# ufw\nENABLED=yes\n",
        "etc/ufw/user.rules",
        "### tuple ### allow any any 0.0.0.0/0 any 10.0.0.0/24 in\n"
    )]
    [InlineData("sys/fs/selinux/enforce", "1")]
    public async Task Run_GoodMachine_GivesNoAlarm(string file, string text, string? other = null, string? otherText = null)
    {
        TemporaryNode.Write(_node.Paths.At(file), text);
        if (other is not null)
            TemporaryNode.Write(_node.Paths.At(other), otherText!);
        Assert.Empty(await RunAsync());
    }

    [Fact]
    public async Task Run_BridgeFilterNotLoaded_SaysHowToLoadItForGood()
    {
        Directory.Delete(_node.Paths.At(BridgeFilter));
        Directory.CreateDirectory(_node.Paths.At("proc/sys/net"));
        var finding = Assert.Single(await RunAsync());
        Assert.Equal("kernel-modules", finding.Check);
        Assert.Contains("/etc/modules-load.d/cpctl.conf", finding.Remedy, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Run_ProtectedKernelDefaults_HaveToBeThoseOfTheKubelet()
    {
        TemporaryNode.Write(_node.Paths.At("proc/sys/kernel/panic"), "0\n");
        Assert.Empty(await RunAsync());
        var finding = Assert.Single(await RunAsync(Subject("""{"protectKernelDefaults": true}""")));
        Assert.Equal(Severity.Error, finding.Severity);
        Assert.Contains("kernel.panic = 10", finding.Remedy, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("v1.35.0", "{}", true)]
    [InlineData("v1.34.9", "{}", false)]
    [InlineData("v1.35.0", """{"failCgroupV1": false}""", false)]
    public async Task Run_CgroupVersion1_IsAProblemForNewKubelets(string version, string kubelet, bool found)
    {
        Directory.CreateDirectory(_node.Paths.At("sys/fs/cgroup/memory"));
        var findings = await RunAsync(Subject(kubelet) with { KubernetesVersion = version });
        Assert.Equal(found ? ["cgroups"] : [], findings.Select(finding => finding.Check));
    }

    [Theory]
    [InlineData("systemd", true, true, "v1.30.0", false)]
    [InlineData("systemd", false, true, "v1.33.0", true)]
    [InlineData("systemd", false, false, "v1.30.0", true)]
    [InlineData("systemd", false, false, "v1.31.0", false)]
    [InlineData("systemd", false, false, null, false)]
    [InlineData("cgroupfs", true, true, "v1.30.0", true)]
    public void CgroupDriver_TwoDrivers_AreAProblemUnlessTheKubeletAsks(
        string kubelet,
        bool runtimeUsesSystemd,
        bool isOld,
        string? version,
        bool found
    ) => Assert.Equal(found ? 1 : 0, CgroupDriverCheck.Decide(kubelet, runtimeUsesSystemd, isOld, ReleaseVersion.TryParse(version)).Count);

    [Theory]
    [InlineData("v1.37.3", false)]
    [InlineData("v1.38.0", true)]
    public void Runtime_ContainerdBefore2_IsTooOldForTheKubeletsFrom138On(string kubelet, bool found) =>
        Assert.Equal(
            found ? ["containerd 1.7.27 is too old for the kubelet (v1.38.0)"] : [],
            ContainerRuntimeCheck.TooOld("1.7.27", kubelet).Select(one => one.What)
        );

    [Theory]
    [InlineData("ptp host-local portmap loopback", "87-podman-bridge.conflist", null)]
    [InlineData("ptp host-local portmap loopback", "20-cpctl.conflist", null)]
    [InlineData("loopback host-local", ".keep", "spec.podNetwork needs the CNI plugins ptp, portmap in /usr/lib/cni")]
    [InlineData("ptp host-local portmap loopback", "10-a.conf", "containerd would use /etc/cni/net.d/10-a.conf instead of spec.podNetwork")]
    public async Task Run_PodNetwork_NeedsItsPluginsAndTheFirstConfiguration(string plugins, string configuration, string? expected)
    {
        _cri.Settings = new ReportedRuntimeConfig { NetworkPluginDirectories = ["/usr/lib/cni"] };
        TemporaryNode.Write(_node.Paths.At($"etc/cni/net.d/{configuration}"));
        foreach (var plugin in plugins.Split(' '))
            TemporaryNode.Write(_node.Paths.At($"usr/lib/cni/{plugin}"));
        var subject = Subject();
        subject.Spec!.PodNetwork = new PodNetworkSpec();

        Assert.Equal(expected, (await RunAsync(subject)).SingleOrDefault()?.What);
    }

    [Fact]
    public async Task Run_PodNetworkBehindTwoConfigurations_NamesBothAndCanFixOnlyTheLeftover()
    {
        TemporaryNode.Write(_node.Paths.At("etc/cni/net.d/10-flannel.conflist"));
        TemporaryNode.Write(_node.Paths.At("etc/cni/net.d/11-mine.conf"));

        var findings = await RunAsync(Subject() with { HasVxlan = true, OnlyCheck = "network-leftovers" });

        Assert.Equal([(true, false), (true, true)], findings.Select(finding => (finding.IsError, finding.IsManual)));
    }

    [Theory]
    [InlineData("legacy", "-P FORWARD DROP", "pod-network")]
    [InlineData("legacy", "-P FORWARD ACCEPT", null)]
    [InlineData("nf_tables", "-P FORWARD DROP", null)]
    public async Task Run_PodNetworkBesideDocker_WarnsIfTheAgentCannotAllowForwarding(string backend, string policy, string? expected)
    {
        _host.Programs.UnionWith(["dockerd", "iptables"]);
        _host.Answers["--version"] = $"iptables v1.8.9 ({backend})";
        _host.Answers["-S"] = policy;

        Assert.Equal(expected, (await RunAsync(Subject() with { HasVxlan = true })).SingleOrDefault()?.Check);
    }

    [Fact]
    public async Task Run_ContainerdAsDebianConfiguresIt_NamesDriverAndPluginDirectory()
    {
        _cri.Settings = new ReportedRuntimeConfig { UsesSystemdCgroups = false, NetworkPluginDirectories = ["/usr/lib/cni"] };
        Assert.Equal(["cgroup-driver", "network-plugins"], (await RunAsync()).Select(finding => finding.Check));
    }

    [Theory]
    [InlineData(true, null, false)]
    [InlineData(false, null, true)]
    [InlineData(null, null, false)]
    [InlineData(null, RegistryTable + "      config_path = '/etc/containerd/certs.d'\n", false)]
    [InlineData(null, RegistryTable + "      config_path = ''\n", true)]
    // The default since 2.2.
    [InlineData(null, RegistryTable + "      config_path = '/etc/containerd/certs.d:/etc/docker/certs.d'\n", true)]
    [InlineData(null, RegistryTable + "\n[plugins.'io.containerd.transfer.v1.local']\n  config_path = '/etc/containerd/certs.d'\n", true)]
    public async Task Run_Registries_HaveToBeReadByContainerd(bool? told, string? dump, bool found)
    {
        _cri.Settings = new ReportedRuntimeConfig { ReadsRegistryHosts = told };
        if (dump is not null)
        {
            _host.Programs.Add("containerd");
            _host.Answers["config"] = dump;
        }

        var subject = Subject();
        Assert.Empty(await RunAsync(subject));
        subject.Spec!.Registries = [new RegistrySpec { Host = "registry.example.org" }];
        Assert.Equal(found ? ["registries"] : [], (await RunAsync(subject)).Select(finding => finding.Check));
    }

    [Fact]
    public async Task Run_ContainerdsUnitNamesAnotherFile_TheRemedySaysSo()
    {
        _cri.Settings = new ReportedRuntimeConfig { RuntimeWithoutType = "runc" };
        _host.Processes.Add(new(7, ["/usr/bin/containerd", "--config", "/usr/share/containerd/config.toml"], "containerd.service"));

        Assert.Contains("First copy /usr/share/containerd/config.toml", Assert.Single(await RunAsync()).Remedy, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Run_ConfinedContainers_AreToldOfOnlyWhereSELinuxIsEnforced()
    {
        _cri.Settings = new ReportedRuntimeConfig { UsesSELinux = true };
        Assert.Empty(await RunAsync());
        TemporaryNode.Write(_node.Paths.At("sys/fs/selinux/enforce"), "1");
        Assert.Equal("selinux", Assert.Single(await RunAsync()).Check);
    }

    [Theory]
    [InlineData(null, "10.0.0.0/8,.svc,.cluster.local")]
    [InlineData("10.0.0.1", "10.0.0.1,10.244.0.0/16,10.96.0.0/12,.svc,.cluster.local")]
    [InlineData("localhost,10.0.0.0/8", "localhost,10.0.0.0/8,.svc,.cluster.local")]
    [InlineData("10.0.0.0/8,*svc,*.cluster.local", "10.0.0.0/8,*svc,*.cluster.local,.svc")]
    [InlineData("10.0.0.0/8,svc,.cluster.local", null)]
    [InlineData("*", null)]
    public async Task Run_Proxy_GivesTheWholeValueToSet(string? noProxy, string? expected)
    {
        _host.Variables["HTTPS_PROXY"] = "http://proxy.example.org:3128";
        if (noProxy is not null)
            _host.Variables["NO_PROXY"] = noProxy;
        var findings = await RunAsync();
        Assert.Equal(expected is null ? [] : [$"Set NO_PROXY={expected}"], findings.Select(finding => finding.Remedy));
    }

    [Theory]
    [InlineData(null, true)]
    [InlineData("[keyfile]\n#unmanaged-devices=interface-name:cali*\n", true)]
    [InlineData("[keyfile]\nunmanaged-devices=interface-name:eth1\n", true)]
    [InlineData("[keyfile]\nunmanaged-devices=interface-name:eth1;interface-name:cali*;interface-name:tunl*\n", false)]
    public async Task Run_NetworkManager_HasToLeavePodsAlone(string? configuration, bool found)
    {
        if (configuration is not null)
            TemporaryNode.Write(_node.Paths.At("etc/NetworkManager/conf.d/own.conf"), configuration);
        Assert.Empty(await RunAsync());
        _host.Processes.Add(new RunningProcess(7, ["/usr/sbin/NetworkManager", "--no-daemon"], "NetworkManager.service"));
        Assert.Equal(found ? ["network-manager"] : [], (await RunAsync()).Select(finding => finding.Check));
    }

    [Theory]
    [InlineData(null, TcpConnectResult.Silent, false)]
    [InlineData(null, TcpConnectResult.UnknownName, true)]
    [InlineData("lb.example.org:6443", TcpConnectResult.Silent, true)]
    [InlineData("lb.example.org:6443", TcpConnectResult.Refuses, true)]
    [InlineData("lb.example.org:6443", TcpConnectResult.Answers, false)]
    public async Task Run_Endpoint_HasToAnswerOnlyWhoJoins(string? joins, TcpConnectResult reach, bool found)
    {
        _host.Reachable["lb.example.org:6443"] = reach;
        var subject = Subject();
        subject = subject with
        {
            Spec = joins is null ? subject.Spec! with { ControlPlaneEndpoint = "lb.example.org:6443" } : null,
            Endpoint = joins,
        };
        Assert.Equal(found ? ["endpoint"] : [], (await RunAsync(subject)).Select(finding => finding.Check));
    }

    [Fact]
    public async Task Run_Ignored_MakesWarningsOfProblemsAndLeavesHarm()
    {
        _host.Programs.Remove("nft");
        TemporaryNode.Write(_node.Paths.AdminKubeconfig);
        var findings = await RunAsync(Subject() with { Ignored = ["nft", "leftovers"] });
        Assert.Equal(
            [("leftovers", Severity.Harm, false), ("nft", Severity.Warning, true)],
            findings.Select(finding => (finding.Check, finding.Severity, finding.IsIgnored))
        );
        Assert.Equal(ExitCode.Refused, new PreflightReport(findings).Code);
    }

    private PreflightInput Subject(string kubelet = "{}") =>
        PreflightInputs.Of(_node) with
        {
            KubernetesVersion = "v1.20.2",
            Spec = new ControlPlaneSpec
            {
                Images = new ImagesSpec { Cpctl = "registry.example.org/cpctl:0.1.0" },
                Kubelet = new KubeletSpec { Configuration = (JsonObject)JsonNode.Parse(kubelet)! },
            },
        };

    private async Task<IReadOnlyList<Finding>> RunAsync(PreflightInput? subject = null) =>
        (
            await PreflightRunner
                .Standard(_host, _cri, new FakeTimeProvider(BuildInfo.BuiltAt))
                .RunAsync(subject ?? Subject(), TestContext.Current.CancellationToken)
        ).Findings;
}
