namespace Cpctl.Api.Contract.Configuration;

/// <summary>Suggests the closest valid name for a misspelt one.</summary>
public static class SpellingSuggestion
{
    /// <summary>Returns the valid name that is most similar to a misspelt one; null if none is similar enough.</summary>
    public static string? Closest(string written, IEnumerable<string> candidates) =>
        candidates
            .Select(candidate => (candidate, distance: Distance(written.ToUpperInvariant(), candidate.ToUpperInvariant())))
            // Allow a distance of 2 if both names have the same letters: swapping two letters is one typo, but counts as two edits.
            .Where(pair =>
                pair.distance <= Math.Max(written.Order().SequenceEqual(pair.candidate.Order()) ? 2 : 1, pair.candidate.Length / 3)
            )
            .OrderBy(pair => pair.distance)
            .Select(pair => pair.candidate)
            .FirstOrDefault();

    // Computes the Levenshtein distance, one row at a time.
    private static int Distance(string a, string b)
    {
        var row = Enumerable.Range(0, b.Length + 1).ToArray();
        for (var i = 1; i <= a.Length; i++)
        {
            var diagonal = row[0];
            row[0] = i;
            for (var j = 1; j <= b.Length; j++)
            {
                var substitution = diagonal + (a[i - 1] == b[j - 1] ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.Min(substitution, Math.Min(row[j], row[j - 1]) + 1);
            }
        }

        return row[b.Length];
    }
}
