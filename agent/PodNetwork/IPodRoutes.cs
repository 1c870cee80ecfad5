namespace Cpctl.Agent.PodNetwork;

/// <summary>The kernel's routes to the pods of other nodes. They stay when the agent ends.</summary>
internal interface IPodRoutes
{
    /// <summary>Corrects what differs from the plan. A route that the kernel refuses fails the attempt, but not the other routes.</summary>
    void Apply(PodNetworkPlan plan);

    void Remove();
}
