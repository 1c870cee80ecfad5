using Cpctl.Cli.Tests.Documentation;
using Cpctl.NodeLocal.Tests;

namespace Cpctl.Cli.Tests.Config;

/// <summary>
/// What is said about twenty typos in one file, word for word: typos.txt is to be read, not only compared. UPDATE_GOLDEN=1 writes
/// it anew.
/// </summary>
[Trait("Category", "Unit")]
public sealed class TypoTests : IDisposable
{
    private const string Folder = "tests/Cpctl.Cli.Tests/Config";

    private readonly TemporaryNode _node = new();

    public void Dispose() => _node.Dispose();

    [Fact]
    public async Task Validate_ManyTypos_NamesEachWithItsPlaceAndWhatWouldBeRight()
    {
        var file = TemporaryNode.Write(_node.Paths.At("cluster.yaml"), Repository.Read($"{Folder}/typos.yaml"));

        var run = await CommandRun.OfAsync(_node, "config", "validate", file);

        Assert.Equal((2, ""), (run.ExitCode, run.Output));
        Repository.AssertGolden($"{Folder}/typos.txt", run.Error.Replace(file, "cluster.yaml", StringComparison.Ordinal));
    }
}
