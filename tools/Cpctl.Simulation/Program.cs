using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using Cpctl.NodeLocal;
using Cpctl.Simulation.Contracts;
using Cpctl.Simulation.Scenarios;

var seed = new Option<int?>("--seed") { Description = "Run this seed; with --faults, begin with it. The default is 1." };
var seeds = new Option<string>("--seeds") { Description = "Run these seeds and ranges.", HelpName = "A-B,C" };
var faults = new Option<int?>("--faults") { Description = "Run one seed after the other, until this many faults have happened." };
var file = new Option<FileInfo[]>("--story") { Description = "Replay the story in this file. Repeat it for several." }.AcceptExistingOnly();
var keepGoing = new Option<bool>("--keep-going") { Description = "Continue with the next seed after a failure." };
var log = new Option<bool>("--log") { Description = "Print everything that processes and models say." };
var shrink = new Option<bool>("--shrink") { Description = "After a failure, find the fewest events that break the same rule." };
var shrinkRuns = new Option<int>("--shrink-runs") { Description = "The most runs for --shrink.", DefaultValueFactory = _ => 100 };
var print = new Option<bool>("--print") { Description = "Print the stories, and run none." };
var installOnly = new Option<bool>("--install-only") { Description = "Only install the seed's cluster." };
var idle = new Option<double?>("--idle") { Description = "Install the seed's cluster, and leave it alone.", HelpName = "SECONDS" };
var contract = new Option<string>("--contract") { Description = "Print how a model answers its contract." }.AcceptOnlyFromAmong(
    "etcd",
    "api"
);
var root = new RootCommand("Runs the real agents and operators on simulated machines, through faults that a seed draws.")
{
    seed,
    seeds,
    faults,
    file,
    keepGoing,
    log,
    shrink,
    shrinkRuns,
    print,
    installOnly,
    idle,
    contract,
};
root.Validators.Add(given =>
{
    if (new Option[] { seed, seeds, file, contract }.Count(option => given.GetResult(option) is not null) > 1)
        given.AddError("Give only one of --seed, --seeds, --story and --contract.");
    if (given.GetResult(faults) is not null && (given.GetResult(idle) is not null || given.GetValue(installOnly)))
        given.AddError("--faults is never reached with --idle or --install-only.");
});
root.SetAction(Run);
DefaultTrustStore.Disable();

// A simulated cpctl command would take these signals as its own: its story would fail, and the run would continue.
using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, _ => Environment.Exit(130));
using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, _ => Environment.Exit(143));

// The scheduler must be called from outside the thread pool, so nothing here is asynchronous.
try
{
    return root.Parse(args).Invoke(new InvocationConfiguration { EnableDefaultExceptionHandler = false });
}
catch (Exception e) when (e is FormatException or OverflowException)
{
    Console.Error.WriteLine($"error: {e.Message}");
    return 1;
}

int Run(ParseResult given)
{
    if (given.GetValue(contract) is { } name)
    {
        return ModelStage.Play(
            name == "etcd" ? EtcdContract.RunAsync : ApiContract.RunAsync,
            Console.Out,
            given.GetValue(log) ? Console.Error : null
        );
    }

    if (given.GetValue(print))
    {
        Console.WriteLine(string.Join("\n\n", Stories(given)));
        return 0;
    }

    var (stories, failures, happened, simulated, total) = (0, 0, 0, TimeSpan.Zero, Stopwatch.StartNew());
    foreach (var story in Stories(given))
    {
        var watch = Stopwatch.StartNew();
        var seconds = given.GetValue(idle) ?? (given.GetValue(installOnly) ? (double?)0 : null);
        var result = StoryRun.Play(story, given.GetValue(log) ? Console.Out : null, seconds);
        (stories, happened, simulated) = (stories + 1, happened + result.Faults, simulated + result.Simulated);
        var verdict = result.Violation is { } broken ? $"FAILED: {broken.Rule}" : $"ok: {result.Ending}";
        var figures = Figures(result.Faults, result.Simulated, watch);
        Console.WriteLine($"seed {story.Seed}: {story.Nodes}, {figures}, fingerprint {result.Fingerprint:x16}, {verdict}");
        if (result.Violation is { } violation)
        {
            failures++;
            Explain(story, result);
            if (violation.Rule == StoryRun.Stuck)
                break;
            if (given.GetValue(shrink) && seconds is null)
            {
                var shrunk = Shrinker.Shrink(story, result, given.GetValue(shrinkRuns), Console.Error);
                Explain(shrunk.Story, shrunk.Result);
            }
        }

        if ((failures > 0 && !given.GetValue(keepGoing)) || happened >= given.GetValue(faults))
            break;
    }

    Console.WriteLine($"total: {stories} stories, {failures} failed, {Figures(happened, simulated, total)}");
    return failures == 0 ? 0 : 1;
}

IEnumerable<Story> Stories(ParseResult given)
{
    if (given.GetValue(file) is { Length: > 0 } replayed)
        return [.. replayed.Select(one => Story.Parse(File.ReadAllText(one.FullName)))];

    var first = given.GetValue(seed) ?? 1;
    var numbers = given.GetValue(seeds)?.Split(',').SelectMany(Range)
        ?? Enumerable.Range(first, given.GetValue(faults) is null || given.GetValue(print) ? 1 : int.MaxValue - first);
    return numbers.Select(number => new StoryDraw(number).Draw());
}

static IEnumerable<int> Range(string text) =>
    text.Split('-') switch
    {
        [var only] => [Number(only)],
        [var from, var to] when Number(from) <= Number(to) => Enumerable.Range(Number(from), Number(to) - Number(from) + 1),
        _ => throw new FormatException($"--seeds needs a range such as 1-20, not {text}"),
    };

static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);

static string Figures(int count, TimeSpan simulated, Stopwatch watch) =>
    $"{count} faults, {simulated.TotalSeconds:0} s in {watch.Elapsed.TotalSeconds:0.0} s ({simulated / watch.Elapsed:0} x)";

// What is printed here can be saved as it is, and read by --story.
static void Explain(Story story, RunResult result)
{
    var (at, rule, what) = result.Violation!;
    var text = $"# Seed {story.Seed} breaks the rule \"{rule}\" at {at.TotalSeconds:0.0} s of the log:\n{what}";
    Console.WriteLine($"\n{text.ReplaceLineEndings("\n# ")}\n{story}\n");
}
