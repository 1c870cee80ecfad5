using System.CommandLine;
using Cpctl.Dev.Benchmarks.Backups;
using Cpctl.Dev.Benchmarks.Endpoints;
using Cpctl.Dev.Benchmarks.Installs;
using Cpctl.Dev.Benchmarks.Reconciles;
using Cpctl.Dev.Benchmarks.Restores;
using Cpctl.Dev.Benchmarks.Rollouts;
using Cpctl.Dev.Benchmarks.Suite;
using Cpctl.DevCluster;
using Cpctl.DevCluster.Load;

namespace Cpctl.Dev.Commands;

internal static class BenchCommand
{
    public static Command Create() =>
        new("bench", "Measure.")
        {
            CreateAll(),
            CreateBootstrap(),
            CreateRollout(),
            CreateEndpoint(),
            CreateReconcile(),
            CreateReplace(),
            CreateBackup(),
            CreateRestore(),
        };

    private static Command CreateAll()
    {
        var command = new Command("all", "Every goal of speed and size beside its rival, on one page in artifacts/bench.");
        var version = AddVersion(command);
        var only = command.AddOption<string[]>(
            "--only",
            "Groups to measure; install and rollout stand for all groups that begin so.",
            "GROUP"
        );
        var rounds = AddRounds(command);
        var sizes = AddSizes(command);
        sizes.Description = "Sizes of etcd's data in MB: a small one, a large one, and optionally a third that is only restored.";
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

    private static Command CreateBootstrap()
    {
        var command = new Command(
            "bootstrap",
            "First install: cpctl beside kubeadm, with the same binaries in the same kind of containers."
        );
        var version = AddVersion(command);
        var nodes = command.AddOption<int[]>("--nodes", "Sizes of clusters to measure.").WithDefault([1, 3]);
        var without = command.AddOption<bool>("--baseline-only", "Measure only kubeadm.");
        command.SetAction(
            (parsed, cancellationToken) =>
                new BootstrapBenchmark(
                    parsed.GetValue(version),
                    parsed.GetValue(nodes)!,
                    parsed.GetValue(without),
                    new Progress(Console.Out)
                ).RunAsync(cancellationToken)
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

    private static Command CreateBackup()
    {
        var command = new Command("backup", "Backups beside etcd's own tools, in turns: time, memory, and what writing clients notice.");
        var version = AddVersion(command);
        var sizes = AddSizes(command);
        var rounds = AddRounds(command);
        var writes = command.AddOption<int>("--writes", "Writes per second through etcd meanwhile.").WithDefault(100);
        command.SetAction(
            (parsed, cancellationToken) =>
                new BackupBenchmark(
                    parsed.GetValue(version),
                    parsed.GetValue(sizes)!,
                    parsed.GetValue(rounds),
                    parsed.GetValue(writes),
                    new Progress(Console.Out)
                ).RunAsync(cancellationToken)
        );
        return command;
    }

    private static Command CreateRestore()
    {
        var command = new Command(
            "restore",
            "A lost cluster restored on a bare node: time until its API answers, by phases, and etcd's data beside etcd's own tool."
        );
        var version = AddVersion(command);
        var sizes = AddSizes(command);
        var rounds = AddRounds(command);
        command.SetAction(
            (parsed, cancellationToken) =>
                new RestoreBenchmark(
                    parsed.GetValue(version),
                    parsed.GetValue(sizes)!,
                    parsed.GetValue(rounds),
                    new Progress(Console.Out)
                ).RunAsync(cancellationToken)
        );
        return command;
    }

    private static Option<string?> AddVersion(Command command) => command.AddOption<string?>("--version", "Kubernetes version.");

    private static Option<int[]> AddSizes(Command command) =>
        command.AddOption<int[]>("--sizes", "Sizes of etcd's data in MB, up to 8000.").WithDefault([100, 1000]);

    private static Option<int> AddWrites(Command command) =>
        command.AddOption<int>("--writes", "Writes per second through etcd.").WithDefault(500);

    private static Option<int> AddRequests(Command command) =>
        command.AddOption<int>("--requests", "Requests per second on each way to the API.").WithDefault(10);

    private static Option<int> AddRounds(Command command) =>
        command.AddOption<int>("--rounds", "How often everything is measured.").WithDefault(3);
}
