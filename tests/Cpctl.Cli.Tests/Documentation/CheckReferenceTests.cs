using Cpctl.Adoption.Doctor;
using Cpctl.Api.Contract.Checks;
using Cpctl.Bootstrap.Preflight;

namespace Cpctl.Cli.Tests.Documentation;

/// <summary>The manual lists the checks of the code. UPDATE_GOLDEN=1 writes its tables anew.</summary>
[Trait("Category", "Unit")]
public sealed class CheckReferenceTests
{
    [Fact]
    public void Preflight_Table_IsThatOfTheCode() =>
        Repository.AssertTable(
            "docs/preflight.md",
            "checks",
            "| check | passes when | otherwise | `--fix` |\n|---|---|---|---|",
            PreflightCatalog.All.Select(Row)
        );

    [Fact]
    public void Doctor_Table_IsThatOfTheCode() =>
        Repository.AssertTable(
            "docs/adopt.md",
            "checks",
            "| check | finds |\n|---|---|",
            DoctorChecks.Definitions.Select(check => $"| `{check.Name}` | {check.Description} |\n")
        );

    private static string Row(PreflightCheck check) =>
        $"| `{check.Name}` | {check.Description} | {Level(check)} | {check.Fix} |\n".Replace("|  |", "| |", StringComparison.Ordinal);

    private static string Level(PreflightCheck check) =>
        check.Worst == Severity.Warning ? "warning"
        : check.CanBeIgnored ? "error"
        : "error, always";
}
