using Cpctl.Agent.Nftables;
using Cpctl.Agent.Slots;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Checks;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Nodes;
using Cpctl.Bootstrap.Preflight;
using Cpctl.Bootstrap.Preflight.Checks;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Tests;
using Cpctl.NodeLocal.Tests.Host;

namespace Cpctl.Bootstrap.Tests.Preflight;

/// <summary>A kernel with the modules of a cloud image of RHEL 10, and without nft_fib_inet.</summary>
[Trait("Category", "Unit")]
public sealed class KernelChecksTests : IDisposable
{
    private const string Release = "6.12.0-55.el10_0.x86_64";
    private const string Install = $"dnf install kernel-modules-extra-{Release}";

    private readonly TemporaryNode _node = new();
    private readonly FakeHost _host = new();

    public KernelChecksTests()
    {
        string[] installed = ["nft_ct", "nft_nat", "nft_masq", "nft_numgen", "nft_chain_nat", "nft_redir", "nft_reject_inet"];
        TemporaryNode.Write(_node.Paths.At("proc/sys/kernel/osrelease"), $"{Release}\n");
        TemporaryNode.Write(_node.Paths.At("etc/os-release"), "ID=\"rocky\"\nID_LIKE=\"rhel centos fedora\"\n");
        TemporaryNode.Write(_node.Paths.At($"lib/modules/{Release}/modules.builtin"), "kernel/net/netfilter/nf_tables.ko\n");
        TemporaryNode.Write(
            _node.Paths.At($"lib/modules/{Release}/modules.dep"),
            string.Concat(installed.Select(module => $"kernel/net/netfilter/{module}.ko.xz: kernel/lib/libcrc32c.ko.xz\n"))
        );
        Directory.CreateDirectory(_node.Paths.At("sys/module/nf_conntrack"));
        Directory.CreateDirectory(_node.Paths.At("proc/sys/net"));
    }

    public void Dispose() => _node.Dispose();

    [Fact]
    public async Task Nft_KernelRefusesTheRules_NamesTheModuleAndItsPackage()
    {
        Assert.Empty(await RunAsync(NftCheck.Definition));
        _host.Errors["nft"] = "Error: Could not process rule: No such file or directory\n^^^^";

        var finding = Assert.Single(await RunAsync(NftCheck.Definition));

        Assert.Equal(Severity.Error, finding.Severity);
        Assert.EndsWith("or directory): these kernel modules are not installed: nft_fib_inet", finding.What, StringComparison.Ordinal);
        Assert.Contains(Install, finding.Remedy, StringComparison.Ordinal);
    }

    [Fact]
    public void Probe_HasTheNodesRules_AndNamesNoneOfItsTables()
    {
        Assert.Contains("fib daddr type local redirect", NftPreflightRuleset.Script, StringComparison.Ordinal);
        Assert.All(NftPreflightRuleset.Script.Split("table ").Skip(1), rest =>
            Assert.StartsWith("inet cpctl-probe", rest, StringComparison.Ordinal)
        );
    }

    [Theory]
    [InlineData(true, KubeProxyMode.Iptables, Severity.Error, "xt_conntrack, xt_comment, xt_statistic")]
    [InlineData(null, KubeProxyMode.Iptables, Severity.Warning, "xt_conntrack, xt_comment, xt_statistic")]
    [InlineData(true, KubeProxyMode.Ipvs, Severity.Error, "xt_conntrack, xt_comment, ip_vs, ip_set")]
    public async Task KubeProxy_ModulesOfItsModeAreMissing_NamesThemAndTheirPackage(
        bool? enabled,
        KubeProxyMode mode,
        Severity level,
        string missing
    )
    {
        var finding = Assert.Single(await RunAsync(KubeProxyCheck.Definition, new KubeProxySpec { Enabled = enabled, Mode = mode }));
        Assert.Equal(level, finding.Severity);
        Assert.EndsWith($"not installed: {missing}", finding.What, StringComparison.Ordinal);
        Assert.Contains(Install, finding.Remedy, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false, KubeProxyMode.Iptables)]
    [InlineData(true, KubeProxyMode.Nftables)]
    public async Task KubeProxy_NeedsNoneOfTheMissingModules_IsFine(bool enabled, KubeProxyMode mode) =>
        Assert.Empty(await RunAsync(KubeProxyCheck.Definition, new KubeProxySpec { Enabled = enabled, Mode = mode }));

    [Fact]
    public async Task BridgeFilter_IsNotInstalled_NamesItsPackage() =>
        Assert.Contains(Install, Assert.Single(await RunAsync(KernelModulesCheck.Definition)).Remedy, StringComparison.Ordinal);

    [Fact]
    public void Explain_NftOrTheRuntimeFailsInAnyStep_IsAnErrorWithARemedy()
    {
        Assert.All(new Exception[] { new NftablesException("cause"), new CriException("cause", isUnreachable: true) }, failure =>
            Assert.True(NodeErrorExplainer.Explain(failure) is { Code: ExitCode.Failed, Why: "cause", Remedy.Length: > 0 })
        );
        Assert.Null(NodeErrorExplainer.Explain(new InvalidOperationException()));
    }

    private Task<IReadOnlyList<Finding>> RunAsync(PreflightCheck check, KubeProxySpec? proxy = null) =>
        check.RunAsync(
            PreflightInputs.Of(_node) with
            {
                Spec = proxy is null ? null : new ControlPlaneSpec { KubeProxy = proxy },
            },
            new PreflightMachine(_host, new FakeCri(), TimeProvider.System),
            TestContext.Current.CancellationToken
        );
}
