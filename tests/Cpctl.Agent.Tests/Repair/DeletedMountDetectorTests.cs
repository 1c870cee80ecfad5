using Cpctl.Agent.Repair;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Tests;

namespace Cpctl.Agent.Tests.Repair;

[Trait("Category", "Unit")]
public sealed class DeletedMountDetectorTests : IDisposable
{
    private readonly TemporaryNode _node = new(inMemory: true);

    private NodePaths Paths => _node.Paths;

    public void Dispose() => _node.Dispose();

    [Fact]
    public void MountWatch_DirectoryOrLockReplaced_NamesIt()
    {
        var source = "/host/state";
        DeletedMountDetector Watch() => new(Paths, () => [$"36 35 98:0 {source} {Paths.StateDirectory} rw - ext4 /dev/sda rw"]);
        FileLock.TryAcquire(Paths.AgentLock)!.Dispose();
        var (first, second) = (Watch(), Watch());
        Assert.Null(first.Replaced() ?? second.Replaced());

        source += "//deleted";
        Assert.Equal(Paths.StateDirectory, first.Replaced());

        File.Delete(Paths.AgentLock);
        Assert.Equal(Paths.AgentLock, second.Replaced());
    }

    [Fact]
    public void MountWatch_LogsAreDeleted_NamesTheirDirectory()
    {
        var source = "/var/log/pods";
        var watch = new DeletedMountDetector(Paths, () => [$"36 35 98:0 {source} {Paths.PodLogsDirectory} ro - ext4 /dev/sda rw"]);
        Assert.Null(watch.Replaced());

        source += "//deleted";
        Assert.Equal(Paths.PodLogsDirectory, watch.Replaced());
    }
}
