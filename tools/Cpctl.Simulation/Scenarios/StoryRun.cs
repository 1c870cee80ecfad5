using Cpctl.Api.Contract;
using Cpctl.Simulation.Administration;
using Cpctl.Simulation.Kernel;
using Cpctl.Simulation.Programs;

namespace Cpctl.Simulation.Scenarios;

/// <summary>Plays one story in a world of its own, until it ends or a rule is broken.</summary>
internal sealed class StoryRun
{
    /// <summary>After a run that broke this rule, the thread pool may never be idle again.</summary>
    public const string Stuck = "scheduler stuck";

    private readonly World _world;
    private readonly Administrator _administrator;
    private readonly Truth _truth;
    private readonly Aim _aim;
    private readonly Faults _faults;
    private readonly Rules _rules;

    private StoryRun(World world)
    {
        (_world, _administrator, _truth) = (world, new Administrator(world), new Truth(world));
        (_aim, _faults) = (new Aim(_truth), new Faults(_truth));
        _rules = new(_truth, _faults, _aim);
    }

    /// <summary>Call this from outside the thread pool.</summary>
    /// <param name="idle">If not null, the cluster is only installed, and then left alone for these seconds.</param>
    public static RunResult Play(Story story, TextWriter? log = null, double? idle = null)
    {
        PureCalls.Current = new CachedCalls();
        using var world = new World(story.Seed, log);
        var run = new StoryRun(world);
        RunResult? result = null;
        try
        {
            world.Clock.Run(story.Seed, async () => result = await run.WatchAsync(story, idle));
        }
        catch (InvalidOperationException e)
        {
            result = run.ResultWith("") with { Violation = new(world.Clock.Elapsed, Stuck, e.ToString()) };
        }

        return result!;
    }

    private RunResult ResultWith(string ending) =>
        new(_faults.Count, _world.Clock.Elapsed, _world.Clock.Fingerprint, ending, _world.Violations.FirstOrDefault());

    private async Task<RunResult> WatchAsync(Story story, double? idle)
    {
        using var over = new CancellationTokenSource();
        await using var expiry = _world.Clock.CreateTimer(_ => FileCache.Clear(), null, TimeSpan.Zero, FileCache.Lifetime);
        var ending = "";
        var telling = GuardAsync(async () => ending = await TellAsync(story, idle, over.Token));
        await GuardAsync(async () =>
        {
            while (!telling.IsCompleted && _world.Violations.Count == 0)
            {
                _rules.Check();
                await _world.DelayAsync(1, over.Token);
            }
        });

        var result = ResultWith(ending);
        await over.CancelAsync();
        _world.Machines.ForEach(_faults.Unplug);
        await _world.DelayAsync(5, CancellationToken.None);
        return result;
    }

    private async Task<string> TellAsync(Story story, double? idle, CancellationToken cancellationToken)
    {
        await _administrator.InstallAsync(story.Shape);
        _world.Say("story", "the cluster is installed");
        _rules.Installed();
        if (idle is { } seconds)
        {
            await _world.DelayAsync(seconds, cancellationToken);
            return "installed";
        }

        var actions = new Actions(_truth, _administrator, _rules.Proof);
        var events = story.Events.Select(one => GuardAsync(() => HappenAsync(one, actions, cancellationToken)));
        await Task.WhenAll(events.Append(_world.DelayAsync(story.Seconds, cancellationToken)));
        _world.Say("story", "the faults have stopped");
        if (story.DeadReturn)
            _faults.ReviveDead();
        return await new Settling(_truth, _faults, _administrator, _rules.Trial).RunAsync(cancellationToken);
    }

    private async Task HappenAsync(StoryEvent one, Actions actions, CancellationToken cancellationToken)
    {
        await _world.DelayAsync(one.At, cancellationToken);
        if (_aim.Find(one, await _aim.WaitAsync(one.After, cancellationToken)) is not { } machine)
            return;

        _rules.Quorum.SeeMembers();
        await (
            Faults.Kinds.Contains(one.Kind, StringComparer.Ordinal)
                ? _faults.InjectAsync(one, machine, cancellationToken)
                : actions.DoAsync(one, machine)
        );
    }

    private async Task GuardAsync(Func<Task> work)
    {
        try
        {
            await work();
        }
        catch (OperationCanceledException) when (_world.Violations.Count > 0)
        {
            // The run is over.
        }
        catch (Exception e)
        {
            _world.Violate(_rules.IsInstalled ? "simulation failed" : "installation failed", e.ToString());
        }
    }
}

/// <param name="Faults">How many faults found a victim.</param>
/// <param name="Ending">How the cluster ended up, if no rule was broken.</param>
/// <param name="Violation">The first rule that was broken.</param>
internal sealed record RunResult(int Faults, TimeSpan Simulated, ulong Fingerprint, string Ending, Violation? Violation);
