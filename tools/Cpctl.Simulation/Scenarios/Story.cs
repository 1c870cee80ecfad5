using System.Globalization;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Status;
using Cpctl.Simulation.Administration;
using static System.FormattableString;

namespace Cpctl.Simulation.Scenarios;

/// <summary>What happens in one run. No event depends on another, so every subset of them is a story too.</summary>
/// <param name="Seed">Seeds the choices of the models.</param>
/// <param name="Seconds">When new faults stop, counted from the end of the installation.</param>
/// <param name="DeadReturn">Whether the machines that died come back when the faults have stopped.</param>
internal sealed record Story(int Seed, ClusterShape Shape, double Seconds, bool DeadReturn, IReadOnlyList<StoryEvent> Events)
{
    public string Nodes =>
        Invariant($"control-planes={Shape.ControlPlanes} workers={Shape.Workers} spares={Shape.Spares}")
        + $" endpoint={(Shape.HasVirtualIP ? "virtual-ip" : "balancer")}";

    /// <summary>Reads what <see cref="ToString"/> writes. Empty lines and those that begin with # are skipped.</summary>
    /// <exception cref="FormatException">A line is wrong.</exception>
    public static Story Parse(string text)
    {
        var lines = text.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
            .Where(line => !line.StartsWith('#'))
            .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .ToList();
        if (lines.Count == 0 || lines[0][0] != "story")
            throw new FormatException("a story begins with a line such as: story seed=1 control-planes=3 seconds=60");

        var head = Fields(lines[0][1..], "seed", "control-planes", "workers", "spares", "endpoint", "seconds", "dead");
        var shape = new ClusterShape(
            (int)Number(head["control-planes"]),
            (int)Number(head["workers"]),
            (int)Number(head["spares"]),
            OneOf("endpoint", head["endpoint"], ["", "virtual-ip", "balancer"]) != "balancer"
        );
        var events = lines.Skip(1).Select(ParseEvent).ToList();
        return new(
            (int)Number(head["seed"]),
            shape,
            Number(head["seconds"]),
            OneOf("dead", head["dead"], ["", "return", "stay"]) != "stay",
            events
        );
    }

    public override string ToString() =>
        string.Join(
            '\n',
            Events
                .Select(one => one.ToString())
                .Prepend(Invariant($"story seed={Seed} {Nodes} seconds={Seconds} dead={(DeadReturn ? "return" : "stay")}"))
        );

    private static StoryEvent ParseEvent(string[] words)
    {
        var kind = OneOf("an event", words.ElementAtOrDefault(1) ?? "", [.. Faults.Kinds, .. Actions.Kinds]);

        var fields = Fields(words[2..], "what", "on", "pick", "after", "for", "amount");
        if (
            Number(fields["for"]) <= 0
            && kind is not ("kill" or "missed-watches")
            && Faults.Frequent.Contains(kind, StringComparer.Ordinal)
        )
        {
            throw new FormatException($"{kind} needs for=SECONDS");
        }

        return new(Number(words[0]), kind)
        {
            What = kind == "no-writes" ? fields["what"] : OneOf($"what= of {kind}", fields["what"], Subjects(kind)),
            On = OneOf("on=", fields["on"], Aim.Targets),
            Pick = (int)Number(fields["pick"]),
            After = OneOf("after=", fields["after"], ["", .. Aim.Moments, .. Subjects("kill")]),
            For = Number(fields["for"]),
            Amount = Number(fields["amount"]),
        };
    }

    private static IReadOnlyList<string> Subjects(string kind) =>
        kind switch
        {
            "kill" or "crash" or "no-start" =>
            [
                .. ComponentNames.ApplyOrder.Union([ComponentNames.Kubelet], StringComparer.Ordinal),
                Backups.Create,
                Backups.Restore,
            ],
            "set-good" or "set-fatal" => Administrator.Components,
            "rotate" => Administrator.Keys,
            "delete" => Deletions.Targets,
            "upgrade" => Enum.GetNames<UpgradeKind>(),
            "join" => ["", "control-plane", "worker", "required"],
            "remove" => ["", "evict"],
            "restore" => ["", "later", "abort"],
            "expect" => [.. typeof(ConditionReasons).GetFields().Select(field => field.GetValue(null)).OfType<string>()],
            _ => [""],
        };

    private static string OneOf(string name, string value, IReadOnlyList<string> allowed) =>
        allowed.Contains(value, StringComparer.Ordinal)
            ? value
            : throw new FormatException(
                $"{name} can't be \"{value}\"; use one of: {string.Join(", ", allowed.Select(one => one is "" ? "nothing" : one))}"
            );

    private static Dictionary<string, string> Fields(string[] words, params string[] names)
    {
        var fields = names.ToDictionary(name => name, _ => "", StringComparer.Ordinal);
        foreach (var word in words)
        {
            if (word.Split('=') is not [var name, var value] || !fields.ContainsKey(name))
                throw new FormatException($"{word} is not NAME=VALUE with one of these names: {string.Join(", ", names)}");

            fields[name] = value;
        }

        return fields;
    }

    private static double Number(string text) => text.Length == 0 ? 0 : double.Parse(text, CultureInfo.InvariantCulture);
}

/// <summary>A fault, or an action of the administrator. If it has no victim when it is due, it is left out.</summary>
/// <param name="At">Seconds after the installation.</param>
internal sealed record StoryEvent(double At, string Kind)
{
    /// <summary>The component, key or variant.</summary>
    public string What { get; init; } = "";

    /// <summary>Which machines qualify: see <see cref="Aim.Find"/>.</summary>
    public string On { get; init; } = "";

    /// <summary>Chooses among the machines that qualify, modulo their number.</summary>
    public int Pick { get; init; }

    /// <summary>One of <see cref="Aim.Moments"/>, or the name of a process whose start to wait for; empty for none.</summary>
    public string After { get; init; } = "";

    /// <summary>How many seconds a fault lasts.</summary>
    public double For { get; init; }

    /// <summary>Seconds or a count, by the kind.</summary>
    public double Amount { get; init; }

    public override string ToString()
    {
        (string Name, object Value)[] fields =
        [
            ("what", What),
            ("on", On),
            ("pick", Pick),
            ("after", After),
            ("for", For),
            ("amount", Amount),
        ];
        var given = fields.Where(one => one.Value is not ("" or 0 or 0.0)).Select(one => Invariant($" {one.Name}={one.Value}"));
        return Invariant($"{At} {Kind}") + string.Concat(given);
    }
}
