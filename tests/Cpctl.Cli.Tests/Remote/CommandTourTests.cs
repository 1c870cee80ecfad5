using Cpctl.Cli.Options;
using Cpctl.Cli.Remote;
using Cpctl.Cli.Services;
using Cpctl.EndToEnd.Tests.FromWorkstation;

namespace Cpctl.Cli.Tests.Remote;

/// <summary>
/// The test on a node that runs every command leaves none out. <see cref="PlacementTests"/> shows that the placements are those of the
/// reference's commands.
/// </summary>
[Trait("Category", "Unit")]
public sealed class CommandTourTests
{
    [Fact]
    public void EveryCommand_IsInTheTourInAllItsWays_OrRunsOnlyOnANode()
    {
        var root = CommandTree.Build(CliServices.OfProcess());
        var steps = CommandTour.All.ToLookup(step =>
            CommandNameFormatter.Of(root.Parse(step.Arguments(overSsh: false)).CommandResult.Command)
        );

        var wrong = CommandPlacementTable.All.Where(row =>
            row.Value.Place switch
            {
                CommandLocation.OnlyOnNode => steps.Contains(row.Key),
                CommandLocation.Here => !steps.Contains(row.Key),
                _ => !steps[row.Key].Any(step => step.HasBothWays),
            }
        );

        Assert.Empty(wrong.Select(row => $"{row.Key} {row.Value.Reason}"));
    }

    [Fact]
    public void EveryStep_IsAValidCommandLine()
    {
        var root = CommandTree.Build(CliServices.OfProcess());

        var errors =
            from step in CommandTour.All
            from overSsh in new[] { false, step.HasBothWays }
            from error in root.Parse(step.Arguments(overSsh)).Errors
            select $"{step.Line}: {error.Message}";

        Assert.Empty(errors);
    }
}
