using System.Diagnostics;
using System.Text.RegularExpressions;

namespace Cpctl.Architecture.Tests;

/// <summary>CSharpier formats the code, so that nobody has to think or argue about it. It leaves comments alone.</summary>
[Trait("Category", "Unit")]
public sealed partial class FormattingTests
{
    /// <summary>The maximum length of a comment line, equal to max_line_length in .editorconfig.</summary>
    private const int LongestComment = 140;

    [Fact]
    [Trait("Category", "Long")]
    public async Task Sources_AreFormatted()
    {
        var (restored, restore) = await DotnetAsync("tool", "restore");
        Assert.True(restored == 0, restore);

        var (unformatted, files) = await DotnetAsync("csharpier", "check", ".");

        Assert.True(unformatted == 0, $"run `dotnet csharpier format .`\n{files}");
    }

    [Fact]
    public void Comments_FitOnTheScreen()
    {
        var tooLong =
            from file in Product.Sources([.. Product.Folders, "tools", "tests"])
            from line in File.ReadLines(file).Index()
            where line.Item.Length > LongestComment && line.Item.TrimStart().StartsWith("//", StringComparison.Ordinal)
            select $"{Path.GetRelativePath(Product.Root, file)}:{line.Index + 1}";

        Assert.Empty(tooLong);
    }

    /// <summary>The compiler asks for braces around several lines (IDE0011), but does not mind them around a single one.</summary>
    [Fact]
    public void Bodies_OfOneLine_HaveNoBraces()
    {
        var braced =
            from file in Product.Sources([.. Product.Folders, "tools", "tests"])
            from match in BracedLine().Matches(File.ReadAllText(file))
            select $"{Path.GetRelativePath(Product.Root, file)}: {match.Groups["header"].Value}";

        Assert.Empty(braced);
    }

    /// <summary>A loop, or an `if` without `else`, whose block is one statement on one line.</summary>
    [GeneratedRegex(
        @"^(?<indent> *)(?<header>(if|for|foreach|while|lock) \(.*\))\n\k<indent>\{\n\k<indent>    (?!if |for|while |using |lock |var |//)[^\n]*;\n\k<indent>\}\n(?!\k<indent>else)",
        RegexOptions.Multiline | RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 5000
    )]
    private static partial Regex BracedLine();

    private static async Task<(int ExitCode, string Output)> DotnetAsync(params string[] arguments)
    {
        var start = new ProcessStartInfo("dotnet", arguments)
        {
            WorkingDirectory = Product.Root,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            UseShellExecute = false,
        };
        var run = await Process.RunAndCaptureTextAsync(start, Cancellation);
        return (run.ExitStatus.ExitCode, run.StandardOutput + run.StandardError);
    }
}
