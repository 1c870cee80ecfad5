using Cpctl.DevCluster;
using Cpctl.DevCluster.Clusters;
using Cpctl.DevCluster.Processes;

namespace Cpctl.Dev.Testing;

/// <summary>
/// Runs the tests of the categories Full and Soak, which take many hours, class by class. It records each result with the
/// commit in a file of the repository, so that the same command continues after an interruption, also on another machine.
/// </summary>
/// <param name="minutes">No class begins after this time; null for no limit.</param>
/// <param name="only">Parts of the names of the classes to run, in their order; empty for all.</param>
/// <param name="lanes">How many classes may run at once.</param>
internal sealed class PartsRun(int? minutes, IReadOnlyList<string> only, int lanes, Progress progress)
{
    private const string ResultsFile = "tests/long-tests.json";

    /// <summary>The class that runs alone: it limits how long Services may lag, and kube-proxy is the first to starve of CPU.</summary>
    private const string Soak = "Cpctl.EndToEnd.Tests.Faults.RandomInterventionsTests";

    private static readonly string[] LongTests = ["--filter-trait", "Category=Full", "--filter-trait", "Category=Soak"];

    private readonly PartResults _results = new(Path.Combine(DevPaths.Repository, ResultsFile));

    private static string Evidence => Path.Combine(DevPaths.Artifacts, "parts");

    /// <returns>0 when every class has passed on this commit.</returns>
    public async Task<int> RunAsync(CancellationToken cancellationToken)
    {
        var commit = await CommitAsync(cancellationToken);
        await using var development = new PausedCluster();
        await Task.WhenAll(
            TestProgram.BuildAllAsync(progress, cancellationToken),
            TestEnvironment.PrepareHostAsync(development, progress, cancellationToken)
        );
        var environment = await TestEnvironment.CreateAsync(drawsSeed: true, progress, cancellationToken);
        environment = await TestEnvironment.WithCpctlAsync(environment, progress, cancellationToken);

        var programs = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var program in TestRun.Projects())
        {
            var listing = await new TestProgram(program, LongTests, isLive: false, Evidence, progress).ListAsync(
                environment,
                cancellationToken
            );
            foreach (var part in PartResults.ClassesIn(listing, program))
                programs[part] = program;
        }

        if (!programs.ContainsKey(Soak))
            throw new InvalidOperationException($"{Soak} must run alone, but no test program lists it. Correct its name in PartsRun.");
        var chosen = only.DefaultIfEmpty("").SelectMany(name => programs.Keys.Where(part => part.Contains(name, StringComparison.Ordinal)));
        var due = _results.Due(commit, chosen.Distinct(StringComparer.Ordinal));
        progress.Say($"{due.Count} classes are due; logs: {Evidence}");
        foreach (var group in due.GroupBy(part => part == Soak))
        {
            await new Lanes(lanes, Lanes.HasSpareCoresAsync).RunAsync(
                group.TakeWhile(_ => minutes is null || progress.Elapsed.TotalMinutes < minutes),
                (part, lane) =>
                    RunAsync(programs[part], part, commit, new(environment) { [TestClusters.LaneVariable] = $"{lane}" }, cancellationToken),
                cancellationToken
            );
        }

        return Report(commit, [.. programs.Keys]);
    }

    /// <summary>Returns the last commit that changed anything but the results of tests and measurements.</summary>
    private static async Task<string> CommitAsync(CancellationToken cancellationToken)
    {
        return await GitAsync("status", "--porcelain") is { Length: > 0 } changes
            ? throw new InvalidOperationException($"The results of --parts belong to a commit. Commit or stash these changes:\n{changes}")
            : await GitAsync("rev-list", "-1", "HEAD");

        async Task<string> GitAsync(params string[] arguments)
        {
            var git = new Command(
                "git",
                ["-C", DevPaths.Repository, .. arguments, "--", ".", $":!{ResultsFile}", ":!docs/measurements.md"]
            );
            return (await git.OutputAsync(cancellationToken)).TrimEnd();
        }
    }

    private async Task RunAsync(
        string name,
        string part,
        string commit,
        Dictionary<string, string> environment,
        CancellationToken cancellationToken
    )
    {
        var (folder, began) = (Path.Combine(Evidence, part), progress.Elapsed);
        EvidenceFolder.Renew(folder);
        progress.Say(part);
        var program = new TestProgram(name, [.. LongTests, "--filter-class", part], isLive: false, folder, progress);
        var total = RunVerdict.Of([await program.RunIntoLogAsync(environment, cancellationToken)]);

        // A class in which no test ran has not passed.
        var failed = Math.Max(total.Failed, total.ExitCode);
        var result = new PartResult(commit, total.Passed, failed, (int)(progress.Elapsed - began).TotalSeconds);
        _results.Record(part, result);
        progress.Say($"{part}: {result.Passed} passed, {result.Failed} failed in {result.Seconds} s");
    }

    private int Report(string commit, List<string> parts)
    {
        var results = new List<PartResult>();
        foreach (var part in parts)
        {
            if (_results.On(commit, part) is not { } result)
                continue;
            results.Add(result);
            if (result.Failed > 0)
                Console.WriteLine($"{part}: {result.Failed} failed; logs: {Path.Combine(Evidence, part)}");
        }

        var due = _results.Due(commit, parts).Count;
        Console.WriteLine(
            $"{parts.Count - due} of {parts.Count} classes have passed on {commit[..8]}; {results.Count} have run, in "
                + $"{results.Sum(one => one.Seconds) / 60} minutes.{(due == 0 ? "" : " The same command continues.")}"
        );
        Console.WriteLine($"{results.Sum(one => one.Passed)} passed, {results.Sum(one => one.Failed)} failed");
        return due == 0 ? 0 : 1;
    }
}
