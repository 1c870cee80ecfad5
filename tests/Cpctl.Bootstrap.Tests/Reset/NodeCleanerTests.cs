using Cpctl.Api.Contract;
using Cpctl.Bootstrap.Reset;
using Cpctl.Bootstrap.Tests.Install;
using Cpctl.KubeClient.Resilience;
using Cpctl.NodeLocal.Kubelets;
using Cpctl.NodeLocal.Tests;
using Cpctl.NodeLocal.Tests.Host;

namespace Cpctl.Bootstrap.Tests.Reset;

[Trait("Category", "Unit")]
public sealed class NodeCleanerTests : IDisposable
{
    private readonly TemporaryNode _node = new();
    private readonly FakeCri _cri = new();
    private readonly FakeSlots _slots = new();

    public void Dispose() => _node.Dispose();

    [Fact]
    public async Task Run_TheAgentWritesManifestsUntilItIsStopped_LeavesOnlyThePackagesFile()
    {
        TemporaryNode.Write(_node.Paths.Manifest("cpctl-agent-r1"));
        var ofPackage = TemporaryNode.Write(Path.Combine(_node.Paths.ManifestsDirectory, ".kubelet-keep"), "");
        TemporaryNode.Write(Path.Combine(_node.Paths.ManifestsDirectory, ".etcd-r1.yaml.0a1b2c3d.tmp"));
        _cri.Pods.Add("cpctl-agent-r1-cp1");
        _cri.Ending = _ =>
        {
            TemporaryNode.Write(_node.Paths.Manifest("kube-apiserver-r1"));
            _slots.Slot = 6445;
        };

        await CleanAsync();

        Assert.Equal([ofPackage], Directory.EnumerateFiles(_node.Paths.ManifestsDirectory));
        Assert.Null(_slots.Slot);
        Assert.Equal(2, Directory.GetFiles(_node.Paths.ArchiveDirectory, "*.yaml", SearchOption.AllDirectories).Length);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Run_KeysOfTheCluster_AreNowhereWhenAnotherNodeHoldsThem(bool destroyed)
    {
        string[] keys =
        [
            _node.Paths.SignersFile,
            _node.Paths.SealingKeyFile,
            Path.Combine(_node.Paths.SignersDirectory, "cluster-ca.key"),
            _node.Paths.EncryptionConfigFile,
            Path.Combine(_node.Paths.PkiDirectory, "sa.key"),
            Path.Combine(_node.Paths.EtcdPkiDirectory, "healthcheck-client.key"),
            Path.Combine(_node.Paths.KubeletPkiDirectory, "kubelet-client-1.pem"),
            _node.Paths.AdminKubeconfig,
            _node.Paths.SuperAdminKubeconfig,
            _node.Paths.AgentKubeconfig,
            _node.Paths.KubeletKubeconfig,
            Path.Combine(_node.Paths.Credentials("kube-controller-manager"), "..1a2b3c4d", "pki", "cluster-ca.key"),
            Path.Combine(_node.Paths.StateDirectory, "join", "var/lib/cpctl/signers/sealing.key"),
            Path.Combine(_node.Paths.KubeadmStagingDirectory, "etc/kubernetes/pki/ca.key"),
            Path.Combine(_node.Paths.DrillDirectory, "signers.json"),
            Path.Combine(_node.Paths.BackupDirectory, "bundle.tar"),
        ];
        foreach (var key in keys)
            TemporaryNode.Write(key, "KEY OF THE CLUSTER");
        TemporaryNode.Write(Path.Combine(_node.Paths.PkiDirectory, "ca.crt"), "certificate");

        await CleanAsync(destroyed);

        var left = Directory.GetFiles(_node.Paths.Root, "*", SearchOption.AllDirectories).Select(File.ReadAllText).ToList();
        Assert.Equal(destroyed ? 0 : keys.Length, left.Count(text => text.Contains("KEY OF", StringComparison.Ordinal)));
        Assert.Contains("certificate", left);
    }

    [Theory]
    [InlineData("etc/kubernetes/.admin.conf.0a1b2c3d.tmp")]
    [InlineData("etc/kubernetes/pki/etcd/.server.key.0a1b2c3d.tmp")]
    [InlineData("etc/systemd/system/kubelet.service.d/.20-cpctl.conf.0a1b2c3d.tmp")]
    [InlineData("var/lib/kubelet/.cpctl.env.0a1b2c3d.tmp")]
    [InlineData("var/lib/cpctl/credentials/etcd/..1a2b3c4d/.peer.key.0a1b2c3d.tmp")]
    [InlineData("var/lib/cpctl/machine/.sealing.key.0a1b2c3d.tmp")]
    public async Task Run_APowerCutLeftATemporaryFile_DestroysItAndKeepsThoseOfOthers(string temporary)
    {
        TemporaryNode.Write(_node.Paths.At(temporary), "unfinished");
        var foreign = TemporaryNode.Write(_node.Paths.At("etc/kubernetes/.notes.tmp"), "somebody's");

        await CleanAsync(destroyKeys: true);

        Assert.Equal([foreign], Directory.GetFiles(_node.Paths.Root, "*.tmp", SearchOption.AllDirectories));
    }

    [Fact]
    public async Task Run_FileOfThePool_MovesToTheArchive()
    {
        var token = TemporaryNode.Write(_node.Paths.At("etc/shipper/token"), "secret");
        TemporaryNode.Write(Ledger, """{"files": {"/etc/shipper/token": {"restart": [], "reboot": false}}}""");

        await CleanAsync();

        Assert.False(File.Exists(token));
        Assert.Single(Directory.GetFiles(_node.Paths.ArchiveDirectory, "token", SearchOption.AllDirectories));
    }

    [Fact]
    public async Task Run_DamagedLedger_FailsBeforeItIsArchived()
    {
        TemporaryNode.Write(Ledger, "{");

        var error = await Assert.ThrowsAsync<CpctlException>(() => CleanAsync());

        Assert.Contains("ledger.json is damaged", error.Why, StringComparison.Ordinal);
        Assert.True(File.Exists(Ledger));
    }

    private string Ledger => Path.Combine(_node.Paths.MachineDirectory, "ledger.json");

    private Task<string?> CleanAsync(bool destroyKeys = false) =>
        new NodeCleaner(
            _node.Paths,
            _cri,
            _slots,
            new KubeletServiceControl(new FakeHost(), _node.Paths),
            new Polling(TimeProvider.System),
            TimeProvider.System
        ).RunAsync(destroyKeys, _ => { }, TestContext.Current.CancellationToken);
}
