namespace Cpctl.DevCluster.Load;

/// <summary>
/// Checks a history of reads, puts and compare-and-swaps. The model is that of etcd's robustness tests: each write gets the next revision,
/// and a write that ended with an error may or may not have taken effect. etcd reports the revisions and every written value is unique, so
/// there is only one order to verify and none to search for. The check takes the time of sorting.
/// </summary>
internal static class Linearizability
{
    /// <returns>A description of each violation; empty for a linearizable history.</returns>
    public static IReadOnlyList<string> Violations(IReadOnlyList<KeyOperation> history)
    {
        var writes = EffectiveWrites(history);
        var writesByKey = writes.ToLookup(write => write.Key);
        return
        [
            .. writes
                .Zip(writes.Skip(1))
                .Where(pair => pair.First.Revision == pair.Second.Revision)
                .Select(pair => $"two writes have one revision: {pair.First}; {pair.Second}"),
            .. OutOfOrder(writes.Select(write => (write, write.Revision))),
            .. history.GroupBy(operation => operation.Key).SelectMany(key => OfKey([.. key], [.. writesByKey[key.Key]])),
        ];
    }

    /// <summary>Returns the acknowledged writes, and the indeterminate ones that a read has seen, ordered by revision.</summary>
    private static List<KeyOperation> EffectiveWrites(IReadOnlyList<KeyOperation> history)
    {
        var reads = history.Where(operation => operation.Outcome == KeyOutcome.Read).ToLookup(read => (read.Key, read.Value));
        var seen =
            from write in history
            where write.Outcome == KeyOutcome.Indeterminate
            from read in reads[(write.Key, write.Value)].Take(1)
            select write with
            {
                Revision = read.Revision,
            };
        return [.. history.Where(operation => operation.Outcome == KeyOutcome.Written).Concat(seen).OrderBy(write => write.Revision)];
    }

    /// <summary>Checks one key. A history is linearizable if that of each key is.</summary>
    private static IEnumerable<string> OfKey(List<KeyOperation> operations, List<KeyOperation> writes)
    {
        // Revision 0 stands for the missing key.
        List<long> revisions = [0, .. writes.Select(write => write.Revision)];
        foreach (var (write, previous) in writes.Zip(revisions))
        {
            if (write.Expected is { } expected && expected != previous)
                yield return $"lost update: {write} replaced the value of revision {previous}";
        }

        HashSet<(string? Value, long Revision)> states = [(null, 0), .. writes.Select(write => (write.Value, write.Revision))];
        var values = states.Select(state => state.Value).ToHashSet();
        var firstUnseenWrite = operations
            .Where(operation => operation.Outcome == KeyOutcome.Indeterminate && !values.Contains(operation.Value))
            .Min(write => (TimeSpan?)write.Started);
        var ordered = writes.ConvertAll(write => (write, write.Revision));
        foreach (var operation in operations.Where(operation => operation.Outcome is KeyOutcome.Read or KeyOutcome.Rejected))
        {
            var index = revisions.BinarySearch(operation.Revision);
            var state = revisions[index < 0 ? ~index - 1 : index];
            if (operation.Outcome == KeyOutcome.Read && !states.Contains((operation.Value, operation.Revision)))
                yield return $"no write explains {operation}";
            else if (operation.Expected == state && (firstUnseenWrite is null || firstUnseenWrite > operation.Ended))
                yield return $"the key had the expected revision: {operation}";
            else
                ordered.Add((operation, state));
        }

        // The caller has compared the writes with each other.
        foreach (var violation in OutOfOrder(ordered, writesToo: false))
            yield return violation;
    }

    /// <summary>Finds operations that come before another one by revision, although they started after it had ended.</summary>
    /// <param name="operations">Each operation with the revision of the value that it wrote or met.</param>
    private static IEnumerable<string> OutOfOrder(IEnumerable<(KeyOperation Operation, long State)> operations, bool writesToo = true)
    {
        var byStart = operations.OrderBy(one => one.Operation.Started).ToList();

        // An indeterminate write may take effect after its client gave up, so its end says nothing.
        var ended = new Queue<(KeyOperation Operation, long State)>(
            byStart.Where(one => one.Operation.Outcome != KeyOutcome.Indeterminate).OrderBy(one => one.Operation.Ended)
        );
        (KeyOperation? Operation, long State) newest = (null, -1);
        foreach (var (operation, state) in byStart)
        {
            while (ended.TryPeek(out var earlier) && earlier.Operation.Ended < operation.Started)
            {
                ended.Dequeue();
                if (earlier.State > newest.State)
                    newest = earlier;
            }

            if (!IsWrite(operation) && state < newest.State)
                yield return $"stale read: {operation} after {newest.Operation}";
            if (IsWrite(operation) && state <= newest.State && (writesToo || !IsWrite(newest.Operation!)))
                yield return $"reordered write: {operation} after {newest.Operation}";
        }
    }

    private static bool IsWrite(KeyOperation operation) => operation.Outcome is KeyOutcome.Written or KeyOutcome.Indeterminate;
}
