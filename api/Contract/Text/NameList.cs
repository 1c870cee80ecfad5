namespace Cpctl.Api.Contract.Text;

/// <summary>
/// Shortens a list of node names for a message. Thousands of names would bloat the ControlPlane's status, which every node's agent watches.
/// </summary>
public static class NameList
{
    private const int Most = 10;

    /// <summary>Joins the first ten names in the given order, and appends how many more there are.</summary>
    public static string Of(IEnumerable<string?> names, string separator = ", ")
    {
        var all = names.ToList();
        return string.Join(separator, all.Take(Most)) + (all.Count > Most ? $" and {all.Count - Most} more" : "");
    }
}
