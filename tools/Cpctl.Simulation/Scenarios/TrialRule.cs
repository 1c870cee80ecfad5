using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Simulation.Kernel;

namespace Cpctl.Simulation.Scenarios;

/// <summary>
/// A node's trial of a revision ends in time, unless its phase says that it waits. Waiting for etcd or the operator does not count, so
/// only unbroken time counts in which both work and no passing fault is under way.
/// </summary>
internal sealed class TrialRule(Truth truth, Faults faults)
{
    /// <summary>Each component has spec.rollout.verifyTimeout, and several may be slow after a fault.</summary>
    private const int MostTimeouts = 4;

    private Dictionary<(SimulatedProcess Agent, long Revision, int? Retry), TimeSpan> _began = [];

    public bool IsCounting => _began.Count > 0;

    private bool NothingToWaitFor =>
        faults.IsCalm
        && truth.IsStatusFresh
        && truth.EtcdCluster is { Members.Count: not 2 } cluster
        && cluster.Members.All(member => member.Running is { Serves: true });

    public void Check()
    {
        _began = (
            from one in truth.Nodes
            where one.Node.Status?.Phase is AgentPhases.Applying or AgentPhases.Verifying && Aim.IsCanary(one.Node) && NothingToWaitFor
            from agent in Truth.Running(one.Machine, ComponentNames.Agent)
            select (agent.Process, one.Node.Spec.TargetRevision, one.Node.Spec.Retry)
        ).ToDictionary(trial => trial, trial => _began.GetValueOrDefault(trial, truth.Now));
        foreach (var ((agent, revision, _), began) in _began)
        {
            if (truth.Now - began > MostTimeouts * GoDuration.Parse(truth.ControlPlane.Spec.Rollout.VerifyTimeout))
                truth.World.Violate("endless trial", $"{agent.Machine} has tried revision {revision} for {truth.Now - began}");
        }
    }
}
