namespace Cpctl.StaticPods.Rendering;

/// <summary>Command-line flags in alphabetical order. The last value set for a flag wins.</summary>
internal sealed class FlagSet
{
    private readonly SortedDictionary<string, IReadOnlyList<string>> _values = new(StringComparer.Ordinal);

    public FlagSet() { }

    public FlagSet(IEnumerable<KeyValuePair<string, string>> values) => Override(values);

    public string this[string flag]
    {
        set => _values[flag] = [value];
    }

    /// <summary>A flag that is given once for each of <paramref name="values"/>, in their order.</summary>
    public void Repeat(string flag, IReadOnlyList<string> values) => _values[flag] = values;

    /// <summary>Sets or replaces every flag in <paramref name="values"/>. A multi-line value repeats the flag once per line.</summary>
    public FlagSet Override(IEnumerable<KeyValuePair<string, string>> values)
    {
        foreach (var (flag, value) in values)
        {
            _values[flag] = value.Contains('\n', StringComparison.Ordinal)
                ? value.Split('\n', StringSplitOptions.RemoveEmptyEntries)
                : [value];
        }

        return this;
    }

    public bool Has(string flag) => _values.ContainsKey(flag);

    public void Remove(string flag) => _values.Remove(flag);

    public IReadOnlyList<string> ToArguments() => [.. _values.SelectMany(pair => pair.Value.Select(value => $"--{pair.Key}={value}"))];
}
