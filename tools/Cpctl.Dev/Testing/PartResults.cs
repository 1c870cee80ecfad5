using System.Text.Json;

namespace Cpctl.Dev.Testing;

/// <summary>The last result of each test class of `tools/dev test --parts`, in a file that outlives the run.</summary>
internal sealed class PartResults(string path)
{
    private static readonly JsonSerializerOptions Indented = new(JsonSerializerDefaults.Web) { WriteIndented = true };

    private readonly Lock _gate = new();
    private readonly Dictionary<string, PartResult> _results = File.Exists(path)
        ? JsonSerializer.Deserialize<Dictionary<string, PartResult>>(File.ReadAllText(path), Indented)!
        : [];

    /// <summary>Returns the test classes in the output of a program's `--list-tests`.</summary>
    public static IEnumerable<string> ClassesIn(string listing, string program) =>
        listing
            .Split('\n', StringSplitOptions.TrimEntries)
            .Where(line => line.StartsWith(program + ".", StringComparison.Ordinal))
            .Select(line => line.Split('(')[0])
            .Select(method => method[..method.LastIndexOf('.')])
            .Distinct(StringComparer.Ordinal)
            .Order(StringComparer.Ordinal);

    /// <summary>Returns the result of a class on a commit; null if it has not run there.</summary>
    public PartResult? On(string commit, string part) =>
        _results.GetValueOrDefault(part) is { } last && last.Commit == commit ? last : null;

    /// <summary>
    /// Returns the classes that have not passed on a commit, with the most telling first: those that failed on another commit, those that
    /// never ran, those that passed on another commit, and those that failed on this one.
    /// </summary>
    public IReadOnlyList<string> Due(string commit, IEnumerable<string> parts) =>
        [
            .. parts
                .Where(part => On(commit, part) is not { Failed: 0 })
                .OrderBy(part =>
                    _results.GetValueOrDefault(part) switch
                    {
                        null => 1,
                        { } last when last.Commit == commit => 3,
                        { Failed: 0 } => 2,
                        _ => 0,
                    }
                ),
        ];

    public void Record(string part, PartResult result)
    {
        lock (_gate)
        {
            _results[part] = result;
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.WriteAllText(path + ".new", JsonSerializer.Serialize(_results, Indented));
            File.Move(path + ".new", path, overwrite: true);
        }
    }
}

/// <summary>How the tests of one class ended.</summary>
internal sealed record PartResult(string Commit, int Passed, int Failed, int Seconds);
