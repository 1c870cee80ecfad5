using System.Text.Json.Nodes;
using Cpctl.Bootstrap.Kubeadm;

namespace Cpctl.Adoption.Nodes;

/// <summary>
/// Removes harmless differences between the specs derived from two nodes. They arise without a load balancer: installers then make each
/// control-plane node its own API endpoint, and list the other nodes in its certificate. Pure.
/// </summary>
internal static class PerNodeAddressNormalizer
{
    private const string Endpoint = "controlPlaneEndpoint";
    private const string Names = "certSANs";

    /// <summary>Returns a node's spec with the first node's endpoint and certSANs, if those also work for this node.</summary>
    /// <param name="endpoint">The endpoint that the cluster will have.</param>
    public static JsonObject Aligned(JsonObject own, JsonObject first, KubeadmNode node, string endpoint)
    {
        var aligned = own.DeepClone().AsObject();
        if ((string?)own[Endpoint] is not { } used || used == endpoint || used == node.ApiUrl?.Authority)
            Take(Endpoint);
        string?[] certified = [.. NamesOf(first), node.Name, node.ApiUrl?.IdnHost, new Uri($"https://{endpoint}").IdnHost];
        if (!NamesOf(own).Except(certified, StringComparer.Ordinal).Any())
            Take(Names);
        return aligned;

        void Take(string field)
        {
            aligned.Remove(field);
            if (first[field] is { } value)
                aligned[field] = value.DeepClone();
        }
    }

    private static IEnumerable<string?> NamesOf(JsonObject spec) => (spec[Names]?.AsArray() ?? []).Select(name => (string?)name);
}
