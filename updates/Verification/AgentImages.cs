using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Updates.Verification;

/// <summary>Finds, for each node, a cpctl image that needs no pull: its agent's image. Nodes differ during a rollout.</summary>
internal sealed class AgentImages
{
    private readonly Dictionary<string, string> _byNode;

    /// <param name="agents">The mirror pods of all agents.</param>
    /// <exception cref="CpctlException">No agent runs (exit code 1).</exception>
    public AgentImages(IEnumerable<Pod> agents)
    {
        // Use the oldest agent pod of each node. A node has two during a replacement, and only the older image is surely present.
        _byNode = agents
            .Where(pod => pod is { Spec.NodeName: not null, Spec.Containers: [{ Image: not null }, ..] })
            .GroupBy(pod => pod.Spec!.NodeName!, StringComparer.Ordinal)
            .Select(pods => pods.MinBy(pod => pod.Metadata.CreationTimestamp)!.Spec!)
            .ToDictionary(pod => pod.NodeName!, pod => pod.Containers[0].Image!, StringComparer.Ordinal);
        Any = _byNode.Values.FirstOrDefault()
            ?? throw new CpctlException(
                ExitCode.Failed,
                "there is no image for test pods",
                "they use the image of cpctl's agent, and no agent runs in this cluster",
                "Check the nodes with `cpctl status`."
            );
    }

    public string Any { get; }

    public string On(string node) => _byNode.GetValueOrDefault(node, Any);
}
