using Cpctl.DevCluster.Nodes;

namespace Cpctl.EndToEnd.Tests.Faults;

/// <summary>The cluster and the node to which the soak test applies a fault.</summary>
/// <param name="Node">The node that was drawn.</param>
/// <param name="Number">Counts the run's interventions from 1: for values that none before it used.</param>
internal sealed record InterventionTarget(SharedCluster Cluster, Node Node, int Number)
{
    public IReadOnlyList<Node> Nodes => Cluster.Nodes;

    /// <summary>A node that the fault does not touch, on which administrators' commands run.</summary>
    public Node Other => Nodes.First(node => node != Node);

    /// <summary>Machines that the intervention has added, and that its undo removes.</summary>
    public Stack<Node> Added { get; } = [];
}
