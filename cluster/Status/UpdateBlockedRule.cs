using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;

namespace Cpctl.Cluster.Status;

/// <summary>Decides the UpdateBlocked condition, which is absent without spec.updates and never degrades the control plane.</summary>
public sealed class UpdateBlockedRule : IConditionRule
{
    private const string Type = ConditionTypes.UpdateBlocked;

    public ConditionResult? Decide(ControlPlane controlPlane, DateTimeOffset now) =>
        controlPlane.Spec.Updates is not { } updates ? null
        : controlPlane.Status?.Updates?.Blocked is { } blocked ? ConditionResult.True(Type, blocked.Reason, blocked.Message)
        : ConditionResult.False(
            Type,
            ConditionReasons.AsExpected,
            updates.Automatic != AutomaticUpdates.None
                ? "nothing prevents updates"
                : $"spec.updates.automatic is {updates.Automatic}: you install releases by changing the versions of the spec"
        );
}
