using Cpctl.Api.Contract.Resources;

namespace Cpctl.Cluster.Spares;

/// <summary>The next step of promotions, demotions and replacements. Each step's reason is shown to users.</summary>
internal closed record RoleChangeStep
{
    public sealed record Nothing : RoleChangeStep;

    public sealed record Wait(string Reason) : RoleChangeStep;

    /// <summary>Promote a spare worker by allowing it to request the identity of a control-plane node.</summary>
    public sealed record Promote(ControlPlaneNode Node, string Reason) : RoleChangeStep;

    /// <summary>Take a node out of the control plane. The membership controller removes its etcd member once that is safe.</summary>
    public sealed record Demote(ControlPlaneNode Node, string Reason) : RoleChangeStep
    {
        /// <summary>The NodePool that the demoted node moves to; null if it stays in its current pool.</summary>
        public string? Pool { get; init; }

        /// <summary>The reason recorded for the demoted node in status.controlPlane.replaced; null if the node has no fault.</summary>
        public string? Fault { get; init; }
    }

    /// <summary>The node works in its desired role, so the role change request is removed from its spec.</summary>
    public sealed record CompleteRoleChange(ControlPlaneNode Node) : RoleChangeStep;
}
