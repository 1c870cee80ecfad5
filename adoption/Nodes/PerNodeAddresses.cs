using System.Text.Json.Nodes;
using Cpctl.Bootstrap.Kubeadm;

namespace Cpctl.Adoption.Nodes;

/// <summary>
/// Without a load balancer, installers point each control-plane node at itself, and list the other nodes in its certificate. The specs
/// derived from two such nodes differ, although neither node loses anything. Pure.
/// </summary>
internal static class PerNodeAddresses
{
    private const string Endpoint = "controlPlaneEndpoint";
    private const string Names = "certSANs";

    /// <summary>Returns a node's spec with the first node's endpoint and certificate names, where those serve this node as well.</summary>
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
