using Cpctl.Bootstrap.Members;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Launch;
using Cpctl.Etcd.Restoration;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Tests;
using Cpctl.NodeLocal.Tests.Host;
using Cpctl.Recovery.Quorum;

namespace Cpctl.Recovery.Tests.Quorum;

/// <summary>A node with etcd's data and manifests, whose quorum is lost; nothing runs on it.</summary>
internal sealed class RecoveryNode : IDisposable
{
    private readonly TemporaryNode _node;
    private readonly PhaseJournal _journal;

    /// <param name="ip">The node's; 127.0.0.1 for tests that are asked there.</param>
    public RecoveryNode(string ip = "127.0.0.1", bool inMemory = false)
    {
        _node = new TemporaryNode(inMemory);
        Identity = new NodeIdentity("cp1", ip, NodeRole.ControlPlane, Guid.NewGuid(), $"{ip}:1");
        Old = new RestoredMember("cp1", $"https://{ip}:2380", "old");
        _journal = new PhaseJournal(_node.Paths.RecoveryJournal, TimeProvider.System);
        Recovery = new RecoveryContext("new", Identity, _journal, _node.Paths, new FakeHost(), new FakeCri(), TimeProvider.System);
        Identity.Save(_node.Paths);
        WriteData(_node.Paths.EtcdDataDirectory, Old);
        MemberIdentity.First("cp1", Old.PeerUrl, 4, Old.Token).Save(_node.Paths.MembershipFile);
        foreach (var component in StoppedManifests.Order)
        {
            TemporaryNode.Write(
                _node.Paths.Manifest($"{component}-r1"),
                $"metadata: {{name: {component}-r1, labels: {{cpctl.dev/component: {component}}}}}\n"
            );
        }
    }

    public NodePaths Paths => _node.Paths;

    public NodeIdentity Identity { get; }

    public RestoredMember Old { get; }

    public RecoveryContext Recovery { get; }

    public SavedRecoverySettings Record { get; } =
        new("new", 4, ["cp2"], [new OtherEtcdVoter("cp2", ["https://10.0.0.2:2379"], ["https://10.0.0.2:2380"])], DateTimeOffset.UnixEpoch);

    public bool HasOldData => WalMetadata.TryRead(Paths.EtcdDataDirectory)?.ClusterId == Old.ClusterId;

    /// <summary>Puts the node into the state of a quorum recovery that has just replayed etcd's log.</summary>
    public void Replayed()
    {
        Record.Save(Paths);
        foreach (var component in StoppedManifests.Order)
            new StoppedManifests(Paths, Recovery.Files).TakeAway(component);
        WriteData(Recovery.Files.Copy, Old);
        File.WriteAllText(Recovery.Files.Replayed, "1");
    }

    /// <summary>Fills a data directory with the sample snapshot, as the data of a member.</summary>
    public void WriteData(string directory, RestoredMember member)
    {
        var built = Path.Combine(Paths.Root, "built");
        using var source = new FileByteSource(Path.Combine(AppContext.BaseDirectory, "Data", "snapshot.db"));
        RestoredDirBuilder.Build(source, built, member, new RevisionBump(1), (_, _) => RestoreKeyAction.Keep, CancellationToken.None);
        Directory.CreateDirectory(directory);
        Directory.Move(Path.Combine(built, "member"), Path.Combine(directory, "member"));
        Directory.Delete(built);
    }

    public void Dispose()
    {
        _journal.Dispose();
        _node.Dispose();
    }
}
