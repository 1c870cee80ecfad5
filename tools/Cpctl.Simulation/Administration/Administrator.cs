using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Simulation.Hosts;
using Cpctl.Simulation.Kernel;
using static System.FormattableString;

namespace Cpctl.Simulation.Administration;

/// <summary>
/// A person who runs the real commands on the machines, and edits the cluster's objects as with kubectl. Each action returns one line for
/// a story. A refusal or a failure is a normal outcome, unless the action says otherwise.
/// </summary>
internal sealed class Administrator(World world)
{
    private readonly Installer _installer = new(world);
    private int _changes;

    /// <summary>The components that have settings, by their field in the spec.</summary>
    public static IReadOnlyList<string> Components { get; } = ["apiServer", "controllerManager", "scheduler", "etcd", "kubelet"];

    /// <summary>What <see cref="RotateAsync"/> accepts.</summary>
    public static IReadOnlyList<string> Keys { get; } = ["cluster", "etcd", "front-proxy", "service-account", "encryption"];

    public Backups Backups { get; } = new(world);

    /// <summary>Creates the machines and the cluster, and waits until its status is Ready.</summary>
    /// <exception cref="InvalidOperationException">The installation failed.</exception>
    public Task InstallAsync(ClusterShape shape) => _installer.InstallAsync(shape);

    /// <summary>Gives one of <see cref="Components"/> a harmless setting that it has not had before.</summary>
    public Task<string> SetGoodAsync(string component) =>
        component == "etcd"
            ? SetAsync(component, "max-txn-ops", Invariant($"{128 + ++_changes}"))
            : SetAsync(component, "log-flush-frequency", Invariant($"{5000 + ++_changes}ms"));

    /// <summary>Gives one of <see cref="Components"/> a setting that passes validation, and with which it can't start.</summary>
    public Task<string> SetFatalAsync(string component) =>
        SetAsync(component, FatalFlagOf(component), Invariant($"{Container.Fatal}-{++_changes}"));

    public Task<string> TakeBackFatalAsync() => EditAsync("takes the fatal settings back", cluster => WithoutFatal(cluster.Spec));

    /// <summary>Returns one control-plane node to its previous revision.</summary>
    public static async Task<string> UndoRolloutAsync(Machine node) =>
        (await Shell.CpctlAsync(node, "rollout", "undo")).Describe($"cpctl rollout undo on {node}");

    public Task<string> PauseRolloutAsync() => CpctlAsync(null, "rollout", "pause");

    public Task<string> ResumeRolloutAsync() => CpctlAsync(null, "rollout", "resume");

    public Task<string> RetryRolloutAsync() => CpctlAsync(null, "rollout", "retry");

    /// <summary>Asks for the release after the one that runs. The spec demands neither a rehearsal nor a backup.</summary>
    public Task<string> UpgradeAsync(UpgradeKind kind) => EditAsync($"upgrades ({kind})", cluster =>
        {
            var running = ReleaseVersion.Parse(cluster.Status?.Version ?? cluster.Spec.Version);
            if (kind == UpgradeKind.Patch || running.Minor >= SupportedReleases.NewestKubernetesMinor)
                return Nested("version", Invariant($"v1.{running.Minor}.{running.Patch + 1}"));

            return new JsonObject
            {
                ["version"] = Invariant($"v1.{running.Minor + 1}.3"),
                ["upgrade"] = kind == UpgradeKind.Trial ? Nested("trial", Nested("duration", "10m")) : null,
            };
        });

    public Task<string> CommitTrialAsync() => CpctlAsync(null, "upgrade", "commit", "--no-wait");

    /// <summary>Undoes the trial, and then writes the old version into the spec, as the manual says.</summary>
    public async Task<string> UndoTrialAsync()
    {
        var undo = await Shell.CpctlAsync(_installer.Login(), "upgrade", "undo", "--no-wait");
        return !undo.IsDone
            ? undo.Describe("cpctl upgrade undo")
            : await EditAsync("cpctl upgrade undo, and writes the old version", cluster =>
                cluster.Status?.Upgrade?.Trial is { IsCommitted: false } trial ? Nested("version", trial.From) : []
            );
    }

    /// <summary>Begins the rotation of one of <see cref="Keys"/>.</summary>
    public Task<string> RotateAsync(string key) => CpctlAsync(null, "certs", "rotate", key, "--no-wait");

    /// <summary>Joins a new machine. If the join fails after the cluster has admitted the machine, it stays a member.</summary>
    public async Task<string> JoinAsync(bool isWorker, bool mustSucceed)
    {
        var machine = _installer.AddMachine(isWorker ? "w" : "cp");
        var outcome = await _installer.JoinAsync(machine, isWorker ? Installer.WorkerPool : null);
        if (mustSucceed)
            outcome.Require($"the join of {machine}");
        return outcome.Describe($"joins {machine}");
    }

    /// <summary>Removes a node, whether it is alive or dead.</summary>
    /// <param name="evict">Whether to bar the machine, and rotate every key that it held.</param>
    public async Task<string> RemoveAsync(Machine node, bool evict = false)
    {
        string[] command = ["node", "remove", node.Name, "--no-wait", .. evict ? new[] { "--evict" } : []];
        var outcome = await Shell.CpctlAsync(_installer.Login(node), command);
        if (outcome.IsDone)
            _installer.Members.Remove(node);
        return outcome.Describe($"cpctl {string.Join(' ', command)}");
    }

    public Task<string> PromoteAsync(Machine node) => CpctlAsync(node, "node", "promote", node.Name, "--no-wait");

    public Task<string> DemoteAsync(Machine node) => CpctlAsync(node, "node", "demote", node.Name, "--no-wait");

    public Task<string> RebootAsync(Machine node) => CpctlAsync(node, "node", "reboot", node.Name, "--no-wait");

    public Task<string> RestartEtcdAsync(Machine node) => CpctlAsync(node, "node", "restart", node.Name, "etcd", "--no-wait");

    public Task<string> TryDefragmentAsync(Machine node) => CpctlAsync(node, "etcd", "defrag", node.Name);

    /// <summary>Moves a node into the pool that <see cref="UpdateSystemsAsync"/> updates.</summary>
    public Task<string> AssignPoolAsync(Machine node) => CpctlAsync(node, "node", "pool", node.Name, Installer.WorkerPool);

    /// <inheritdoc cref="RetryUntilDoneAsync" path="/exception"/>
    public Task<string> DefragmentAsync(Machine node) => RetryUntilDoneAsync(node, "etcd", "defrag", node.Name);

    /// <inheritdoc cref="RetryUntilDoneAsync" path="/exception"/>
    public Task<string> RepairEtcdAsync(Machine diverged) => RetryUntilDoneAsync(diverged, "etcd", "repair", "--no-wait");

    /// <summary>Publishes a new kernel for all members, and lets the workers' pool install it. Failed updates are retried.</summary>
    public async Task<string> UpdateSystemsAsync()
    {
        var newest = _installer.Members.Max(member => (int?)member.Part<Packages>().Offered) ?? 0;
        foreach (var member in _installer.Members)
            member.Part<Packages>().Offered = newest + 1;

        var patch = new JsonObject
        {
            ["metadata"] = Nested("annotations", Nested("cpctl.dev/retry", Invariant($"{++_changes}"))),
            ["spec"] = Nested("machine", Nested("updates", Nested("automatic", MachineUpdatesSpec.All))),
        };
        var outcome = await Shell.KubectlAsync(_installer.Login(), (api, token) =>
            api.MergePatchAsync(ResourceTypes.NodePools, null, Installer.WorkerPool, patch, token)
        );
        return outcome.Describe($"updates the operating systems of the pool {Installer.WorkerPool}");
    }

    /// <summary>Takes the fatal settings back and resumes the rollout. While the API is away, it keeps trying for ten minutes.</summary>
    public async Task RepairAsync()
    {
        var end = world.Clock.Elapsed + TimeSpan.FromMinutes(10);
        while (world.Clock.Elapsed < end)
        {
            var isPaused = false;
            var edit = await _installer.EditAsync(cluster =>
            {
                isPaused = PauseAnnotation.IsRolloutPaused(cluster);
                return WithoutFatal(cluster.Spec);
            });
            if (edit.IsDone && (!isPaused || (await Shell.CpctlAsync(_installer.Login(), "rollout", "resume")).IsDone))
                return;

            await world.DelayAsync(10);
        }
    }

    private static string FatalFlagOf(string component) => component == "etcd" ? "log-level" : "v";

    private static JsonObject Nested(string field, JsonNode? value) => new() { [field] = value };

    private static JsonObject WithoutFatal(ControlPlaneSpec spec)
    {
        IReadOnlyDictionary<string, string>?[] flags =
        [
            spec.ApiServer.ExtraArgs,
            spec.ControllerManager.ExtraArgs,
            spec.Scheduler.ExtraArgs,
            spec.Etcd.ExtraArgs,
            spec.Kubelet?.ExtraArgs,
        ];
        var patch = new JsonObject();
        foreach (var (component, given) in Components.Zip(flags))
        {
            if (given?.ContainsKey(FatalFlagOf(component)) == true)
                patch[component] = Nested("extraArgs", Nested(FatalFlagOf(component), null));
        }

        return patch;
    }

    private Task<string> SetAsync(string component, string flag, string value) =>
        EditAsync($"sets --{flag}={value} for {component}", _ => Nested(component, Nested("extraArgs", Nested(flag, value))));

    private async Task<string> EditAsync(string action, Func<ControlPlane, JsonObject> change) =>
        (await _installer.EditAsync(change)).Describe(action);

    private async Task<string> CpctlAsync(Machine? target, params string[] arguments) =>
        (await Shell.CpctlAsync(_installer.Login(target), arguments)).Describe($"cpctl {string.Join(' ', arguments)}");

    /// <summary>Repeats a command that does its work itself, and so leaves it undone if it is refused or killed.</summary>
    /// <exception cref="InvalidOperationException">The command still fails after 15 minutes.</exception>
    private async Task<string> RetryUntilDoneAsync(Machine target, params string[] arguments)
    {
        var (action, end) = ($"cpctl {string.Join(' ', arguments)}", world.Clock.Elapsed + TimeSpan.FromMinutes(15));
        while (await Shell.CpctlAsync(_installer.Login(target), arguments) is { IsDone: false } failure)
        {
            if (world.Clock.Elapsed > end)
                failure.Require(action);
            await world.DelayAsync(5);
        }

        return action;
    }
}

internal enum UpgradeKind
{
    Patch,
    Minor,

    /// <summary>The next minor version, on trial.</summary>
    Trial,
}
