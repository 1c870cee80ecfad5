using Cpctl.Api.Contract.Resources;
using Cpctl.Simulation.Administration;
using Cpctl.Simulation.Kernel;

namespace Cpctl.Simulation.Scenarios;

/// <summary>Lets the administrator do a story's actions.</summary>
internal sealed class Actions(Truth truth, Administrator administrator, ProofRule proof)
{
    private const int MostControlPlanes = 5;

    /// <summary>The actions that are drawn only to follow another.</summary>
    private static readonly string[] Sequels = ["take-back", "resume", "commit-trial", "undo-trial"];

    /// <summary>The actions that only written stories have.</summary>
    private static readonly string[] NeverDrawn = ["defragment", "repair-etcd", "expect"];

    /// <summary>The actions that take a voter away, for a while or for good.</summary>
    public static IReadOnlyList<string> Disruptions { get; } = ["reboot", "restart-etcd", "try-defragment", "remove", "demote"];

    /// <summary>The actions that a seed chooses from. Any change of this list changes the story of every seed.</summary>
    public static IReadOnlyList<string> Drawn { get; } =
    [
        "set-good",
        "set-fatal",
        "undo-rollout",
        "pause",
        "retry",
        "upgrade",
        "rotate",
        "join",
        "promote",
        "update-systems",
        "assign-pool",
        .. Disruptions,
    ];

    public static IReadOnlyList<string> Kinds { get; } = [.. Drawn, .. Sequels, .. NeverDrawn, "backup", "restore"];

    public async Task DoAsync(StoryEvent action, Machine machine)
    {
        var controlPlanes = truth.WithRole(NodeRoles.ControlPlane).ToList();
        var (hasRoom, isLast) = (controlPlanes.Count < MostControlPlanes, controlPlanes.TrueForAll(one => one == machine));
        truth.World.Say("story", action.ToString());
        var doing = action.Kind switch
        {
            "set-good" => administrator.SetGoodAsync(action.What),
            "set-fatal" => administrator.SetFatalAsync(action.What),
            "take-back" => administrator.TakeBackFatalAsync(),
            "undo-rollout" => Administrator.UndoRolloutAsync(machine),
            "pause" => administrator.PauseRolloutAsync(),
            "resume" => administrator.ResumeRolloutAsync(),
            "retry" => RetryAsync(),
            "upgrade" => administrator.UpgradeAsync(Enum.Parse<UpgradeKind>(action.What, ignoreCase: true)),
            "commit-trial" => administrator.CommitTrialAsync(),
            "undo-trial" => administrator.UndoTrialAsync(),
            "rotate" => administrator.RotateAsync(action.What),
            "join" => administrator.JoinAsync(isWorker: action.What == "worker" || !hasRoom, mustSucceed: action.What == "required"),
            "remove" when !isLast => administrator.RemoveAsync(machine, evict: action.What == "evict"),
            "promote" when hasRoom => administrator.PromoteAsync(machine),
            "demote" when !isLast => administrator.DemoteAsync(machine),
            "reboot" => administrator.RebootAsync(machine),
            "update-systems" => administrator.UpdateSystemsAsync(),
            "restart-etcd" => administrator.RestartEtcdAsync(machine),
            "defragment" => administrator.DefragmentAsync(machine),
            "try-defragment" => administrator.TryDefragmentAsync(machine),
            "repair-etcd" => DivergeAndRepairAsync(machine),
            "assign-pool" => administrator.AssignPoolAsync(machine),
            "backup" => administrator.Backups.CreateAsync(machine),
            "restore" => administrator.Backups.RestoreAsync(machine, action.What),
            "expect" => ExpectAsync(action.What, action.For),
            _ => Task.FromResult($"leaves {action.Kind} out"),
        };
        truth.World.Say("administrator", await doing);
    }

    /// <summary>Fails the story unless a condition has the reason within these seconds, so that a story can't miss its subject.</summary>
    private async Task<string> ExpectAsync(string reason, double seconds)
    {
        for (var waited = 0; waited <= seconds; waited++)
        {
            if (truth.ControlPlane.Status?.Conditions.Any(one => one.Reason == reason) == true)
                return $"sees {reason}";
            await truth.World.DelayAsync(1);
        }

        var reasons = truth.ControlPlane.Status?.Conditions.Select(one => $"{one.Type}={one.Reason}") ?? [];
        truth.World.Violate("expectation", $"no condition has the reason {reason}: {string.Join(' ', reasons)}");
        return $"misses {reason}";
    }

    private Task<string> RetryAsync()
    {
        proof.AllowRetry();
        return administrator.RetryRolloutAsync();
    }

    private Task<string> DivergeAndRepairAsync(Machine machine)
    {
        foreach (var voter in truth.EtcdCluster.Voters.Where(one => one.Machine == machine))
            voter.HasDiverged = true;
        return administrator.RepairEtcdAsync(machine);
    }
}
