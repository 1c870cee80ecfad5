using System.Text.Json.Nodes;
using Cpctl.Adoption.Nodes;
using Cpctl.Adoption.Tasks;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Kubeadm;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Tests;

namespace Cpctl.Adoption.Tests.Adopt;

/// <summary>What an adoption does with the files and directories that installers and administrators have arranged.</summary>
[Trait("Category", "Unit")]
public sealed class InstallerFilesTests : IDisposable
{
    private const string Webhook = "/etc/kubernetes/webhook";

    private readonly TemporaryNode _node = new();

    private NodePaths Paths => _node.Paths;

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData("var/lib/etcd")]
    [InlineData("var/lib/etcd/default")]
    [InlineData("var/lib/etcddisk/etcd")]
    public void EtcdData_ReplacedSinceTheAdoption_ReturnsToItsDirectory(string directory)
    {
        var data = new EtcdDataDirectoryAdopter(Paths);
        TemporaryNode.Write(Paths.At($"{directory}/member/snap/db"), "old");
        Assert.Null(data.Obstacle(Paths.At(directory)));
        data.Record(Paths.At(directory), new NodePaths(Paths.KubeadmFilesDirectory));

        data.Link();
        data.Link();
        Assert.Equal("old", File.ReadAllText(Paths.At($"{directory}/member/snap/db")));
        data.Settle();
        Assert.Equal("old", File.ReadAllText(Paths.At("var/lib/etcd/member/snap/db")));

        var archived = new NodeFileArchiver(Paths, TimeProvider.System).Move(Paths.At("var/lib/etcd/member"));
        Assert.Equal("old", File.ReadAllText($"{archived}/snap/db"));
        TemporaryNode.Write(Paths.At("var/lib/etcd/member/snap/db"), "new");

        data.GiveBack();
        data.GiveBack();
        data.Unlink();

        Assert.Equal("new", File.ReadAllText(Paths.At($"{directory}/member/snap/db")));
        Assert.Equal(directory == "var/lib/etcd", Path.Exists(Paths.At("var/lib/etcd/member")));
    }

    [Fact]
    public void EtcdData_AsAnAdoptionHasStoredIt_ReturnsToItsDirectory()
    {
        var (tree, data) = (new NodePaths(Paths.KubeadmFilesDirectory), Paths.At("var/lib/etcd/default"));
        TemporaryNode.Write(Paths.At("var/lib/etcd/member/snap/db"));
        Directory.CreateDirectory(tree.At("etcd/member"));
        Directory.CreateDirectory(tree.At("etcd/data"), FileModes.SecretDirectory);
        Directory.CreateDirectory(tree.At("etcd/standard"));
        File.CreateSymbolicLink(tree.At("etcd/path"), data);

        new EtcdDataDirectoryAdopter(Paths).GiveBack();

        Assert.True(File.Exists($"{data}/member/snap/db"));
        Assert.Equal(FileModes.SecretDirectory, File.GetUnixFileMode(data));
    }

    [Theory]
    [InlineData("etc/kubernetes/pki/etcd/ca.crt", true)]
    [InlineData("etc/kubernetes/pki/ca.crt", false)]
    public void Return_LeavesEtcdsCaOnlyWhereTheInstallerHadIt(string saved, bool isKept)
    {
        var tree = new KubeadmFileTree(Paths);
        TemporaryNode.Write(tree.Paths.At(saved));
        TemporaryNode.Write(tree.Paths.Manifest("kube-apiserver"));
        TemporaryNode.Write(Paths.At("etc/kubernetes/pki/etcd/ca.crt"));

        tree.Delete();

        Assert.Equal(isKept, Directory.Exists(Paths.EtcdPkiDirectory));
    }

    [Fact]
    public void EtcdData_Elsewhere_IsRefusedWhileTheUsualDirectoryHasFiles()
    {
        TemporaryNode.Write(Paths.At("data/etcd/member/snap/db"));
        TemporaryNode.Write(Paths.At("var/lib/etcd/member/snap/db"));

        Assert.EndsWith("move it away", new EtcdDataDirectoryAdopter(Paths).Obstacle(Paths.At("data/etcd")), StringComparison.Ordinal);
    }

    [Fact]
    public void EtcdData_BehindALink_IsArchivedOnItsDiskAndKeepsTheLink()
    {
        TemporaryNode.Write(Paths.At("data/etcd/member/snap/db"));
        Directory.CreateDirectory(Paths.At("var/lib"));
        File.CreateSymbolicLink(Paths.EtcdDataDirectory, Paths.At("data/etcd"));

        new NodeFileArchiver(Paths, TimeProvider.System).Move(Paths.EtcdDataDirectory, "etcd", Paths.EtcdArchiveDirectory);

        Assert.True(FileLocation.IsLink(Paths.EtcdDataDirectory));
        Assert.Equal(Paths.At("data/etcd/archive"), Assert.Single(Directory.GetFileSystemEntries(Paths.At("data/etcd"))));
    }

    [Theory]
    [InlineData("etc/kubernetes/ssl", 0)]
    [InlineData("opt/ssl", 1)]
    public void LinkedCertificates_AreRefusedOnlyWhereTheAgentCannotFollow(string directory, int refusals)
    {
        Directory.CreateDirectory(Paths.KubernetesDirectory);
        Directory.CreateDirectory(Paths.At(directory));
        File.CreateSymbolicLink(Paths.PkiDirectory, Paths.At(directory));

        Assert.Equal(refusals, NodeAdoptionCheck.Links(Paths).Count());
    }

    [Fact]
    public void Risks_TimerThatRenewsCertificates_IsNamed()
    {
        TemporaryNode.Write(Paths.At("etc/systemd/system/k8s-certs-renew.timer"));

        Assert.Contains("systemctl disable --now", Assert.Single(new KubeadmFileTree(Paths).Risks()), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("etc/kubernetes/manifests/kube-vip.yaml", "hostPath: {path: /etc/kubernetes/super-admin.conf}")]
    [InlineData("etc/systemd/system/watch.service.d/access.conf", "Environment=KUBECONFIG=/etc/kubernetes/super-admin.conf")]
    [InlineData("proc/71/mountinfo", "9 8 8:1 /etc/kubernetes/super-admin.conf /config ro - ext4 /dev/sda1 rw")]
    public void Disarm_KeepsWhatAPodOrUnitUses(string user, string text)
    {
        TemporaryNode.Write(Paths.At("etc/kubernetes/super-admin.conf"));
        TemporaryNode.Write(Paths.At("etc/kubernetes/pki/ca.key"));
        Assert.Empty(new KubeadmFileTree(Paths).Risks());
        TemporaryNode.Write(Paths.At(user), text);
        Assert.Single(new KubeadmFileTree(Paths).Risks());

        new KubeadmFileTree(Paths).Disarm();

        Assert.True(File.Exists(Paths.At("etc/kubernetes/super-admin.conf")));
        Assert.False(File.Exists(Paths.At("etc/kubernetes/pki/ca.key")));
    }

    [Theory]
    [InlineData("client.key", true, null)]
    [InlineData("client.key", false, "user 60901 without capabilities, and can't read /etc/kubernetes/webhook/client.key")]
    [InlineData("/etc/kubernetes/webhook/client.key", true, "would not find /etc/kubernetes/webhook/client.key")]
    public void Trial_FollowsTheFilesThatAFileNames(string name, bool isReadable, string? expected)
    {
        TemporaryNode.Write(Paths.At($"{Webhook}/config"), $"user:\n  client-key: {name}\n");
        TemporaryNode.Write(Paths.At($"{Webhook}/client.key"));
        File.SetUnixFileMode(Paths.At(Webhook), FileModes.PublicDirectory);
        File.SetUnixFileMode(Paths.At($"{Webhook}/config"), FileModes.Public);
        File.SetUnixFileMode(Paths.At($"{Webhook}/client.key"), isReadable ? FileModes.Public : UnixFileMode.None);
        var flags = new Dictionary<string, string>(StringComparer.Ordinal) { ["webhook-config"] = "/mnt/webhook/config" };

        var problems = new PodHostFileAccessCheck(Paths, Pod(Webhook), Pod("/mnt/webhook"), 60901).Run(flags, []);

        Assert.Equal(expected is null ? 0 : 1, problems.Count);
        Assert.All(problems, problem => Assert.Contains(expected!, problem, StringComparison.Ordinal));

        static ComponentPod Pod(string mountPath) =>
            new()
            {
                Mounts =
                [
                    new ExtraVolume
                    {
                        Name = "webhook",
                        HostPath = Webhook,
                        MountPath = mountPath,
                    },
                ],
            };
    }

    [Theory]
    [InlineData("True", "False", true)]
    [InlineData("True", "True", false)]
    [InlineData("False", "False", false)]
    public void Namespace_IsFinalizedOnlyIfNothingButDiscoveryHoldsIt(string discovery, string content, bool expected)
    {
        var ns = JsonNode.Parse(
            $$"""
            {"status": {"conditions": [
              {"type": "NamespaceDeletionDiscoveryFailure", "status": "{{discovery}}"},
              {"type": "NamespaceContentRemaining", "status": "{{content}}"}
            ]} }
            """
        )!;

        Assert.Equal(expected, NodeTaskRunner.WaitsOnlyForDiscovery(ns.AsObject()));
    }
}
