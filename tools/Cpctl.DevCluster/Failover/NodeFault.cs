using Cpctl.Api.Contract.Configuration;
using Cpctl.DevCluster.Nodes;
using Cpctl.DevCluster.Processes;

namespace Cpctl.DevCluster.Failover;

/// <summary>
/// Something that happens to a control-plane node and makes its clients fail over. What happens to the agent also happens to keepalived,
/// where that runs.
/// </summary>
/// <param name="Name">As it is asked for, and as reports call it.</param>
/// <param name="BeginAsync">Takes the node and the other control-plane nodes.</param>
/// <param name="EndAsync">Takes the same.</param>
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

    /// <summary>The node's own health checks fail; everybody else reaches its API server.</summary>
    public static NodeFault CheckFails { get; } =
        Filter("check-fails", "output", _ => $"ip daddr 127.0.0.1 tcp dport {ComponentPorts.ApiServer} reject with tcp reset");

    /// <summary>Those after which every process is still there.</summary>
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

    /// <summary>Those after which processes start anew.</summary>
    public static IReadOnlyList<NodeFault> Restarting { get; } =
    [
        Killed("agent-killed", Agent),
        Killed("api-server-killed", ApiServer),
        new("shutdown", (node, _) => node.StopAsync(), (node, _) => node.StartAsync()),
        new("power-cut", (node, _) => node.KillAsync(), (node, _) => node.StartAsync()),
    ];

    /// <summary>The API servers of the node and of all others but the first run for a twentieth of the time.</summary>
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

    /// <summary>Exit code 1: an earlier fault has ended the process.</summary>
    private static Task<string> SignalAsync(Node node, string signal, string process) =>
        node.ShellAsync($"pkill -{signal} {process} || [ $? = 1 ]");

    /// <summary>Before the redirect of the API's port, so that rules see the port that was asked for.</summary>
    private static NodeFault Filter(string name, string hook, Func<IReadOnlyList<Node>, string> rule) =>
        new(
            name,
            (node, others) =>
                node.ShellAsync(
                    $"nft 'add table ip fault; add chain ip fault rules {{ type filter hook {hook} priority -300; }}; add rule ip fault rules {rule(others)}'"
                ),
            (node, _) => node.ShellAsync("nft delete table ip fault")
        );

    /// <summary>At this machine's end: the node's interface loses its carrier, and keeps its routes.</summary>
    private static async Task SetCableAsync(Node node, string state)
    {
        var index = await node.ReadFileAsync("/sys/class/net/eth0/iflink");
        var peer = Directory.EnumerateDirectories("/sys/class/net").First(link => File.ReadAllText(Path.Combine(link, "ifindex")) == index);
        (await new Command("ip", "link", "set", Path.GetFileName(peer), state).RunAsync()).EnsureSuccess();
    }

    private static Task<string[]> OnEachAsync(IEnumerable<Node> nodes, string script) =>
        Task.WhenAll(nodes.Select(node => node.ShellAsync(script)));

    private static string Addresses(IEnumerable<Node> nodes) => string.Join(", ", nodes.Select(node => node.Address));
}
