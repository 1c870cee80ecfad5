using Cpctl.Agent.Repair;
using Cpctl.Agent.Roles;
using Cpctl.Agent.State;
using Cpctl.NodeLocal;
using Cpctl.Pki.Credentials;
using Cpctl.Pki.Sealing;
using Cpctl.Pki.Signers;
using Cpctl.StaticPods.Rendering;
using Cpctl.TestSupport;

namespace Cpctl.Agent.Tests.Roles;

[Trait("Category", "Unit")]
public sealed class NodeRoleSwitcherTests : IDisposable
{
    private static readonly PkiSettings Settings = PkiSettings.From(TestSpecs.Spec(), TestSpecs.Node.Endpoint);
    private static readonly SignerSet Signers = SignerSet.Create(Settings, TimeProvider.System);

    private readonly NodePaths _paths = new(Directory.CreateTempSubdirectory("cpctl-role-").FullName);

    private NodeRoleSwitcher Switch => new(_paths, TimeProvider.System);

    private static NodeIdentity Worker => TestSpecs.Node with { Role = NodeRole.Worker };

    public void Dispose() => Directory.Delete(_paths.Root, recursive: true);

    [Fact]
    public void Finish_NotCommitted_ChangesNothing()
    {
        Worker.Save(_paths);
        Switch.Begin();
        Signers.Save(Switch.Staging);

        Assert.Null(Switch.Finish());
        Assert.Equal(Worker, NodeIdentity.TryLoad(_paths));
        Assert.False(File.Exists(_paths.SignersFile));
    }

    [Fact]
    public void Finish_BothAgentsHaveOneName_StartsTheNewOneUnderAnother()
    {
        AtomicFile.Write(_paths.Manifest("cpctl-agent-r1"), "the worker's agent", FileModes.Secret);

        Promote();

        Assert.Equal([_paths.Manifest("cpctl-agent-r0")], Directory.GetFiles(_paths.ManifestsDirectory));
        Assert.Contains("path: /var/lib/etcd", File.ReadAllText(_paths.Manifest("cpctl-agent-r0")), StringComparison.Ordinal);
    }

    /// <summary>A directory in the place of a file interrupts the change at the step that writes this file.</summary>
    [Theory]
    [InlineData(null)]
    [InlineData("etc/kubernetes/agent.conf")]
    [InlineData("var/lib/cpctl/node.json")]
    [InlineData("etc/kubernetes/manifests/cpctl-agent-r2.yaml")]
    [InlineData("var/lib/cpctl/journal/agent.jsonl")]
    public void Finish_DemotionIsInterrupted_EndsAsAWorkerWithoutTheKeys(string? obstacle)
    {
        Promote();
        File.Copy(_paths.AdminKubeconfig, _paths.SuperAdminKubeconfig);
        string[] interrupted = ["etc/kubernetes/.admin.conf.0a1b2c3d.tmp", "var/lib/cpctl/kubeadm.partial/a", "var/lib/cpctl/backup/b"];
        foreach (var file in interrupted)
            AtomicFile.Copy(_paths.AdminKubeconfig, _paths.At(file), FileModes.Secret);
        CommitDemotion();
        if (obstacle is not null)
        {
            File.Delete(_paths.At(obstacle));
            Directory.CreateDirectory(_paths.At(obstacle));
            Assert.NotNull(Record.Exception(Switch.Finish));
            Directory.Delete(_paths.At(obstacle));
        }

        Assert.Equal(Worker, Switch.Finish());

        Assert.Empty(Repair.Run(Worker));
        Assert.Equal(Worker, Repair.Identity());
        Assert.Equal([_paths.Manifest("cpctl-agent-r2")], Directory.GetFiles(_paths.ManifestsDirectory, "*.yaml"));
        Assert.Equal((2, null), (AgentState.Load(_paths).Desired, AgentState.Load(_paths).LastGood));
        var secrets = FileShredder
            .FilesBelow(_paths.Root)
            .Where(file =>
                File.ReadAllText(file) is var text
                && (
                    text.Contains("PRIVATE KEY", StringComparison.Ordinal)
                    || text.Contains("client-key-data", StringComparison.Ordinal)
                    || text.Contains("secretbox:", StringComparison.Ordinal)
                )
            );
        Assert.Equal(["agent.key", "kubelet-client.key", "kubelet.key"], secrets.Select(Path.GetFileName).Order(StringComparer.Ordinal));
        Assert.False(Directory.Exists(_paths.SignersDirectory) || Switch.HasBegun);
    }

    [Fact]
    public void Finish_DemotionWhileABackupIsOpen_RemovesItsPodsBeforeItsLockedDatabase()
    {
        Promote();
        string[] pods = ["drill-open-etcd-0a1b2c3d", "drill-open-kube-apiserver-0a1b2c3d"];
        foreach (var pod in pods.Append("drill-of-the-user"))
            AtomicFile.Write(_paths.Manifest(pod), "kind: Pod\n", FileModes.Secret);
        CommitDemotion();

        using (FileLock.TryAcquire(Path.Combine(_paths.OpenBackupDirectory, "etcd/member/snap/db")))
        {
            Assert.Throws<IOException>(Switch.Finish);
            Assert.Equal([_paths.Manifest("drill-of-the-user")], Directory.GetFiles(_paths.ManifestsDirectory, "drill*"));
        }

        Assert.Equal(Worker, Switch.Finish());
        Assert.False(Directory.Exists(_paths.OpenBackupDirectory));
    }

    private NodeFileRepair Repair => new(_paths, TimeProvider.System, _ => { });

    private void CommitDemotion()
    {
        Switch.Begin();
        DemotedNodeCredentialCleaner.Issue(Signers, Settings, Worker, "u1", Switch.Staging, TimeProvider.System);
        Switch.Commit(Worker, Revision.After(null, RevisionRenderer.RenderWorker(TestSpecs.Spec(), TestSpecs.Facts), highest: 1));
    }

    private void Promote()
    {
        Worker.Save(_paths);
        Repair.Identity();
        Switch.Begin();
        Signers.Save(Switch.Staging);
        SealingKey.LoadOrCreate(Switch.Staging).Dispose();
        Switch.Commit(TestSpecs.Node, Revision.After(null, RevisionRenderer.Render(TestSpecs.Spec(), TestSpecs.Facts)));
        Switch.Finish();
        Assert.Empty(Repair.Run(TestSpecs.Node));
        Assert.Equal(TestSpecs.Node, Repair.Identity());
    }
}
