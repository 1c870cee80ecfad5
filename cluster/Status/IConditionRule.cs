using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;

namespace Cpctl.Cluster.Status;

/// <summary>
/// Lets a feature, such as backups, add to the ControlPlane's conditions. The operator evaluates the rules of all features. Pure.
/// </summary>
public interface IConditionRule
{
    /// <summary>The feature's own condition; null when there is nothing to say, or the feature has none.</summary>
    ConditionResult? Decide(ControlPlane controlPlane, DateTimeOffset now) => null;

    /// <summary>The feature's problems for the Degraded condition; empty if there are none.</summary>
    IEnumerable<(string Reason, string Message)> Problems(ControlPlane controlPlane, DateTimeOffset now) => [];

    /// <summary>
    /// The feature's notices: warnings about risks while nothing is broken. They change neither a condition nor the exit code of <c>cpctl
    /// status</c>.
    /// </summary>
    IEnumerable<(string Reason, string Message)> Notices(ControlPlane controlPlane, DateTimeOffset now) => [];

    /// <summary>Registers a callback that the rule calls when its results change without a watch event.</summary>
    void Subscribe(Action changed) { }
}
