using System.Net;
using System.Net.Sockets;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Kubernetes.Runtime;
using Cpctl.StaticPods.Nodes;

namespace Cpctl.StaticPods.ClusterService;

/// <summary>
/// Tells silent workers where an API server is: they may have been off while every control-plane node was replaced. The announcement is an
/// empty datagram, and its sender's address is the message. Runs in the operator that leads.
/// </summary>
/// <param name="nodes">All of the cluster.</param>
/// <param name="port">Where <see cref="Agent.Endpoint.ServerDiscovery"/> listens.</param>
/// <param name="time">Clock.</param>
internal sealed class ServerAnnouncer(Func<IEnumerable<ControlPlaneNode>> nodes, int port, TimeProvider time) : IController
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    public string Name => "server-announcements";

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(Interval, time);
        while (await timer.WaitForNextTickAsync(cancellationToken))
            await AnnounceAsync(cancellationToken);
    }

    /// <summary>Only a worker that has tried this cluster's endpoint: one from a backup may belong to the original.</summary>
    internal static bool IsLost(ControlPlaneNode node, DateTimeOffset now) =>
        node is { Spec.Role: NodeRoles.Worker, Status.Endpoints.Count: > 0 } && AgentLiveness.IsSilent(node, now);

    internal async Task AnnounceAsync(CancellationToken cancellationToken)
    {
        foreach (var worker in nodes().Where(node => IsLost(node, time.GetUtcNow())))
        {
            try
            {
                var target = new IPEndPoint(IPAddress.Parse(worker.Spec.Ip), port);
                using var socket = new Socket(target.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
                await socket.SendToAsync(ReadOnlyMemory<byte>.Empty, target, cancellationToken);
            }
            catch (Exception e) when (e is SocketException or FormatException)
            {
                // No route, or no address: the worker is reported as silent already.
            }
        }
    }
}
