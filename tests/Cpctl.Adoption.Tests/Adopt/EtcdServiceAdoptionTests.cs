using Cpctl.Adoption.Adopt;
using Cpctl.Adoption.Nodes;
using Cpctl.Adoption.Tests.Doctor;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Kubeadm;
using Cpctl.Etcd.Membership;
using Cpctl.Etcd.Observation;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Tests;

namespace Cpctl.Adoption.Tests.Adopt;

[Trait("Category", "Unit")]
public sealed class EtcdServiceAdoptionTests : IDisposable
{
    private readonly ExaminedCluster _cluster = new();
    private readonly List<string> _commands = [];

    private NodePaths Paths => _cluster.Files.Paths;

    private string DropIn => Paths.At("etc/systemd/system/etcd.service.d/zz-cpctl-etcd.conf");

    /// <summary>The members as Kubespray names them, in another order than their nodes.</summary>
    private ClusterView View =>
        new()
        {
            IsLinearizable = true,
            Members = [.. _cluster.Members.Select(member => member with { Info = member.Info with { Name = $"etcd{4 - member.Id}" } })],
        };

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void ControlPlane_MembersNamedByAnInstaller_AreMatchedByAddress()
    {
        Assert.Empty(AdoptionRules.Refusals(View, _cluster.Nodes, allowsOutage: false));
        Assert.Equal(
            ["cp2 10.0.0.2", "cp1 10.0.0.1", "cp3 10.0.0.3"],
            AdoptionRules.ControlPlane(View, _cluster.Nodes, "cp2", new ControlPlaneSpec()).Select(node => $"{node.Name} {node.Ip}")
        );
    }

    [Fact]
    public void Status_MemberThatAwaitsItsAdoption_HasItsNodesName()
    {
        var node = new ControlPlaneNode
        {
            Metadata = new ObjectMeta { Name = "cp1" },
            Spec = new ControlPlaneNodeSpec { Ip = "10.0.0.1" },
        };

        Assert.Equal(["cp1", "etcd1", "etcd2"], EtcdClusterStatusBuilder.Of(View, [node], 1).Members.Select(member => member.Name));
    }

    [Theory]
    [InlineData("--peer-cert-allowed-cn=etcd", "would reject cpctl's certificates")]
    [InlineData("--advertise-client-urls=https://10.0.0.1:4001", "must serve clients at https://10.0.0.1:2379")]
    [InlineData("--key-file=/etc/kubernetes/pki/etcd/server.key", "the user etcd can't read")]
    [InlineData("--peer-trusted-ca-file=/etc/kubernetes/pki/ca.crt", "separate CAs")]
    public void Problems_FlagThatThePodCannotStandInFor_IsRefused(string flag, string reason)
    {
        Assert.Empty(Problems("--name=etcd1"));
        Assert.Contains(reason, Assert.Single(Problems(flag)), StringComparison.Ordinal);
    }

    [Fact]
    public void Layout_ServerThatListsEveryMember_IsAcceptedWithAService()
    {
        File.Delete(Paths.Manifest("etcd"));
        _cluster.Files.WriteManifest("kube-apiserver", "--etcd-servers=https://10.0.0.1:2379,https://10.0.0.2:2379");
        var node = new KubeadmNode(Paths, "cp1", StaticPodManifestFile.ReadAll(Paths))
        {
            EtcdService = new("etcd.service", "3.4.23", "etcd"),
        };

        Assert.Empty(NodeAdoptionCheck.Layout(node, "10.0.0.1"));
    }

    [Fact]
    public void Problems_TransientUnit_IsRefused()
    {
        TemporaryNode.Write(Paths.At("run/systemd/transient/etcd.service"), "[Service]\n");

        Assert.Contains("is transient", Assert.Single(Problems("--name=etcd1")), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Stop_RunningService_IsKeptFromStartingAgain()
    {
        await Unit().StopAsync(3, Cancellation);

        Assert.Equal(["systemctl daemon-reload", "systemctl stop etcd.service", "systemctl reset-failed etcd.service"], _commands);
        Assert.EndsWith(
            "ConditionPathExists=!/etc/systemd/system/etcd.service.d/zz-cpctl-etcd.conf\n\n"
                + "[Service]\nRestart=no\nSendSIGKILL=yes\nTimeoutStopSec=3\n",
            await File.ReadAllTextAsync(DropIn, Cancellation),
            StringComparison.Ordinal
        );
        Assert.Equal("etcd.service", EtcdServiceUnit.Find(Paths)?.Name);
    }

    [Fact]
    public async Task Start_AfterCpctlsEtcdHasRun_LeavesNoDropIn()
    {
        await Unit().StopAsync(3, Cancellation);

        await Unit().StartAsync(Cancellation);

        Assert.Equal("systemctl start --no-block etcd.service", _commands[^1]);
        Assert.EndsWith(
            "[Unit]\nConditionPathExistsGlob=!/etc/kubernetes/manifests/etcd-r*.yaml\n",
            await File.ReadAllTextAsync(DropIn, Cancellation),
            StringComparison.Ordinal
        );

        await Unit().ReleaseAsync(Cancellation);

        Assert.False(Directory.Exists(Path.GetDirectoryName(DropIn)));
        Assert.Null(EtcdServiceUnit.Find(Paths));
    }

    private IEnumerable<string> Problems(string flag)
    {
        string[] flags = ["--advertise-client-urls=https://10.0.0.1:2379", "--trusted-ca-file=/etc/kubernetes/pki/etcd/ca.crt", flag];
        var pod = new ComponentPod { IsOnHost = true, Flags = ComponentPod.FlagsOf(flags) };
        var service = new SystemdEtcdMember("etcd.service", "3.4.23", "etcd") { Pod = pod };
        return SystemdEtcdAdoptionRules.Problems(new KubeadmNode(Paths, "cp1", []) { EtcdService = service }, "10.0.0.1");
    }

    private EtcdServiceUnit Unit() =>
        new(Paths, "etcd.service")
        {
            Systemctl = (arguments, _) =>
            {
                _commands.Add($"systemctl {string.Join(' ', arguments)}");
                return Task.FromResult(new ProgramRunResult(0, "", ""));
            },
        };
}
