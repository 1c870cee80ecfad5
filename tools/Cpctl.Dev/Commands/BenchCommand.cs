using System.CommandLine;
using Cpctl.Dev.Benchmarks.Endpoints;
using Cpctl.Dev.Benchmarks.Reconciles;
using Cpctl.Dev.Benchmarks.Rollouts;
using Cpctl.Dev.Benchmarks.Suite;
using Cpctl.DevCluster;
using Cpctl.DevCluster.Load;

namespace Cpctl.Dev.Commands;

internal static class BenchCommand
{
    public static Command Create() =>
        new("bench", "Measure.") { CreateAll(), CreateRollout(), CreateEndpoint(), CreateReconcile(), CreateReplace() };

    private static Command CreateAll()
    {
        var command = new Command("all", "Every goal of speed and size beside its rival, on one page in artifacts/bench.");
        var version = AddVersion(command);
        var only = command.AddOption<string[]>(
            "--only",
            "Groups to measure; install and rollout stand for all groups that begin so.",
            "GROUP"
        );
        var rounds = command.AddOption<int>("--rounds", "How often everything is measured.").WithDefault(3);
        var sizes = command
            .AddOption<int[]>(
                "--sizes",
                "Sizes of etcd's data in MB: a small one, a large one, and optionally a third that is only restored."
            )
            .WithDefault([100, 1000]);
        var writes = AddWrites(command);
        var requests = AddRequests(command);
        var compare = command.AddOption<FileInfo?>("--compare", "The results.json of an earlier run: shows what got slower.");
        var against = command.AddOption<string?>(
            "--against",
            "Measure the build of this commit in turns with this one: shows whether the code got slower, or the machine.",
            "COMMIT"
        );
        command.SetAction(
            (parsed, cancellationToken) =>
                new SuiteBenchmark(
                    parsed.GetValue(version),
                    SuiteOptions.Of(parsed.GetValue(rounds), parsed.GetValue(sizes)!, parsed.GetValue(writes), parsed.GetValue(requests)),
                    parsed.GetValue(only) ?? [],
                    parsed.GetValue(compare)?.FullName,
                    new Progress(Console.Out)
                )
                {
                    Against = parsed.GetValue(against),
                }.RunAsync(cancellationToken)
        );
        return command;
    }

    private static Command CreateRollout()
    {
        var command = new Command(
            "rollout",
            "Changed settings of the API server and of etcd under load: time, failed requests, longest gaps, lost writes."
        );
        var version = AddVersion(command);
        var nodes = command.AddOption<int[]>("--nodes", "Sizes of clusters to measure.").WithDefault([3, 1]);
        var existing = command.AddOption<bool>("--existing", "Measure the cluster of `tools/dev up` as it is, instead of fresh ones.");
        var scenarios = command.AddChoices("--scenario", "What to measure.", [.. RolloutScenario.All.Select(one => one.Name)]);
        var writes = AddWrites(command);
        var requests = AddRequests(command);
        command.SetAction(
            (parsed, cancellationToken) =>
                new RolloutBenchmark(
                    parsed.GetValue(version),
                    parsed.GetValue(nodes)!,
                    parsed.GetValue(existing),
                    parsed.GetValue(scenarios)!,
                    new LoadOptions { EtcdWritesPerSecond = parsed.GetValue(writes), ApiRequestsPerSecond = parsed.GetValue(requests) },
                    new Progress(Console.Out)
                ).RunAsync(cancellationToken)
        );
        return command;
    }

    private static Command CreateEndpoint()
    {
        var command = new Command(
            "endpoint",
            "Faults of a node, as clients of the virtual address, of keepalived and of a local endpoint notice them."
        );
        var version = AddVersion(command);
        var faults = command.AddChoices("--fault", "What to measure.", [.. EndpointBenchmark.Faults.Select(fault => fault.Name)]);
        command.SetAction(
            (parsed, cancellationToken) =>
                new EndpointBenchmark(parsed.GetValue(version), parsed.GetValue(faults)!, new Progress(Console.Out)).RunAsync(
                    cancellationToken
                )
        );
        return command;
    }

    private static Command CreateReconcile()
    {
        var command = new Command(
            "reconcile",
            "Memory and idle CPU of agent and operator, and how reconciles grow with objects, in the cluster of tools/dev up."
        );
        var objects = command
            .AddOption<int[]>("--objects", "How many retained objects of each kind to measure with.")
            .WithDefault([0, 10, 100, 1000]);
        command.SetAction(
            (parsed, cancellationToken) =>
                new ReconcileBenchmark([.. parsed.GetValue(objects)!.Order()], new Progress(Console.Out)).RunAsync(cancellationToken)
        );
        return command;
    }

    private static Command CreateReplace()
    {
        var command = new Command(
            "replace",
            "Members of etcd replaced under load: time to three voters, longest gap of writes, lost writes."
        );
        var version = AddVersion(command);
        var writes = AddWrites(command);
        command.SetAction(
            (parsed, cancellationToken) =>
                new ReplaceBenchmark(
                    parsed.GetValue(version),
                    new LoadOptions { EtcdWritesPerSecond = parsed.GetValue(writes), ApiRequestsPerSecond = 5 },
                    new Progress(Console.Out)
                ).RunAsync(cancellationToken)
        );
        return command;
    }

    private static Option<string?> AddVersion(Command command) => command.AddOption<string?>("--version", "Kubernetes version.");

    private static Option<int> AddWrites(Command command) =>
        command.AddOption<int>("--writes", "Writes per second through etcd.").WithDefault(500);

    private static Option<int> AddRequests(Command command) =>
        command.AddOption<int>("--requests", "Requests per second on each way to the API.").WithDefault(10);
}
