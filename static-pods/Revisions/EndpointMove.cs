using System.Net;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Leaves;
using Cpctl.StaticPods.NodeObjects;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.StaticPods.Revisions;

/// <summary>
/// A change of spec.controlPlaneEndpoint, which takes two revisions. The first adds the new host to the API servers' certificates. The
/// second switches to the new endpoint, and is created only once nodes reach this cluster through it. The progress is not stored, but
/// derived from the newest revision. Pure.
/// </summary>
/// <param name="From">The endpoint (host:port) in the newest revision.</param>
/// <param name="To">The endpoint (host:port) in the spec.</param>
/// <param name="Obstacle">Why the second revision can't be created yet, as a clause; null if it can.</param>
public sealed record EndpointMove(string From, string To, string? Obstacle)
{
    /// <summary>
    /// The ControlPlane annotation that allows the switch to the API endpoint that it names, even if only some nodes can reach that
    /// endpoint.
    /// </summary>
    public const string PartialAnnotation = "cpctl.dev/partial-endpoint";

    /// <summary>Describes the pending change of the API endpoint for the status.</summary>
    public string Text => $"the endpoint is still {From}, not {To}: {Obstacle ?? "the next revision changes it"}";

    /// <param name="latest">The number of the newest revision.</param>
    /// <param name="settings">The settings of the newest revision.</param>
    /// <param name="nodes">All nodes, including workers.</param>
    /// <param name="now">The current time, on the same clock as the nodes' heartbeats.</param>
    /// <returns>Null when the spec requests no other endpoint.</returns>
    public static EndpointMove? Of(
        ControlPlane controlPlane,
        long latest,
        ControlPlaneSpec settings,
        IReadOnlyList<ControlPlaneNode> nodes,
        DateTimeOffset now
    )
    {
        if (settings.ControlPlaneEndpoint is not { } from || controlPlane.Spec.ControlPlaneEndpoint is not { } to || from == to)
            return null;

        var reporting = ApiReachabilityReports.Reporting(nodes, now);
        var isPartial = controlPlane.Metadata.Annotations?.GetValueOrDefault(PartialAnnotation) == to;
        var lostName = LostName(from, controlPlane.Spec, nodes) is { } name
            ? $"kubeconfigs that name {name} would stop working: add it to spec.certSANs, and remove it when none is left"
            : null;
        return new EndpointMove(
            from,
            to,
            Problem(controlPlane.Spec, nodes)
                ?? lostName
                ?? MissingCertificates(EndpointCertificateNames.Host(to), latest, settings, reporting)
                ?? Unreached(to, reporting, isPartial)
                ?? OtherServer(to, reporting, nodes)
        );
    }

    /// <summary>Why the endpoint of <paramref name="spec"/> is unusable even if every node reaches it now; null if it is usable.</summary>
    public static string? Problem(ControlPlaneSpec spec, IReadOnlyList<ControlPlaneNode> nodes)
    {
        if (!Uri.TryCreate($"https://{spec.ControlPlaneEndpoint}", UriKind.Absolute, out var url))
            return "it is not host:port";
        if (
            url.IsLoopback
            || (IPAddress.TryParse(url.IdnHost, out var address) && (address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any)))
        )
        {
            return "only nodes reach the API at a loopback address";
        }

        return
            url.Port is ComponentPorts.ApiServerFirstSlot or ComponentPorts.ApiServerSecondSlot
            && (IsOfNode(url.IdnHost, nodes) || spec.VirtualAddresses.Contains(url.IdnHost, StringComparer.OrdinalIgnoreCase))
            ? $"API servers leave port {url.Port} when they are replaced: use port {ComponentPorts.ApiServer}"
            : null;
    }

    /// <summary>Returns the old endpoint's host if certificates issued for <paramref name="spec"/> would omit it; otherwise null.</summary>
    public static string? LostName(string from, ControlPlaneSpec spec, IReadOnlyList<ControlPlaneNode> nodes)
    {
        var host = EndpointCertificateNames.Host(from);
        string[] kept = [EndpointCertificateNames.Host(spec.ControlPlaneEndpoint ?? from), .. spec.CertSANs, .. spec.VirtualAddresses];

        // A node's IP stays valid on the API server's port, as that node's certificate covers it. Another port is a load balancer.
        var isOwnServer = IsOfNode(host, nodes) && from.EndsWith($":{ComponentPorts.ApiServer}", StringComparison.Ordinal);
        return isOwnServer || kept.Contains(host, StringComparer.OrdinalIgnoreCase) ? null : host;
    }

    /// <summary>
    /// Returns the spec from which the next revision is rendered. While the switch is blocked, that spec keeps the old API endpoint and
    /// only adds the new host to certSANs.
    /// </summary>
    public ControlPlaneSpec Apply(ControlPlaneSpec spec) =>
        Obstacle is null
            ? spec
            : spec with
            {
                ControlPlaneEndpoint = From,
                CertSANs = [.. spec.CertSANs.Union([EndpointCertificateNames.Host(To)], StringComparer.OrdinalIgnoreCase)],
            };

    private static bool IsOfNode(string host, IReadOnlyList<ControlPlaneNode> nodes) =>
        nodes.Any(node => node.Spec.Role == NodeRoles.ControlPlane && node.Spec.Ip == host);

    /// <summary>
    /// Checks that every API server has a certificate for the host. A probe through a load balancer reaches only one server, but clients
    /// will reach all of them.
    /// </summary>
    private static string? MissingCertificates(
        string host,
        long latest,
        ControlPlaneSpec settings,
        IReadOnlyList<ControlPlaneNode> reporting
    )
    {
        var isNamed = settings.CertSANs.Contains(host, StringComparer.OrdinalIgnoreCase);
        var servers = reporting.Where(node => node.Spec.Role == NodeRoles.ControlPlane).ToList();
        var behind = servers.FindAll(node =>
            !isNamed || node.Status!.LastGoodRevision != latest || ServingCertificate(node)?.Served == false
        );
        return servers.Count == 0 ? "no control-plane node reports"
            : behind.Count > 0 ? $"waiting for a certificate with {host} on {ApiReachabilityReports.Names(behind)}"
            : null;
    }

    private static string? Unreached(string to, IReadOnlyList<ControlPlaneNode> reporting, bool isPartial)
    {
        var missing = reporting.Where(node => ApiReachabilityReports.Of(node, to) is not { Problem: null }).ToList();

        // A switch while some nodes can't reach the endpoint is allowed only if all kubelets and kube-proxies use the loopback API proxy.
        if (missing.Count == 0 || (isPartial && missing.Count < reporting.Count && !reporting.Any(AgentCapabilities.LacksLocalEndpoint)))
            return null;
        return ApiReachabilityReports.Failures(missing, to) ?? $"waiting for {ApiReachabilityReports.Names(missing)} to try it";
    }

    /// <summary>
    /// Names the nodes that reach another cluster when they connect to the new API endpoint; null if there are none. Clusters are told
    /// apart by their serving certificates, because a cluster restored from this cluster's backup has the same CA.
    /// </summary>
    private static string? OtherServer(string to, IReadOnlyList<ControlPlaneNode> reporting, IReadOnlyList<ControlPlaneNode> nodes)
    {
        var own = nodes
            .Where(node => node.Spec.Role == NodeRoles.ControlPlane)
            .Select(node => ServingCertificate(node)?.Fingerprint)
            .OfType<string>()
            .ToHashSet(StringComparer.Ordinal);
        var misled = reporting
            .Where(node => ApiReachabilityReports.Of(node, to) is { Problem: null } report && !own.Contains(report.Fingerprint ?? ""))
            .ToList();
        return misled.Count == 0
            ? null
            : $"from {ApiReachabilityReports.Names(misled)}, it leads to a server whose certificate no API server of this cluster has";
    }

    private static CertificateStatus? ServingCertificate(ControlPlaneNode node) =>
        node.Status?.Certificates.FirstOrDefault(certificate => certificate.Name == "apiserver");
}
