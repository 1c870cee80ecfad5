using Cpctl.Api.Contract.Text;

namespace Cpctl.Recovery.PointsInTime;

/// <summary>The files at a destination that are ignored because they failed a check, each with the reason.</summary>
internal sealed class SkippedFiles
{
    private const int MostNamed = 5;

    private readonly OrderedDictionary<string, string> _reasons = new(StringComparer.Ordinal);

    public int Count => _reasons.Count;

    /// <summary>A message for the user that lists the skipped files; null if there are none.</summary>
    public string? Text =>
        _reasons.Count == 0
            ? null
            : $"skipped {string.Join(", ", _reasons.Take(MostNamed).Select(file => TerminalLine.Of($"{file.Key} ({file.Value})")))}"
                + (_reasons.Count > MostNamed ? $" and {_reasons.Count - MostNamed} more" : "");

    public void Add(string path, string why) => _reasons.TryAdd(path, why);

    public bool Has(string path) => _reasons.ContainsKey(path);
}
