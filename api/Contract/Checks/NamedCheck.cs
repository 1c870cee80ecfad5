namespace Cpctl.Api.Contract.Checks;

/// <summary>A named check of a machine or of cluster state (the subject). A derived class adds the function that it runs.</summary>
public abstract class NamedCheck<TSubject>(string name, string description)
{
    /// <summary>The stable name, which <c>--ignore</c> takes and reports show.</summary>
    public string Name { get; } = name;

    /// <summary>The check's description for the manual, in Markdown. A test generates the manual's table of checks from it.</summary>
    public string Description { get; } = description;

    /// <summary>Decides whether the check runs on a given machine or cluster state; by default it always runs.</summary>
    public Func<TSubject, bool> AppliesTo { get; init; } = _ => true;

    /// <summary>Returns the findings with their Check property set to this check's name.</summary>
    public IReadOnlyList<Finding> Named(IEnumerable<Finding> findings) => [.. findings.Select(finding => finding with { Check = Name })];
}
