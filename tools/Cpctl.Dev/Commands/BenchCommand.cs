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
    public static Command Create()
    {
        var command = new Command("bench", "Measure.");
        command.Add(CreateAll());
        command.Add(CreateBootstrap());
        command.Add(CreateRollout());
        command.Add(CreateEndpoint());
        command.Add(CreateReconcile());
        command.Add(CreateReplace());
        command.Add(CreateBackup());
        command.Add(CreateRestore());
        return command;
    }

    private static Command CreateAll()
    {
        var (version, sizes, rounds, writes, requests) = (Version(), Sizes(), Rounds(), Writes(), Requests());
        sizes.Description = "Sizes of etcd's data in MB: a small one, a large one, and optionally a third that is only restored.";
        var only = new Option<string[]>("--only")
        {
            Description = "Groups to measure; install and rollout stand for all groups that begin so.",
            HelpName = "GROUP",
            AllowMultipleArgumentsPerToken = true,
        };
        var compare = new Option<FileInfo?>("--compare") { Description = "The results.json of an earlier run: shows what got slower." };
        var against = new Option<string?>("--against")
        {
            Description = "Measure the build of this commit in turns with this one: shows whether the code got slower, or the machine.",
            HelpName = "COMMIT",
        };
        var command = new Command("all", "Every goal of speed and size beside its rival, on one page in artifacts/bench.")
        {
            version,
            only,
            rounds,
            sizes,
            writes,
            requests,
            compare,
            against,
        };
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
        var version = Version();
        var nodes = new Option<int[]>("--nodes")
        {
            Description = "Sizes of clusters to measure.",
            DefaultValueFactory = _ => [1, 3],
            AllowMultipleArgumentsPerToken = true,
        };
        var without = new Option<bool>("--baseline-only") { Description = "Measure only kubeadm." };
        var command = new Command(
            "bootstrap",
            "First install: cpctl beside kubeadm, with the same binaries in the same kind of containers."
        )
        {
            version,
            nodes,
            without,
        };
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
        var version = Version();
        var nodes = new Option<int[]>("--nodes")
        {
            Description = "Sizes of clusters to measure.",
            DefaultValueFactory = _ => [3, 1],
            AllowMultipleArgumentsPerToken = true,
        };
        var existing = new Option<bool>("--existing")
        {
            Description = "Measure the cluster of `tools/dev up` as it is, instead of fresh ones.",
        };
        var scenarios = new Option<string[]>("--scenario")
        {
            Description = "What to measure.",
            DefaultValueFactory = _ => [.. RolloutScenario.All.Select(scenario => scenario.Name)],
            AllowMultipleArgumentsPerToken = true,
        };
        scenarios.AcceptOnlyFromAmong([.. RolloutScenario.All.Select(scenario => scenario.Name)]);
        var writes = Writes();
        var requests = Requests();
        var command = new Command(
            "rollout",
            "Changed settings of the API server and of etcd under load: time, failed requests, longest gaps, lost writes."
        )
        {
            version,
            nodes,
            existing,
            scenarios,
            writes,
            requests,
        };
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
        var version = Version();
        string[] names = [.. EndpointBenchmark.Faults.Select(fault => fault.Name)];
        var faults = new Option<string[]>("--fault")
        {
            Description = "What to measure.",
            DefaultValueFactory = _ => names,
            AllowMultipleArgumentsPerToken = true,
        };
        faults.AcceptOnlyFromAmong(names);
        var command = new Command(
            "endpoint",
            "Faults of a node, as clients of the virtual address, of keepalived and of a local endpoint notice them."
        )
        {
            version,
            faults,
        };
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
        var objects = new Option<int[]>("--objects")
        {
            Description = "How many retained objects of each kind to measure with.",
            DefaultValueFactory = _ => [0, 10, 100, 1000],
            AllowMultipleArgumentsPerToken = true,
        };
        var command = new Command(
            "reconcile",
            "Memory and idle CPU of agent and operator, and how reconciles grow with objects, in the cluster of tools/dev up."
        )
        {
            objects,
        };
        command.SetAction(
            (parsed, cancellationToken) =>
                new ReconcileBenchmark([.. parsed.GetValue(objects)!.Order()], new Progress(Console.Out)).RunAsync(cancellationToken)
        );
        return command;
    }

    private static Command CreateReplace()
    {
        var version = Version();
        var writes = Writes();
        var command = new Command(
            "replace",
            "Members of etcd replaced under load: time to three voters, longest gap of writes, lost writes."
        )
        {
            version,
            writes,
        };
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
        var version = Version();
        var sizes = Sizes();
        var rounds = Rounds();
        var writes = new Option<int>("--writes")
        {
            Description = "Writes per second through etcd meanwhile.",
            DefaultValueFactory = _ => 100,
        };
        var command = new Command("backup", "Backups beside etcd's own tools, in turns: time, memory, and what writing clients notice.")
        {
            version,
            sizes,
            rounds,
            writes,
        };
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
        var version = Version();
        var sizes = Sizes();
        var rounds = Rounds();
        var command = new Command(
            "restore",
            "A lost cluster restored on a bare node: time until its API answers, by phases, and etcd's data beside etcd's own tool."
        )
        {
            version,
            sizes,
            rounds,
        };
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

    private static Option<string?> Version() => new("--version") { Description = "Kubernetes version." };

    private static Option<int[]> Sizes() =>
        new("--sizes")
        {
            Description = "Sizes of etcd's data in MB, up to 8000.",
            DefaultValueFactory = _ => [100, 1000],
            AllowMultipleArgumentsPerToken = true,
        };

    private static Option<int> Writes() =>
        new("--writes") { Description = "Writes per second through etcd.", DefaultValueFactory = _ => 500 };

    private static Option<int> Requests() =>
        new("--requests") { Description = "Requests per second on each way to the API.", DefaultValueFactory = _ => 10 };

    private static Option<int> Rounds() =>
        new("--rounds") { Description = "How often everything is measured.", DefaultValueFactory = _ => 3 };
}
