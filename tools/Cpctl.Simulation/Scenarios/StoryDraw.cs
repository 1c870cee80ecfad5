using Cpctl.Api.Contract.Configuration;
using Cpctl.Simulation.Administration;

namespace Cpctl.Simulation.Scenarios;

/// <summary>
/// Draws the story of a seed. Each seed enables only some kinds of events, victims and moments (swarm testing), because with all of them
/// at once some hide others: a cluster that is always partitioned never gets far into a rotation.
/// </summary>
internal sealed class StoryDraw(int seed)
{
    private static readonly string[] Programs =
    [
        ComponentNames.Agent,
        ComponentNames.Operator,
        ComponentNames.Etcd,
        ComponentNames.ApiServer,
        ComponentNames.Kubelet,
    ];

    private static readonly string[] Unstartable =
    [
        ComponentNames.Operator,
        ComponentNames.Etcd,
        ComponentNames.ApiServer,
        ComponentNames.ControllerManager,
        ComponentNames.Scheduler,
    ];

    /// <summary>The agent's own folder is missing here, because without it the manual promises no fallback.</summary>
    private static readonly string[] Folders = ["/etc/kubernetes/manifests", "/etc/kubernetes/pki", "/var/lib/kubelet"];

    // Generators of neighbouring seeds begin with related numbers, so the seed is scrambled.
    private readonly Random _random = new((int)(unchecked((ulong)seed * (ulong)seed * 0x9E3779B97F4A7C15) >> 33));

    private enum Pace
    {
        /// <summary>Few faults, so that work ends, the status is healthy, and the rules that need calm apply.</summary>
        Calm,
        Rough,

        /// <summary>Hundreds of brief faults, which meet narrow windows while the work still advances.</summary>
        Flurry,
    }

    public Story Draw()
    {
        var controlPlanes = OneOf(1, 3, 3, 3, 3, 3, 3, 3, 5, 5);
        var shape = new ClusterShape(controlPlanes, OneOf(0, 0, 1, 1, 2), controlPlanes > 1 ? OneOf(0, 0, 1) : 0, OneOf(true, true, false));
        var pace = OneOf(Pace.Calm, Pace.Calm, Pace.Rough, Pace.Flurry, Pace.Flurry);
        var seconds = pace == Pace.Calm ? _random.Next(300, 501) : _random.Next(600, 901);
        List<StoryEvent> events = [];

        // Work must be under way for faults to meet it, so the first action comes early.
        string[] actions = [.. Some(Actions.Drawn, 0.35), "set-good", "set-fatal"];
        var (moments, aimed) = (Some(Aim.Moments, 0.6), OneOf(0, 0.2, 0.5));
        for (var count = pace == Pace.Calm ? _random.Next(1, 4) : _random.Next(3, 9); count > 0; count--)
        {
            var after = events.Count > 0 && _random.NextDouble() < aimed ? OneOf(moments) : "";
            events.AddRange(DrawAction(OneOf(actions), Between(0, events.Count == 0 ? 20 : seconds * 0.8), after));
        }

        var faults = Some(Faults.Frequent, 0.5);
        var programs = Some(Programs, 0.6);
        var brief = Some(Faults.Frequent.Except(["kill", "crash", "power-loss"], StringComparer.Ordinal), 0.6);
        var (fewest, most) = pace switch
        {
            Pace.Calm => (0, 5),
            Pace.Rough => (20, OneOf(60, 150, 250)),
            _ => (300, 900),
        };
        for (var count = _random.Next(fewest, most); count > 0; count--)
        {
            var after = _random.NextDouble() < aimed ? OneOf(moments) : "";

            // A program that ends again and again waits for minutes, so a flurry has few such faults.
            var isBrief = pace == Pace.Flurry && _random.Next(20) > 0;
            var fault = DrawFault(OneOf(isBrief ? brief : faults), Between(0, seconds), after, OneOf(programs));
            events.Add(isBrief && fault.For > 0 ? fault with { For = Between(0.2, 2.5) } : fault);
        }

        var deadReturn = _random.Next(3) > 0;
        var deaths = deadReturn ? OneOf(0, 0, 0, 1) : OneOf(1, 1, 2);
        foreach (var kind in Enumerable.Repeat("death", deaths).Concat(Enumerable.Repeat("data-loss", OneOf(0, 0, 0, 1, 2))))
            events.Add(DrawFault(kind, Between(0, seconds), OneOf("", OneOf(moments)), ""));

        string[] rare = [.. Faults.Rare, "delete", "no-start", "no-writes"];
        foreach (var kind in rare.Where(_ => _random.Next(pace == Pace.Calm ? 4 : 10) == 0))
            events.AddRange(WithCompany(DrawFault(kind, Between(20, seconds * 0.6), "", "")));
        if (_random.Next(4) == 0)
            events.AddRange(DrawDisruptions(Between(0, seconds * 0.8)));
        for (var count = pace == Pace.Calm ? OneOf(0, 0, 0, 1) : OneOf(0, 0, 0, 1, 1, 2); count > 0; count--)
            events.AddRange(DrawRestore(Between(30, seconds * 0.9), faults));

        return new(seed, shape, seconds, deadReturn, [.. events.Where(one => one.At <= seconds).OrderBy(one => one.At)]);
    }

    private IEnumerable<StoryEvent> DrawAction(string kind, double at, string after)
    {
        var action = new StoryEvent(at, kind) { After = after };
        action = kind switch
        {
            "set-good" or "set-fatal" => action with { What = OneOf<string>([.. Administrator.Components, "etcd"]) },
            "upgrade" => action with { What = OneOf(Enum.GetNames<UpgradeKind>()) },
            "rotate" => action with { What = OneOf<string>([.. Administrator.Keys]) },
            "join" => action with { What = OneOf("control-plane", "worker") },
            "remove" => On("node", "gate", "dead", "canary") with { What = OneOf("", "", "", "evict") },
            "promote" => action with { On = "worker", Pick = _random.Next(6) },
            "demote" or "undo-rollout" => On("control-plane", "leader", "gate", "canary"),
            "reboot" or "restart-etcd" or "assign-pool" or "try-defragment" => On("control-plane", "leader", "node", "canary"),
            _ => action,
        };
        yield return action;
        if (kind == "set-fatal" && OneOf(true, false))
        {
            // The stop of a rollout must outlast its canary, and whatever renders a new revision.
            yield return new(Between(at + 20, at + 90), OneOf("remove", "demote", "death")) { On = "canary" };
            foreach (var next in DrawAction(OneOf("rotate", "rotate", "join", "promote"), Between(at + 90, at + 180), ""))
                yield return next;
            yield break;
        }

        var sequel = (kind, action.What) switch
        {
            ("set-fatal", _) => OneOf("take-back", "take-back", "retry", ""),
            ("pause", _) => "resume",
            ("upgrade", nameof(UpgradeKind.Trial)) => OneOf("commit-trial", "undo-trial", ""),
            _ => "",
        };
        if (sequel.Length > 0)
            yield return new(Between(at + 5, at + 240), sequel);

        StoryEvent On(params string[] targets) =>
            action with
            {
                On = after.Length > 0 ? OneOf("same", "other", "other") : OneOf(targets),
                Pick = _random.Next(6),
            };
    }

    /// <summary>A rare fault seldom meets anything by chance, so it gets work that needs what it breaks, and often an outage.</summary>
    private IEnumerable<StoryEvent> WithCompany(StoryEvent fault)
    {
        yield return fault;
        var work =
            fault.On == "worker" ? "promote"
            : fault.What == Deletions.Signers ? "rotate"
            : OneOf("set-good", "set-good", "rotate", "reboot");
        foreach (var action in DrawAction(work, Between(fault.At + 1, fault.At + 90), ""))
        {
            yield return action with
            {
                Pick = fault.Pick,
            };
        }

        if (OneOf(true, true, false))
        {
            yield return DrawFault(OneOf("power-loss", "isolate"), Between(fault.At - 20, fault.At + 10), "", "") with
            {
                For = Between(90, 240),
            };
        }
    }

    /// <summary>Draws operations that need the gate, each when another one has just begun.</summary>
    private IEnumerable<StoryEvent> DrawDisruptions(double at) =>
        DrawAction("reboot", at, "")
            .Concat(
                Some(Actions.Disruptions, 0.4)
                    .OrderBy(_ => _random.Next())
                    .SelectMany(kind => DrawAction(kind, at, OneOf(Aim.NewGrant, Aim.EtcdStop)))
            );

    /// <summary>Draws a backup, a restore, and faults that wait for their commands, which are too short to be met by chance.</summary>
    private IEnumerable<StoryEvent> DrawRestore(double at, string[] faults)
    {
        var backup = new StoryEvent(Between(1, at - 10), "backup") { Pick = _random.Next(6) };
        yield return backup;
        yield return new(at, "restore")
        {
            What = OneOf("", "later", "abort"),
            On = OneOf("control-plane", "leader", "gate", "canary"),
            Pick = _random.Next(6),
        };
        if (OneOf(true, false))
            yield return Crash(backup.At, Backups.Create, mostWrites: 3);
        for (var count = _random.Next(4); count > 0; count--)
            yield return Crash(at, Backups.Restore, OneOf(20, 60, 150));
        for (var count = _random.Next(3); count > 0; count--)
            yield return DrawFault(OneOf(faults), at, OneOf(Aim.MemberChange, Aim.EtcdStop), OneOf(Programs));

        StoryEvent Crash(double start, string command, int mostWrites) =>
            new(Math.Floor(start - 1), "crash")
            {
                What = command,
                On = "same",
                After = command,
                For = 60,
                Amount = 1 + _random.Next(mostWrites),
            };
    }

    private StoryEvent DrawFault(string kind, double at, string after, string program)
    {
        var fault = new StoryEvent(at, kind)
        {
            On =
                after.Length > 0
                    ? OneOf("same", "same", "other", "operator")
                    : OneOf("control-plane", "control-plane", "node", "leader", "operator", "gate", "address", "canary"),
            Pick = _random.Next(6),
            After = after,
            For = _random.Next(6) > 0 ? Between(1, 20) : Between(20, 150),
        };
        return kind switch
        {
            "kill" => fault with { What = program, For = 0 },
            "crash" => fault with { What = OneOf(Programs[0], Programs[1], program), For = 60, Amount = _random.Next(1, OneOf(5, 30)) },
            "no-start" => Lasting(OneOf(Unstartable)),
            "no-writes" => Lasting(OneOf(Folders)),
            "no-operators" => fault with { For = Between(90, 420) },
            "delete" => fault with { What = OneOf<string>([.. Deletions.Targets]) },
            "cut-link" or "split" => fault with { Amount = _random.Next(1, 64) },
            "watch-lag" => fault with { Amount = Between(0.5, 15) },
            "lost-answers" => fault with { Amount = _random.Next(1, 5) },
            "slow-network" => fault with { Amount = OneOf(0.05, 0.2, 0.5) },

            // The clocks of two machines stay within the two hours that certificates tolerate.
            "wrong-clock" => fault with { Amount = OneOf(-3000, -90, -5, 5, 90, 3000) },
            "missed-watches" or "death" or "data-loss" => fault with { For = 0 },
            _ => fault,
        };

        StoryEvent Lasting(string what) => fault with { What = what, On = OneOf(fault.On, "worker"), For = OneOf(0, 0, 300) };
    }

    private T OneOf<T>(params T[] choices) => choices[_random.Next(choices.Length)];

    private double Between(double least, double most) => Math.Round(least + (_random.NextDouble() * (most - least)), 1);

    /// <summary>Returns a subset that is not empty.</summary>
    private string[] Some(IEnumerable<string> all, double share)
    {
        string[] choices = [.. all];
        var certain = OneOf(choices);
        return [.. choices.Where(choice => _random.NextDouble() < share || choice == certain)];
    }
}
