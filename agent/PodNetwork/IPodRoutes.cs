namespace Cpctl.Agent.PodNetwork;

/// <summary>The kernel's routes to the pods of other nodes. The routes remain when the agent exits.</summary>
internal interface IPodRoutes
{
    /// <summary>Makes the routes match the plan. If the kernel refuses one, that is reported and the others are still written.</summary>
    void Apply(PodNetworkPlan plan);

    void Remove();
}
