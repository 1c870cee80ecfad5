using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Simulation.Kernel;
using Cpctl.Simulation.Kubernetes;

namespace Cpctl.Simulation.Scenarios;

/// <summary>The status does not call the control plane healthy for more than a minute of one defect, while it can be written.</summary>
internal sealed class HealthRule(Truth truth)
{
    private const int MostSeconds = 60;

    private Dictionary<string, int> _hidden = new(StringComparer.Ordinal);

    /// <summary>Call this once a second.</summary>
    public void Check()
    {
        // A node that rolls out or holds the grant may be down without a problem, and the status says that it does.
        var isCalledHealthy =
            truth.Says(ConditionTypes.Available, ConditionStatus.True)
            && truth.Says(ConditionTypes.Degraded, ConditionStatus.False)
            && truth.Says(ConditionTypes.Progressing, ConditionStatus.False)
            && truth.ControlPlane.Status?.Gate?.Holder is null;
        if (!isCalledHealthy || truth.EtcdCluster.Leader is null || !truth.World.Machines.Exists(CanReport))
        {
            _hidden.Clear();
            return;
        }

        // Nobody can report what a late watch has not delivered.
        var seconds = truth.World.Machines.Exists(machine => machine.Part<WatchFaults>().Lag > TimeSpan.Zero) ? 0 : 1;
        _hidden = truth
            .Nodes.Where(one =>
                one.Node is { Spec: { Role: NodeRoles.ControlPlane, Leave: not true, DesiredRole: null }, Status.CurrentRevision: not null }
            )
            .SelectMany(one => truth.Defects(one.Machine))
            .ToDictionary(defect => defect, defect => _hidden.GetValueOrDefault(defect) + seconds, StringComparer.Ordinal);
        foreach (var (defect, _) in _hidden.Where(one => one.Value > MostSeconds))
            truth.World.Violate("wrongly healthy", $"for {MostSeconds} s {defect}, and the status is Available and not Degraded");
    }

    private static bool CanReport(Machine machine) => !machine.IsDiskFull && Truth.HasReadyApi(machine) && Truth.HasAgent(machine);
}
