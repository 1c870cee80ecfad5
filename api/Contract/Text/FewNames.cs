namespace Cpctl.Api.Contract.Text;

/// <summary>
/// Names nodes in a message. There may be thousands, and every agent of the cluster receives the ControlPlane's status whenever it is
/// written.
/// </summary>
public static class FewNames
{
    private const int Most = 10;

    /// <summary>The first ten in the given order, and how many more there are.</summary>
    public static string Of(IEnumerable<string?> names, string separator = ", ")
    {
        var all = names.ToList();
        return string.Join(separator, all.Take(Most)) + (all.Count > Most ? $" and {all.Count - Most} more" : "");
    }
}
