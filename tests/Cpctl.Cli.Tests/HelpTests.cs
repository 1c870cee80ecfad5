using Cpctl.Cli.Help;
using Cpctl.Cli.Services;
using Cpctl.NodeLocal.Tests;

namespace Cpctl.Cli.Tests;

[Trait("Category", "Unit")]
public sealed class HelpTests : IDisposable
{
    private readonly TemporaryNode _node = new();

    public void Dispose() => _node.Dispose();

    [Fact]
    public void EveryVisibleCommand_IsInOneGroup() =>
        Assert.Equal(
            CommandTree
                .Build(CliServices.OfProcess())
                .Subcommands.Where(command => !command.Hidden)
                .Select(command => command.Name)
                .Order(StringComparer.Ordinal),
            CommandGroups.All.SelectMany(group => group.Commands).Order(StringComparer.Ordinal)
        );

    [Fact]
    public async Task Help_OfTheProgram_BeginsWithTheEverydayCommands()
    {
        var help = (await CommandRun.OfAsync(_node, "--help")).Output;

        Assert.StartsWith("Everyday commands:\n  status      Show the state", help.Split("\n\n")[1], StringComparison.Ordinal);
        Assert.Contains("\nRecovery:\n  recover ", help, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Help_OfASubcommand_LeavesOutTheArgumentsOfItsParent()
    {
        var help = (await CommandRun.OfAsync(_node, "restore", "objects", "--help")).Output;

        Assert.Contains(" restore objects ", help.Split("Usage:\n")[1].Split('\n')[0], StringComparison.Ordinal);
        Assert.DoesNotContain("<file>", help, StringComparison.Ordinal);
    }
}
