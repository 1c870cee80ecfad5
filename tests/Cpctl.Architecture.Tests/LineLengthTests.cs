using System.Text.RegularExpressions;

namespace Cpctl.Architecture.Tests;

/// <summary>
/// Checks that lines of product code fit the limit. CSharpier cannot break a string, so write a long one as a concatenation.
/// </summary>
[Trait("Category", "Unit")]
public sealed partial class LineLengthTests
{
    /// <summary>The maximum line length, equal to max_line_length in .editorconfig.</summary>
    private const int LongestLine = 140;

    [Fact]
    public void ProductCode_FitsOnTheScreen()
    {
        var tooLong =
            from file in Product.Sources(Product.Folders)
            from line in Breakable(file)
            where line.Text.Length > LongestLine
            select $"{Path.GetRelativePath(Product.Root, file)}:{line.Number}";

        Assert.Empty(tooLong);
    }

    /// <summary>Returns the lines of a file that could be broken: all but those of raw strings and regular expressions.</summary>
    private static IEnumerable<(int Number, string Text)> Breakable(string file)
    {
        var isRaw = false;
        foreach (var (index, line) in File.ReadLines(file).Index().Where(line => !Pattern().IsMatch(line.Item)))
        {
            if (isRaw ? line.TrimStart().StartsWith("\"\"\"", StringComparison.Ordinal) : RawBeginning().IsMatch(line))
                isRaw = !isRaw;
            else if (!isRaw)
                yield return (index + 1, line);
        }
    }

    [GeneratedRegex("^ *(\\+ )?(@\"|\"{3}.+\"{3})", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 5000)]
    private static partial Regex Pattern();

    [GeneratedRegex("(^[^\"]*|[ (]\\$+)\"{3,}$", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 5000)]
    private static partial Regex RawBeginning();
}
