using System.Text.RegularExpressions;

namespace Cpctl.Architecture.Tests;

/// <summary>A controller repeats its work through KeyedController or PeriodicLoop, which report its failures and hangs.</summary>
[Trait("Category", "Unit")]
public sealed partial class LoopTests
{
    private static readonly string[] Controllers =
    [
        "agent",
        "cli/Agent",
        "cli/Operator",
        "cluster",
        "etcd-operator/Maintenance",
        "etcd-operator/Membership",
        "machines",
        "pki/Rotation",
        "recovery/Agents",
        "recovery/Continuous",
        "recovery/Schedule",
        "static-pods",
        "updates/Automatic",
    ];

    private static readonly string[] OwnLoops =
    [
        // These record their failures themselves.
        "agent/MainLoop/AgentLoop.cs",
        "agent/NodeAgent.cs",
        "cli/Operator/LeaderSigningKeyGuard.cs",
        // These wait within one step, request or command.
        "agent/Endpoint/LocalApiProxy.cs",
        "agent/Failover/EtcdFailover.cs",
        "agent/Failover/EtcdRelay.cs",
        "agent/Scraping/ConnectionLimiter.cs",
        "agent/Scraping/MetricsPortListener.cs",
        "cluster/Nodes/Requests/PostEvictionKeyRotationWatcher.cs",
        "etcd-operator/Membership/GateClient.cs",
    ];

    /// <summary>Classes that a host runs but that reconcile nothing: caches, queues, servers and the leader election.</summary>
    private static readonly string[] Infrastructure =
    [
        "ClusterEventPublisher",
        "EventQueue",
        "Informer",
        "KeyedController",
        "LeaderElectionLoop",
        "ProcessHealth",
    ];

    [Fact]
    public void Controllers_AreKeyedOrPeriodic() =>
        Assert.Empty(
            Product
                .Sources(Product.Folders)
                .Where(file =>
                    File.ReadAllText(file) is var text
                    && text.Contains(" : IController", StringComparison.Ordinal)
                    && !text.Contains("new PeriodicLoop(", StringComparison.Ordinal)
                )
                .Select(file => Path.GetFileNameWithoutExtension(file))
                .Except(Infrastructure, StringComparer.Ordinal)
        );

    [Fact]
    public void Controllers_HaveNoEndlessLoopOfTheirOwn() =>
        Assert.Empty(
            Product
                .Sources(Controllers)
                .Where(file => File.ReadAllText(file) is var text && Endless().IsMatch(text) && Pause().IsMatch(text))
                .Select(file => Path.GetRelativePath(Product.Root, file))
                .Except(OwnLoops, StringComparer.Ordinal)
        );

    [GeneratedRegex(
        @"while \((true|!\w+\.IsCancellationRequested)\)|for \(; ; \)|PeriodicTimer",
        RegexOptions.NonBacktracking | RegexOptions.ExplicitCapture
    )]
    private static partial Regex Endless();

    [GeneratedRegex(@"Task\.Delay|PauseAsync|PeriodicTimer", RegexOptions.NonBacktracking)]
    private static partial Regex Pause();
}
