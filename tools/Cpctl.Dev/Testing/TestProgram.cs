using Cpctl.DevCluster;
using Cpctl.DevCluster.Processes;

namespace Cpctl.Dev.Testing;

/// <summary>One test program of the solution.</summary>
/// <param name="name">The name of the test project.</param>
/// <param name="options">Command-line options for both the run and the rerun.</param>
/// <param name="isLive">
/// Whether output is shown as it is printed. Otherwise it is shown at the end, because several programs run in parallel.
/// </param>
/// <param name="evidence">The folder for logs, reports and the tests' diagnostics.</param>
internal sealed class TestProgram(string name, IReadOnlyList<string> options, bool isLive, string evidence, Progress progress)
{
    /// <summary>The number of slowest tests that every run lists, because the suite has a time budget.</summary>
    private const string SlowestTests = "5";

    /// <summary>The environment variable that names the folder for the diagnostics of failed end-to-end tests.</summary>
    private const string EvidenceVariable = "CPCTL_TEST_EVIDENCE";

    private const string Second = ".again";

    public string Name { get; } = name;

    /// <summary>Whether the program runs at a low priority, so that it does not delay the programs beside it.</summary>
    public bool HasLowPriority { get; init; }

    /// <summary>Called before failed tests are rerun, which may take so long that the run is cut off.</summary>
    public Action? BeforeRerun { get; set; }

    /// <summary>The log files of the run and the rerun, for investigating a flaky test.</summary>
    public IReadOnlyList<string> Logs => [LogOf(""), LogOf(Second)];

    private string Executable => Path.Combine(DevPaths.Repository, "tests", Name, "bin", "Debug", "net11.0", Name);

    /// <summary>Builds every program of the solution.</summary>
    public static Task BuildAllAsync(Progress progress, CancellationToken cancellationToken) =>
        progress.StepAsync("building the solution", async () =>
        {
            var build = new Command(DevPaths.Tool("binaries/compile.sh"), "build", Path.Combine(DevPaths.Repository, "ControlPlane.sln"));
            await build.OutputAsync(cancellationToken);
        });

    /// <summary>Runs the program, then reruns its failed tests with real processes in a new process, and thus with new fixtures.</summary>
    public async Task<ProgramVerdict> RunAsync(IReadOnlyDictionary<string, string> environment, CancellationToken cancellationToken)
    {
        var first = await ShowRunAsync("", [], environment, cancellationToken);
        var methods = FlakyRule.MethodsToRunAgain(first);
        if (methods.Count == 0)
            return FlakyRule.Judge(first, again: null);
        BeforeRerun?.Invoke();
        progress.Say($"{Name}: once more, from a clean start: {string.Join(", ", methods)}");
        var again = await ShowRunAsync(Second, ["--filter-method", .. methods], environment, cancellationToken);
        return FlakyRule.Judge(first, again);
    }

    /// <summary>Runs the program once, and prints nothing.</summary>
    public async Task<ProgramVerdict> RunIntoLogAsync(
        IReadOnlyDictionary<string, string> environment,
        CancellationToken cancellationToken
    ) => FlakyRule.Judge(await RunOnceAsync("", [], environment, cancellationToken), again: null);

    /// <summary>Returns the program's list of the tests that its options select.</summary>
    public async Task<string> ListAsync(IReadOnlyDictionary<string, string> environment, CancellationToken cancellationToken)
    {
        var list = new Command(Executable, ["--no-ansi", "--list-tests", .. options]) { Environment = environment };
        var result = await list.RunAsync(cancellationToken);
        return result.ExitCode == TestReport.NoTestsRan ? "" : result.EnsureSuccess().Output;
    }

    private async Task<TestReport> ShowRunAsync(
        string suffix,
        IReadOnlyList<string> methods,
        IReadOnlyDictionary<string, string> environment,
        CancellationToken cancellationToken
    )
    {
        var report = await progress.StepAsync(Name + suffix, () => RunOnceAsync(suffix, methods, environment, cancellationToken));
        var lines = await File.ReadAllLinesAsync(LogOf(suffix), cancellationToken);
        if (!isLive)
            Console.WriteLine($"  {Name}{suffix}:\n  " + string.Join("\n  ", lines));
        return report;
    }

    private string LogOf(string suffix) => Path.Combine(evidence, $"{Name}{suffix}.log");

    private async Task<TestReport> RunOnceAsync(
        string suffix,
        IReadOnlyList<string> methods,
        IReadOnlyDictionary<string, string> environment,
        CancellationToken cancellationToken
    )
    {
        var program = Executable;
        var report = $"{Name}{suffix}.xml";
        string[] arguments =
        [
            "--no-ansi",
            "--progress",
            "off",
            "--show-slowest-tests",
            SlowestTests,
            "--results-directory",
            evidence,
            "--report-xunit-xml",
            "--report-xunit-xml-filename",
            report,
            .. options,
            .. methods,
        ];
        if (HasLowPriority)
            (program, arguments) = ("nice", ["-n", "5", program, .. arguments]);
        // Written line by line, so that a run that is cut off leaves its log.
        await using var file = new StreamWriter(LogOf(suffix)) { AutoFlush = true };
        await using var log = TextWriter.Synchronized(file);
        var run = new Command(program, arguments)
        {
            Environment = new Dictionary<string, string>(environment) { [EvidenceVariable] = Path.Combine(evidence, "nodes" + suffix) },
            OnLine = line =>
            {
                log.WriteLine(line);
                if (isLive)
                    Console.WriteLine("  " + line);
            },
            WorkingDirectory = DevPaths.Repository,
        };
        var result = await run.RunAsync(cancellationToken);
        var path = Path.Combine(evidence, report);
        return TestReport.Read(File.Exists(path) ? await File.ReadAllTextAsync(path, cancellationToken) : null, result.ExitCode);
    }
}
