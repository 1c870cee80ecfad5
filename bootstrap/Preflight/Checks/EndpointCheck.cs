using System.Net;
using Cpctl.Api.Contract.Checks;
using Cpctl.Bootstrap.Nodes;
using Cpctl.NodeLocal.Host;

namespace Cpctl.Bootstrap.Preflight.Checks;

/// <summary>
/// Checks the cluster's endpoint. For a join it must answer. For a bootstrap nothing need listen yet, but its name must resolve.
/// </summary>
internal static class EndpointCheck
{
    public static PreflightCheck Definition { get; } =
        new(
            "endpoint",
            Severity.Error,
            "the host name in `spec.controlPlaneEndpoint` resolves; with `cpctl preflight --join`, the endpoint answers",
            RunAsync
        );

    private static async Task<IReadOnlyList<Finding>> RunAsync(PreflightInput subject, PreflightMachine machine, CancellationToken token)
    {
        var endpoint = subject.Endpoint ?? subject.Spec?.ControlPlaneEndpoint ?? "";
        if (!EndpointParser.TryParse(endpoint, out var name, out var port))
            return [];
        var isJoin = subject.Endpoint is not null;
        if (!isJoin && IPAddress.TryParse(name, out _))
            return [];
        return (await machine.Host.ReachAsync(name, port, token)) switch
        {
            TcpConnectResult.UnknownName =>
            [
                Finding.Error(
                    $"{name}, the host name of the control plane's endpoint, does not resolve on this machine",
                    "Create a DNS record, or write a line with its address into /etc/hosts on every node."
                ),
            ],
            TcpConnectResult.Refuses when isJoin =>
            [
                Finding.Error($"nothing listens at {endpoint}", "Check the address, and on a control-plane node `cpctl status`."),
            ],
            TcpConnectResult.Silent when isJoin =>
            [
                Finding.Error($"{endpoint} does not answer", $"Check the address, the network, and whether a firewall allows port {port}."),
            ],
            _ => [],
        };
    }
}
