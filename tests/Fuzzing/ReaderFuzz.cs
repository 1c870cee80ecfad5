using System.Diagnostics;
using System.Globalization;
using System.Text;

namespace Cpctl.Fuzzing;

/// <summary>
/// Gives readers damaged inputs in turns. Whatever the input is, a reader ends soon, with a result or an exception that it names, and
/// without taking much memory. A round is told by its number, and can be repeated by it: CPCTL_FUZZ_FIRST says with which to begin,
/// CPCTL_FUZZ_ROUNDS how many.
/// </summary>
internal static class ReaderFuzz
{
    private const int MostFindings = 20;
    private const int OthersForASlowOne = 20;

    /// <summary>What one round may allocate: a reader that believes a length field takes gigabytes.</summary>
    private const long Memory = 256L << 20;

    /// <summary>
    /// The time limit for one input, beyond which the parser counts as hung. On a busy machine the input is parsed again and CPU time
    /// counts.
    /// </summary>
    private static readonly TimeSpan WaitLimit = TimeSpan.FromSeconds(2);

    /// <summary>The time after which the process exits and names the round, because a hung parser cannot be stopped otherwise.</summary>
    private static readonly TimeSpan Hangs = TimeSpan.FromMinutes(2);

    /// <summary>Runs the number of fuzz rounds that the environment specifies.</summary>
    public static void RunLong(IReadOnlyList<FuzzedReader> readers) =>
        Run(readers, Number("CPCTL_FUZZ_FIRST", 1_000_000), Number("CPCTL_FUZZ_ROUNDS", 1_000_000));

    public static void Run(IReadOnlyList<FuzzedReader> readers, long first, long rounds)
    {
        var findings = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var (reader, input) in readers.SelectMany(reader => reader.Kept.Select(input => (reader, Encoding.UTF8.GetBytes(input)))))
        {
            if (Try(reader, input) is var (kind, detail))
                findings.TryAdd($"{reader.Name}: {kind}", $"{detail}\nkept input {Shown(input)}");
        }

        var turns = readers.SelectMany(reader => Enumerable.Repeat(reader, reader.IsSlow ? 1 : OthersForASlowOne)).ToArray();
        var current = first;
        using var watchdog = new Timer(
            last =>
            {
                var now = Interlocked.Read(ref current);
                if (now == ((StrongBox)last!).Value && now < first + rounds)
                    Environment.FailFast($"{turns[now % turns.Length].Name} hangs in round {now}");
                ((StrongBox)last).Value = now;
            },
            new StrongBox(),
            Hangs,
            Hangs
        );
        for (; current < first + rounds && findings.Count < MostFindings; Interlocked.Increment(ref current))
        {
            var reader = turns[current % turns.Length];
            var random = new Random((int)(current & int.MaxValue));
            var input = reader.Seeds[random.Next(reader.Seeds.Count)].Damaged(random);
            if (Try(reader, input) is var (kind, detail))
            {
                findings.TryAdd(
                    $"{reader.Name}: {kind}",
                    string.Create(CultureInfo.InvariantCulture, $"{detail}\nround {current}, input {Shown(input)}")
                );
            }
        }

        Assert.True(findings.Count == 0, string.Join("\n\n", findings.Select(finding => $"{finding.Key}\n{finding.Value}")));
    }

    /// <returns>Null when all is well. Equal faults give equal texts.</returns>
    private static (string Kind, string Detail)? Try(FuzzedReader reader, byte[] input)
    {
        for (var again = false; ; again = true)
        {
            var (started, used, allocated) = (
                Stopwatch.GetTimestamp(),
                again ? Environment.CpuUsage.TotalTime : default,
                GC.GetAllocatedBytesForCurrentThread()
            );
            try
            {
                reader.Read(input);
            }
            catch (Exception e) when (!reader.Refusals.Any(refusal => refusal.IsInstanceOfType(e)))
            {
                return ($"{e.GetType().Name} {Place(e)}", e.Message);
            }
            catch (Exception)
            {
                // A refusal in words is what a damaged input is to have.
            }

            if (GC.GetAllocatedBytesForCurrentThread() - allocated > Memory)
                return ("takes too much memory", "");
            if (Stopwatch.GetElapsedTime(started) < WaitLimit || (again && Environment.CpuUsage.TotalTime - used < WaitLimit))
                return null;
            if (again)
                return ("takes too long", "");
        }
    }

    /// <summary>Returns the first frame of an exception's stack trace that is in the product.</summary>
    private static string Place(Exception exception) =>
        exception.StackTrace?.Split('\n').FirstOrDefault(line => line.Contains(" Cpctl.", StringComparison.Ordinal))?.Trim() ?? "";

    private static string Shown(byte[] input)
    {
        var text = Encoding.UTF8.GetString(input);
        return text.Any(c => char.IsControl(c) && c is not ('\n' or '\r' or '\t')) || text.Contains('\uFFFD', StringComparison.Ordinal)
            ? Convert.ToBase64String(input)
            : text;
    }

    private static long Number(string variable, long standard) =>
        Environment.GetEnvironmentVariable(variable) is { Length: > 0 } text ? long.Parse(text, CultureInfo.InvariantCulture) : standard;

    private sealed class StrongBox
    {
        public long Value { get; set; } = -1;
    }
}
