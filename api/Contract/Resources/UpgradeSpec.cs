namespace Cpctl.Api.Contract.Resources;

/// <summary>Optional safety steps for Kubernetes upgrades. These settings are not part of a control-plane revision.</summary>
public sealed record UpgradeSpec
{
    /// <summary>Whether a new spec.version is first tested on a copy of the cluster's data (a rehearsal) before it is rolled out.</summary>
    public bool Rehearse { get; set; }

    /// <summary>Starts each minor upgrade as a reversible trial, in which the new release emulates the old one; null for none.</summary>
    public UpgradeTrialSpec? Trial { get; set; }
}

public sealed record UpgradeTrialSpec
{
    /// <summary>How long a trial runs before the operator makes the upgrade final (commits it), as a Go duration.</summary>
    public string Duration { get; set; } = "24h";
}
