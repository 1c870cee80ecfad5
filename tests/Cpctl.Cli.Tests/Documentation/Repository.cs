using System.Text.RegularExpressions;

namespace Cpctl.Cli.Tests.Documentation;

/// <summary>The checkout these tests were built from.</summary>
internal static class Repository
{
    public static string Root => TestFolders.Checkout;

    public static string PathOf(string relative) => Path.Combine(Root, relative);

    public static string Read(string relative) => File.ReadAllText(PathOf(relative));

    /// <summary>Compares a committed file with its generated text. UPDATE_GOLDEN=1 writes the file first.</summary>
    public static void AssertGolden(string relative, string expected)
    {
        if (Environment.GetEnvironmentVariable("UPDATE_GOLDEN") == "1")
            File.WriteAllText(PathOf(relative), expected);
        Assert.Equal(expected, Read(relative));
    }

    /// <summary>Checks the table between a page's comments <paramref name="marker"/> and "end" with <see cref="AssertGolden"/>.</summary>
    public static void AssertTable(string page, string marker, string head, IEnumerable<string> rows)
    {
        var place = new Regex($"(?<=<!-- {marker} -->\n).*?(?=<!-- end -->)", RegexOptions.Singleline, TimeSpan.FromSeconds(5));
        AssertGolden(page, place.Replace(Read(page), _ => $"\n{head}\n{string.Concat(rows)}\n"));
    }
}
