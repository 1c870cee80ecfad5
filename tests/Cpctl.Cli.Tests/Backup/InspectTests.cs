using Cpctl.NodeLocal.Tests;

namespace Cpctl.Cli.Tests.Backup;

[Trait("Category", "Unit")]
public sealed class InspectTests : IDisposable
{
    private readonly TemporaryNode _node = new();

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData("")]
    [InlineData("this is no database")]
    public async Task BackupInspect_NoDatabase_IsBadInputAndSaysWhich(string content)
    {
        var file = TemporaryNode.Write(_node.Paths.At("tmp/snapshot.db"), content);

        var run = await CommandRun.OfAsync(_node, "backup", "inspect", file);

        Assert.Equal((2, ""), (run.ExitCode, run.Output));
        Assert.Contains(file, run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("backup", "tmp/none.db", "No such file")]
    [InlineData("etcd", "", "not an etcd data directory")]
    public async Task Inspect_NothingThere_IsBadInput(string command, string path, string why)
    {
        var run = await CommandRun.OfAsync(_node, command, "inspect", Path.Combine(_node.Paths.Root, path));

        run.AssertError(2, why);
    }

    [Fact]
    public async Task EtcdInspect_DatabaseWithoutContent_IsBadInput()
    {
        TemporaryNode.Write(_node.Paths.At("var/lib/etcd/member/snap/db"), new string('\0', 8192));

        var run = await CommandRun.OfAsync(_node, "etcd", "inspect", _node.Paths.EtcdDataDirectory);

        run.AssertError(2, "no bbolt database");
    }
}
