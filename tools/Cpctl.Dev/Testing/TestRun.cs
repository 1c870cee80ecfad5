using System.Collections.Concurrent;
using Cpctl.DevCluster;
using Cpctl.DevCluster.Clusters;

namespace Cpctl.Dev.Testing;

/// <summary>
/// Runs every test program of the solution. The end-to-end tests run last, because a cluster that is short of CPU spends it on
/// probes and elections. The others run while cpctl is published, and only the simulation runs beside the nodes.
/// </summary>
internal sealed class TestRun(bool quick, bool full, bool soak, Progress progress)
{
    public const string EndToEnd = "Cpctl.EndToEnd.Tests";

    /// <summary>
    /// The test program that waits for real etcd members with tight timeouts, so CPU-bound ones run beside it only at a low priority.
    /// </summary>
    private const string Waiting = "Cpctl.Etcd.Tests";

    /// <summary>Its long tests have their own clock, so they can use what the tests on nodes leave.</summary>
    private const string Simulation = "Cpctl.Simulation.Tests";

    /// <summary>The number of CPU-bound programs that run in parallel: one for each core of the reference machine.</summary>
    private const int ComputingAtOnce = 2;

    private static string Evidence => Path.Combine(DevPaths.Artifacts, "test");

    /// <returns>0 when nothing failed.</returns>
    public async Task<int> RunAsync(CancellationToken cancellationToken)
    {
        var began = TimeProvider.System.GetUtcNow();
        EvidenceFolder.Renew(Evidence);
        await using var development = new PausedCluster();
        await Task.WhenAll(
            TestProgram.BuildAllAsync(progress, cancellationToken),
            TestEnvironment.PrepareHostAsync(quick ? null : development, progress, cancellationToken)
        );
        var environment = await TestEnvironment.CreateAsync(drawsSeed: soak, progress, cancellationToken);

        // If one of the parallel tasks throws, cancel the others.
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var endToEnd = EndingOthersAsync(
            quick ? Task.FromResult(environment) : TestEnvironment.WithCpctlAsync(environment, progress, ending.Token),
            ending
        );
        var computing = EndingOthersAsync(ComputeAsync(environment, ending.Token), ending);
        var waiting = EndingOthersAsync(RunAsync(Program(Waiting), environment, ending.Token), ending);
        await Task.WhenAll(endToEnd, computing, waiting);
        var last = Program(EndToEnd);
        last.BeforeRerun = () => RunHistory.Keep(Evidence, began);
        var onNodes = EndingOthersAsync(RunAsync(last, await endToEnd, ending.Token), ending);
        var simulation = EndingOthersAsync(RunAsync(Program(Simulation), environment, ending.Token), ending);
        await Task.WhenAll(onNodes, simulation);
        RunHistory.Keep(Evidence, began);
        return RunReport.Print([.. await computing, await waiting, await simulation, await onNodes]);
    }

    private static async Task<T> EndingOthersAsync<T>(Task<T> lane, CancellationTokenSource ending)
    {
        try
        {
            return await lane;
        }
        catch
        {
            await ending.CancelAsync();
            throw;
        }
    }

    private async Task<IReadOnlyList<EndedProgram>> ComputeAsync(
        Dictionary<string, string> environment,
        CancellationToken cancellationToken
    )
    {
        var ended = new ConcurrentBag<EndedProgram>();
        var options = new ParallelOptions { MaxDegreeOfParallelism = ComputingAtOnce, CancellationToken = cancellationToken };
        var names = Projects().Except([EndToEnd, Waiting, Simulation], StringComparer.Ordinal);
        await Parallel.ForEachAsync(names, options, async (name, token) => ended.Add(await RunAsync(Program(name), environment, token)));
        return [.. ended.OrderBy(one => one.Program.Name, StringComparer.Ordinal)];
    }

    private static async Task<EndedProgram> RunAsync(
        TestProgram program,
        Dictionary<string, string> environment,
        CancellationToken cancellationToken
    ) => new(program, await program.RunAsync(environment, cancellationToken));

    private TestProgram Program(string name)
    {
        var options = new List<string>();
        if (quick)
            options.AddRange(["--filter-not-trait", "Category=Nodes", "--filter-not-trait", "Category=Long"]);
        // Unless cpctl is published beside them, the etcd tests leave the processor idle most of the time.
        if (quick && name == Waiting)
            options.AddRange(["--max-threads", "2.0x"]);
        if (!full && !soak)
            options.AddRange(["--filter-not-trait", "Category=Full"]);
        if (!soak)
            options.AddRange(["--filter-not-trait", "Category=Soak"]);
        else if (name == EndToEnd)
            // Soak tests take measurements, fill disks and use up to eight nodes, so run one cluster at a time.
            options.AddRange(["--parallel", "none"]);
        // Each of the first three collections has one busy node, except in the Full tests.
        if (!full && !soak && name == EndToEnd)
            options.AddRange(["--max-threads", "3"]);
        // Publishing runs mostly on one core, so the other would be idle at the end if the CPU-bound programs went first.
        return new TestProgram(name, options, isLive: name == EndToEnd, Evidence, progress)
        {
            HasLowPriority = name is not (Waiting or EndToEnd),
        };
    }

    public static IEnumerable<string> Projects() =>
        Directory
            .EnumerateDirectories(Path.Combine(DevPaths.Repository, "tests"))
            .Where(folder => File.Exists(Path.Combine(folder, Path.GetFileName(folder) + ".csproj")))
            .Select(folder => Path.GetFileName(folder))
            .Order(StringComparer.Ordinal);
}
