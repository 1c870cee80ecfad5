using Cpctl.Api.Contract.Checks;

namespace Cpctl.Updates.Verification;

/// <summary>Turns failed network probes into problems with remedies.</summary>
internal static class NetworkProbeFindings
{
    /// <param name="from">The node of the probing pod.</param>
    /// <param name="peer">The pod that was probed.</param>
    public static Finding? OfPeer(string from, NodeTestPod peer, ProbeResult result) =>
        result.Problem is null
            ? null
            : new(
                Severity.Error,
                from,
                $"its pod does not reach the pod on {peer.Node} ({peer.Ip}): {result.Problem}",
                $"Check the network plugin on {from} and {peer.Node}, and the firewall and the MTU between them. "
                    + "With spec.podNetwork, VXLAN needs UDP port 4789, and networks that drop pod addresses (clouds) need `vxlan: Always`."
            );

    /// <param name="node">The node of the probing pod.</param>
    public static Finding? OfService(string node, ProbeResult result) =>
        result.Problem is null
            ? null
            : new(
                Severity.Error,
                node,
                $"a new Service ({result.Target}) does not answer: {result.Problem}",
                $"Check kube-proxy, or what replaces it, on {node}, and kube-controller-manager, which maintains the endpoints."
            );

    /// <param name="node">The node whose pod resolved the name of the API's Service.</param>
    /// <param name="expected">The Service's address.</param>
    public static Finding? OfName(string node, string expected, ProbeResult result) =>
        result.Problem is not null
            ? new(
                Severity.Error,
                node,
                $"{result.Target} does not resolve: {result.Problem}",
                "Check the DNS pods (`kubectl -n kube-system get pods -l k8s-app=kube-dns`), "
                    + $"and clusterDNS and clusterDomain of the kubelet on {node}."
            )
        : result.Addresses?.Contains(expected) == true ? null
        : new(
            Severity.Error,
            node,
            $"{result.Target} resolves to {string.Join(", ", result.Addresses ?? [])} instead of {expected}",
            $"Check clusterDNS and clusterDomain of the kubelet on {node}."
        );
}
