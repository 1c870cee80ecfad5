using System.Runtime.CompilerServices;

namespace Cpctl.Simulation.Kernel;

/// <summary>
/// What models and rules have read from the disks. Each durable write empties it. A change without a sync, such as the deletion of a
/// folder, shows within <see cref="Lifetime"/>. The product never reads through it.
/// </summary>
internal static class FileCache
{
    public static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(20);

    private static int Current { get; set; }

    /// <param name="read">A static method or lambda. Nobody may change its result.</param>
    public static TResult Get<TSource, TResult>(TSource source, Func<TSource, TResult> read)
        where TSource : class
    {
        var results = Results<TSource, TResult>.Of.GetOrCreateValue(read);
        if (results.Generation != Current)
            results.Clear();
        results.Generation = Current;
        return results.TryGetValue(source, out var known) ? known : results[source] = read(source);
    }

    /// <returns>Null if the file is missing.</returns>
    public static string? Text(string file) => Get(file, static path => File.Exists(path) ? File.ReadAllText(path) : null);

    public static void Clear() => Current++;

    private sealed class Results<TSource, TResult> : Dictionary<TSource, TResult>
        where TSource : class
    {
        public static readonly ConditionalWeakTable<Delegate, Results<TSource, TResult>> Of = [];

        public int Generation { get; set; }
    }
}
