using System.Numerics;

namespace Cpctl.EndToEnd.Tests.Faults;

/// <summary>Randomly distributes the soak test's faults over rounds, so that no round takes down more than one node.</summary>
internal static class InterventionOrder
{
    /// <summary>
    /// Returns the faults of each round. Every fault occurs once before any repeats. Repeats fill existing rounds before they open a new
    /// one, because a round takes about as long with ten faults as with one.
    /// </summary>
    /// <param name="count">The number of interventions in all rounds together.</param>
    /// <param name="atOnce">How many a round may have.</param>
    /// <param name="random">Equal seeds give equal orders.</param>
    public static IReadOnlyList<IReadOnlyList<Intervention>> Rounds(
        IReadOnlyList<Intervention> catalogue,
        int count,
        int atOnce,
        Random random
    )
    {
        var rounds = new List<List<Intervention>>();

        // The most demanding go first, while there is the most room.
        foreach (var one in Shuffled(catalogue, random).Take(count).OrderByDescending(Demands))
        {
            if (!TryAdd(one))
                rounds.Add([one]);
        }

        while (Drawn() < count && catalogue.Where(one => Times(one) < one.AtMost).ToList() is [_, ..] left)
        {
            var rarestFirst = Shuffled(left, random).OrderBy(Times).ToList();
            if (!rarestFirst.Exists(TryAdd))
                rounds.Add([rarestFirst[0]]);
        }

        return [.. Shuffled(rounds, random).Select(round => Shuffled(round, random).OrderBy(one => one.Kind).ToList())];

        int Drawn() => rounds.Sum(round => round.Count);

        int Times(Intervention one) => rounds.Count(round => round.Contains(one));

        bool TryAdd(Intervention one)
        {
            var room = rounds
                .Where(round => round.Count < atOnce && round.TrueForAll(other => CanStandTogether(one, other)))
                .MinBy(round => round.Count);
            room?.Add(one);
            return room is not null;
        }
    }

    private static T[] Shuffled<T>(IEnumerable<T> items, Random random)
    {
        var all = items.ToArray();
        random.Shuffle(all);
        return all;
    }

    private static int Demands(Intervention one) => BitOperations.PopCount((uint)one.Needs) + (IsOnceARound(one.Kind) ? 1 : 0);

    private static bool IsOnceARound(InterventionKind kind) =>
        kind is InterventionKind.Refusal or InterventionKind.Machine or InterventionKind.Host;

    private static bool CanStandTogether(Intervention one, Intervention other) =>
        one != other
        && one.Kind != InterventionKind.Alone
        && other.Kind != InterventionKind.Alone
        && (one.Needs & other.Needs) == InterventionNeeds.None
        && (one.Kind != other.Kind || !IsOnceARound(one.Kind));
}
