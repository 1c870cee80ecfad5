using Cpctl.Api.Contract;
using Cpctl.Cli.Completion;
using Cpctl.Cli.Services;

namespace Cpctl.Cli.Tests.Documentation;

/// <summary>docs/commands.md, the man page and the completions say what the command tree says. UPDATE_GOLDEN=1 writes them anew.</summary>
[Trait("Category", "Unit")]
public sealed class CommandReferenceTests
{
    private static readonly System.CommandLine.RootCommand Root = CommandTree.Build(CliServices.OfProcess());

    [Fact]
    public void CommittedReference_IsWhatTheCommandTreeSays() => Repository.AssertGolden("docs/commands.md", CommandMarkdown.Of(Root));

    [Fact]
    public void CommittedManPage_IsWhatTheCommandTreeSays() => Repository.AssertGolden("docs/man/cpctl.1", CommandManPage.Of(Root));

    [Theory]
    [InlineData("bash")]
    [InlineData("zsh")]
    [InlineData("fish")]
    public void CommittedCompletion_IsWhatTheProgramPrints(string shell) =>
        Repository.AssertGolden($"docs/completions/cpctl.{shell}", CompletionScripts.For(shell));

    [Fact]
    public void ExitCodes_AreAllExplained() =>
        Assert.Equal(Enum.GetValues<ExitCode>().Order(), CommandReference.ExitCodes.Select(entry => entry.Code).Order());

    [Fact]
    public void EveryArgumentAndOption_HasADescription()
    {
        var without = CommandReference
            .Commands(Root)
            .SelectMany(entry =>
                entry
                    .Command.Arguments.Where(argument => string.IsNullOrEmpty(argument.Description))
                    .Select(argument => $"{entry.Path} {argument.Name}")
                    .Concat(
                        CommandReference
                            .OptionsOf(entry.Command)
                            .Where(option => string.IsNullOrEmpty(option.Description))
                            .Select(option => $"{entry.Path} {option.Name}")
                    )
            );

        Assert.Empty(without);
    }
}
