namespace Cpctl.Simulation.Kernel;

/// <summary>
/// What models and rules have read from the disks. Each durable write empties it. A change without a sync, such as the deletion of a
/// folder, shows within <see cref="Lifetime"/>. The product never reads through it.
/// </summary>
internal static class FileCache
{
    public static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(20);

    private static readonly Dictionary<(Delegate Read, object Source), object?> Results = [];

    /// <param name="read">A static method or lambda. Nobody may change its result.</param>
    public static TResult Get<TSource, TResult>(TSource source, Func<TSource, TResult> read)
        where TSource : class =>
        (TResult)(Results.TryGetValue((read, source), out var known) ? known : Results[(read, source)] = read(source))!;

    /// <returns>Null if the file is missing.</returns>
    public static string? Text(string file) => Get(file, static path => File.Exists(path) ? File.ReadAllText(path) : null);

    public static void Clear() => Results.Clear();
}
