using Cpctl.Api.Contract.Configuration;
using Cpctl.DevCluster.Nodes;
using Cpctl.DevCluster.Processes;

namespace Cpctl.DevCluster.Failover;

/// <summary>
/// A fault of a control-plane node that makes its clients fail over. Faults of the agent also apply to keepalived, if it runs.
/// </summary>
/// <param name="Name">The name on the command line and in reports.</param>
/// <param name="BeginAsync">Injects the fault, given the node and the other control-plane nodes.</param>
/// <param name="EndAsync">Ends the fault, given the same arguments.</param>
public sealed record NodeFault(
    string Name,
    Func<Node, IReadOnlyList<Node>, Task> BeginAsync,
    Func<Node, IReadOnlyList<Node>, Task> EndAsync
)
{
    private const string Agent = "-f '^(/usr/bin/cpctl agent|/usr/sbin/keepalived)'";
    private const string ApiServer = "-x kube-apiserver";

    public static NodeFault AgentFrozen { get; } = Frozen("agent-frozen", Agent);

    public static NodeFault ApiServerFrozen { get; } = Frozen("api-server-frozen", ApiServer);

    /// <summary>The node's own health checks fail, while all other clients still reach its API server.</summary>
    public static NodeFault CheckFails { get; } =
        Filter("check-fails", "output", _ => $"ip daddr 127.0.0.1 tcp dport {ComponentPorts.ApiServer} reject with tcp reset");

    /// <summary>The faults that every process survives.</summary>
    public static IReadOnlyList<NodeFault> Passing { get; } =
    [
        AgentFrozen,
        ApiServerFrozen,
        Frozen("etcd-frozen", "-x etcd"),
        new("cable-pulled", (node, _) => SetCableAsync(node, "down"), (node, _) => SetCableAsync(node, "up")),
        Filter("cannot-receive-from-peers", "input", others => $"ip saddr {{ {Addresses(others)} }} drop"),
        Filter("cannot-send-to-peers", "output", others => $"ip daddr {{ {Addresses(others)} }} drop"),
        Filter("cannot-send-to-one-peer", "output", others => $"ip daddr {others[0].Address} drop"),
        CheckFails,
    ];

    /// <summary>The faults after which processes restart.</summary>
    public static IReadOnlyList<NodeFault> Restarting { get; } =
    [
        Killed("agent-killed", Agent),
        Killed("api-server-killed", ApiServer),
        new("shutdown", (node, _) => node.StopAsync(), (node, _) => node.StartAsync()),
        new("power-cut", (node, _) => node.KillAsync(), (node, _) => node.StartAsync()),
    ];

    /// <summary>Slows all API servers except that of the first other node, by letting them run only 5 % of the time.</summary>
    public static NodeFault AllButOneSlow { get; } =
        new(
            "all-but-one-slow",
            (node, others) =>
                OnEachAsync(
                    [node, .. others.Skip(1)],
                    $"systemd-run --unit slow sh -c 'while :; do pkill -STOP {ApiServer}; sleep 1.9; pkill -CONT {ApiServer}; sleep 0.1; done'"
                ),
            (node, others) => OnEachAsync([node, .. others.Skip(1)], $"systemctl stop slow; pkill -CONT {ApiServer}")
        );

    private static NodeFault Frozen(string name, string process) =>
        new(name, (node, _) => SignalAsync(node, "STOP", process), (node, _) => SignalAsync(node, "CONT", process));

    private static NodeFault Killed(string name, string process) =>
        new(name, (node, _) => SignalAsync(node, "KILL", process), (_, _) => Task.CompletedTask);

    /// <summary>Signals a process. pkill's exit code 1 is accepted, because an earlier fault may have ended the process.</summary>
    private static Task<string> SignalAsync(Node node, string signal, string process) =>
        node.ShellAsync($"pkill -{signal} {process} || [ $? = 1 ]");

    /// <summary>
    /// Creates a packet filter fault. Its chain runs before the API port's redirect, so that rules see the original port.
    /// </summary>
    private static NodeFault Filter(string name, string hook, Func<IReadOnlyList<Node>, string> rule) =>
        new(
            name,
            (node, others) =>
                node.ShellAsync(
                    $"nft 'add table ip fault; add chain ip fault rules {{ type filter hook {hook} priority -300; }}; add rule ip fault rules {rule(others)}'"
                ),
            (node, _) => node.ShellAsync("nft delete table ip fault")
        );

    /// <summary>
    /// Sets the state of the host's end of the veth pair, so that the node's interface loses its carrier but keeps its routes.
    /// </summary>
    private static async Task SetCableAsync(Node node, string state)
    {
        var index = await node.ReadFileAsync("/sys/class/net/eth0/iflink");
        var peer = Directory.EnumerateDirectories("/sys/class/net").First(link => File.ReadAllText(Path.Combine(link, "ifindex")) == index);
        await new Command("ip", "link", "set", Path.GetFileName(peer), state).OutputAsync();
    }

    private static Task<string[]> OnEachAsync(IEnumerable<Node> nodes, string script) =>
        Task.WhenAll(nodes.Select(node => node.ShellAsync(script)));

    private static string Addresses(IEnumerable<Node> nodes) => string.Join(", ", nodes.Select(node => node.Address));
}
