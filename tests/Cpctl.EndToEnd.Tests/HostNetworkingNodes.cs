namespace Cpctl.EndToEnd.Tests;

/// <summary>
/// The <see cref="FreshNodes"/> of the tests of firewalls and the pod network. As a collection of their own, they use the CPU that
/// <see cref="SingleNodeCluster"/> leaves when it ends.
/// </summary>
[CollectionDefinition(Collection)]
public sealed class HostNetworkingNodes : ICollectionFixture<FreshNodes>
{
    public const string Collection = "host networking";
}
