namespace Cpctl.Api.Contract.Resources;

/// <summary>The precautions that an upgrade of Kubernetes takes. They are not part of a revision.</summary>
public sealed record UpgradeSpec
{
    /// <summary>Whether an edit of spec.version is rehearsed on a copy of the data before it is rolled out.</summary>
    public bool Rehearse { get; set; }

    /// <summary>Makes a minor upgrade begin with a trial that can be undone; null for none.</summary>
    public TrialSpec? Trial { get; set; }
}

public sealed record TrialSpec
{
    /// <summary>How long a trial runs before the operator commits it, as a Go duration.</summary>
    public string Duration { get; set; } = "24h";
}
