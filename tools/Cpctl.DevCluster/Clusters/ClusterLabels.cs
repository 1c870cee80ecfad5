namespace Cpctl.DevCluster.Clusters;

/// <summary>The labels by which another process finds a cluster's containers.</summary>
internal static class ClusterLabels
{
    public const string Cluster = "dev.cpctl.cluster";
    public const string Node = "dev.cpctl.node";
    public const string LoadBalancer = "dev.cpctl.load-balancer";
}
