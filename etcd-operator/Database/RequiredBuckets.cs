namespace Cpctl.Etcd.Database;

/// <summary>
/// The buckets that etcd creates at its first start. A file without them is damaged or is not an etcd database. Source:
/// server/storage/schema/schema.go.
/// </summary>
internal static class RequiredBuckets
{
    private static readonly string[] Names = [DatabaseInspector.KeyBucket, "members", "meta"];

    /// <param name="met">The names of the buckets that the database has.</param>
    /// <returns>A message for each missing bucket.</returns>
    public static IEnumerable<string> Missing(IEnumerable<string> met) =>
        Names.Except(met, StringComparer.Ordinal).Select(name => $"etcd's bucket \"{name}\" is missing");
}
