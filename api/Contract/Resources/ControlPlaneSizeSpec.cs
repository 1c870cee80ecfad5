namespace Cpctl.Api.Contract.Resources;

/// <summary>The desired number of control-plane nodes, and the workers that the operator may promote to reach it.</summary>
public sealed record ControlPlaneSizeSpec
{
    public int Replicas { get; set; }

    /// <summary>The NodePool of the spares: workers that may be promoted to replace a lost control-plane node.</summary>
    public string SparePool { get; set; } = "";

    /// <summary>How long a control-plane node must be lost before a spare replaces it, as a Go duration.</summary>
    public string ReplaceAfter { get; set; } = "10m";
}

/// <summary>The state of spare workers, and of role changes between worker and control-plane node.</summary>
public sealed record SparesAndPromotionsStatus
{
    /// <summary>The number of spare workers that could become control-plane nodes now; null without spec.controlPlane.</summary>
    public int? Spares { get; set; }

    /// <summary>The workers being promoted. A worker can't watch its ControlPlaneNode; this list tells it to fetch that object.</summary>
    public IReadOnlyList<string> Promoting { get; set; } = [];

    /// <summary>What the operator waits for before it promotes or demotes the next node; null if nothing.</summary>
    public string? Pending { get; set; }

    /// <summary>The nodes that the operator removed from the control plane in the last 24 hours, oldest first.</summary>
    public IReadOnlyList<ReplacedNode> Replaced { get; set; } = [];
}

/// <summary>A node that the operator has automatically removed from the control plane.</summary>
public sealed record ReplacedNode
{
    public const string Lost = "Lost";
    public const string PromotionFailed = "PromotionFailed";

    public string Name { get; set; } = "";

    /// <summary>Why the node was removed: <see cref="Lost"/> or <see cref="PromotionFailed"/>.</summary>
    public string Reason { get; set; } = "";

    public DateTimeOffset At { get; set; }
}
