namespace Cpctl.StaticPods.Versions;

/// <summary>A text file in this assembly with a row on each line. Blanks separate fields; lines that begin with # are comments.</summary>
internal static class EmbeddedTextTable
{
    /// <exception cref="InvalidOperationException">The resource is not embedded.</exception>
    public static IEnumerable<string[]> Rows(string resource)
    {
        using var stream = typeof(EmbeddedTextTable).Assembly.GetManifestResourceStream(resource)
            ?? throw new InvalidOperationException($"{resource} is not embedded.");
        using var reader = new StreamReader(stream);
        return reader
            .ReadToEnd()
            .Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Where(line => line[0] != '#')
            .Select(line => line.Split(' '));
    }
}
