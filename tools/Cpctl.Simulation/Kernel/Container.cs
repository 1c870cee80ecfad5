namespace Cpctl.Simulation.Kernel;

/// <summary>What a program is started with.</summary>
/// <param name="Arguments">The command and its arguments.</param>
/// <param name="Resolve">Turns a path inside the container into a path under the machine's folder, following the pod's mounts.</param>
internal sealed record Container(
    string Pod,
    string Image,
    IReadOnlyList<string> Arguments,
    IReadOnlyDictionary<string, string> Environment,
    Func<string, string> Resolve
)
{
    /// <summary>A flag with this in its value makes a modelled program exit at its start, like a setting that nobody can check.</summary>
    public const string Fatal = "fatal";

    /// <summary>The arguments are part of the key, because a copy with other arguments shares this cache.</summary>
    private readonly Dictionary<(object Arguments, string Flag), string?> _paths = [];

    /// <summary>The image's tag, without a leading "v" or a suffix.</summary>
    public string Version => Image[(Image.LastIndexOf(':') + 1)..].TrimStart('v').Split('-')[0];

    /// <summary>The argument that is fatal, if any.</summary>
    public string? FatalFlag => Arguments.FirstOrDefault(IsFatal);

    public static bool IsFatal(string text) => text.Contains($"{Fatal}-", StringComparison.Ordinal);

    /// <summary>Returns the last value of --name=value.</summary>
    public string? Flag(string name)
    {
        var prefix = $"--{name}=";
        return Arguments.LastOrDefault(argument => argument.StartsWith(prefix, StringComparison.Ordinal))?[prefix.Length..];
    }

    /// <summary>Returns the place under the machine's folder of the path that a flag names.</summary>
    public string? PathOf(string flag) =>
        _paths.TryGetValue((Arguments, flag), out var known)
            ? known
            : _paths[(Arguments, flag)] = Flag(flag) is { } path ? Resolve(path) : null;
}
