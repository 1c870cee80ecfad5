using Cpctl.Bootstrap.Members;
using Cpctl.Simulation.Kernel;

namespace Cpctl.Simulation.Administration;

/// <summary>The administrator's backups, and one restore in place at a time. The key and the bundles are on no node's disk.</summary>
internal sealed class Backups(World world)
{
    /// <summary>The names of the commands' processes.</summary>
    public const string Create = "cpctl-backup";
    public const string Restore = "cpctl-restore";

    private readonly string _key = Path.Combine(world.Root, "recovery.key");
    private int _bundles;
    private string? _newest;
    private (Machine Node, string Bundle)? _restore;

    public static bool IsRestoring(Machine machine) => File.Exists(new RecoveryFiles(machine.Paths).InPlaceRecord);

    public async Task<string> CreateAsync(Machine node)
    {
        var bundle = Path.Combine(world.Root, $"{++_bundles}.tar.age");
        var outcome = await RepeatAsync(minutes: 1, async () =>
        {
            if (!File.Exists(_key) && await Shell.CpctlAsync(node, "backup", "keygen", "-o", _key) is { IsDone: false } failure)
                return failure;

            var recipient = File.ReadAllText(_key).Split().First(word => word.StartsWith("age1", StringComparison.Ordinal));
            return await Shell.CpctlAsync(node, "backup", "create", "-r", recipient, "-o", bundle);
        });

        // A bundle that has its final name must be complete, however the command has ended.
        _newest = File.Exists(bundle) ? bundle : _newest;
        return outcome.Describe($"backs up on {node}");
    }

    /// <summary>Restores the newest bundle. After a failure, runs the same command again.</summary>
    /// <param name="sequel">For an interrupted restore: "abort" to abort it if possible, "later" to continue after four minutes.</param>
    public async Task<string> RestoreAsync(Machine node, string sequel)
    {
        if (_newest is null || _restore is not null)
            return "leaves restore out";

        _restore = (node, _newest);
        var outcome = await RepeatAsync(minutes: 3, async () =>
        {
            if (sequel == "later" && IsRestoring(node))
                await world.DelayAsync(240);
            return await ContinueAsync(prefersAbort: sequel == "abort");
        });
        _restore = IsRestoring(node) ? _restore : null;
        return outcome.Describe($"restores on {node}");
    }

    /// <summary>Ends a restore that the faults have left unfinished, which may fail only on a dead or broken node.</summary>
    public async Task FinishAsync()
    {
        if (_restore is not { Node: { IsOn: true } node })
            return;

        var outcome = await RepeatAsync(minutes: 5, () => ContinueAsync(prefersAbort: true));
        if (!outcome.IsDone && IsRestoring(node) && node.Broken.Count == 0)
            world.Violate("endless restore", outcome.Describe($"restoring on {node}"));
    }

    private async Task<Outcome> ContinueAsync(bool prefersAbort)
    {
        var (node, bundle) = _restore!.Value;
        return
            prefersAbort && IsRestoring(node) && await Shell.CpctlAsync(node, "restore", "--in-place", "--abort") is { IsDone: true } abort
            ? abort
            : await Shell.CpctlAsync(node, "restore", bundle, "--identity", _key, "--in-place", "--yes");
    }

    private async Task<Outcome> RepeatAsync(int minutes, Func<Task<Outcome>> run)
    {
        for (var end = world.Clock.Elapsed + TimeSpan.FromMinutes(minutes); ; await world.DelayAsync(15))
        {
            var outcome = await run();
            if (outcome.IsDone || world.Clock.Elapsed > end)
                return outcome;
        }
    }
}
