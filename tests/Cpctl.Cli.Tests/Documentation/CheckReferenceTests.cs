using System.Text.RegularExpressions;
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
        AssertTable(
            "docs/preflight.md",
            "| check | passes when | otherwise | `--fix` |\n|---|---|---|---|",
            PreflightCatalog.All.Select(Row)
        );

    [Fact]
    public void Doctor_Table_IsThatOfTheCode() =>
        AssertTable(
            "docs/adopt.md",
            "| check | finds |\n|---|---|",
            DoctorChecks.Definitions.Select(check => $"| `{check.Name}` | {check.Description} |\n")
        );

    private static void AssertTable(string page, string header, IEnumerable<string> rows)
    {
        var text = Repository.Read(page);
        var table = $"\n{header}\n{string.Concat(rows)}\n";
        var expected = Regex.Replace(
            text,
            "(?<=<!-- checks -->\n).*?(?=<!-- end -->)",
            table,
            RegexOptions.Singleline,
            TimeSpan.FromSeconds(5)
        );
        if (Environment.GetEnvironmentVariable("UPDATE_GOLDEN") == "1")
        {
            File.WriteAllText(Repository.PathOf(page), expected);
            return;
        }

        Assert.Equal(expected, text);
    }

    private static string Row(PreflightCheck check) =>
        $"| `{check.Name}` | {check.Description} | {Level(check)} | {check.Fix} |\n".Replace("|  |", "| |", StringComparison.Ordinal);

    private static string Level(PreflightCheck check) =>
        check.Worst == Severity.Warning ? "warning"
        : check.CanBeIgnored ? "error"
        : "error, always";
}
