namespace Cpctl.StaticPods.Rendering;

/// <summary>Labels of Nodes.</summary>
public static class NodeLabels
{
    /// <summary>
    /// The role label, and the taint key, of control-plane nodes. The operator sets the label, because a kubelet may not.
    /// </summary>
    public const string ControlPlane = "node-role.kubernetes.io/control-plane";
}
