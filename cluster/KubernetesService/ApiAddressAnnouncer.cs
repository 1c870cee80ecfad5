using System.Net;
using System.Net.Sockets;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Cpctl.StaticPods.NodeObjects;

namespace Cpctl.Cluster.KubernetesService;

/// <summary>
/// Sends an API server's address to workers that have stopped reporting: they may have been off while all control-plane nodes were
/// replaced. The leading operator sends each an empty UDP datagram, whose source address the worker uses as an API server's.
/// </summary>
/// <param name="nodes">Lists all ControlPlaneNodes of the cluster.</param>
/// <param name="port">The port on which <c>ApiServerDiscovery</c> listens.</param>
public sealed class ApiAddressAnnouncer(Func<IEnumerable<ControlPlaneNode>> nodes, int port, TimeProvider time) : IController
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    public static ControllerAccessDeclaration Declaration { get; } = new("server-announcements", Reads: ["ControlPlaneNode"], Writes: []);

    public string Name => Declaration.Name;

    public Task RunAsync(CancellationToken cancellationToken) =>
        new PeriodicLoop(Name, time) { FirstPause = Interval }.RunAsync(AnnounceAsync, Interval, cancellationToken);

    /// <summary>
    /// Whether a worker's agent is silent and should be sent an API server's address. Only workers that have reported probing this
    /// cluster's endpoint qualify: a worker whose object was restored from a backup may still belong to the cluster that was backed up.
    /// </summary>
    internal static bool IsLost(ControlPlaneNode node, DateTimeOffset now) =>
        node is { Spec.Role: NodeRoles.Worker, Status.Endpoints.Count: > 0 } && AgentLiveness.IsSilent(node, now);

    internal async Task AnnounceAsync(CancellationToken cancellationToken)
    {
        foreach (var worker in nodes().Where(node => IsLost(node, time.GetUtcNow())))
        {
            try
            {
                await Network.Current.AnnounceAsync(new IPEndPoint(IPAddress.Parse(worker.Spec.Ip), port), cancellationToken);
            }
            catch (Exception e) when (e is SocketException or FormatException)
            {
                // Ignore a missing route or an invalid address. The status already reports the worker as silent.
            }
        }
    }
}
