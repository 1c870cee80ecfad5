using Cpctl.Api.Contract.Resources;

namespace Cpctl.TestSupport;

/// <summary>Changes to the objects of a <see cref="FakeCluster"/>, made as another client would make them.</summary>
internal static class FakeClusterSteps
{
    /// <summary>Unlike <see cref="FakeCluster.SetSpec"/>, this keeps the generation.</summary>
    public static void EditControlPlane(this FakeCluster cluster, Action<ControlPlane> change)
    {
        var controlPlane = cluster.ControlPlane;
        change(controlPlane);
        cluster.Kubernetes.Put(ResourceTypes.ControlPlanes, controlPlane);
    }

    public static void EditNode(this FakeCluster cluster, string name, Action<ControlPlaneNode> change)
    {
        var node = cluster.Node(name);
        change(node);
        cluster.Kubernetes.Put(ResourceTypes.ControlPlaneNodes, node);
    }

    /// <summary>Replaces the spec and runs the revision controller once.</summary>
    public static Task ReviseAsync(this FakeCluster cluster, ControlPlaneSpec spec)
    {
        cluster.SetSpec(spec);
        return cluster.ReconcileRevisionsAsync();
    }
}
