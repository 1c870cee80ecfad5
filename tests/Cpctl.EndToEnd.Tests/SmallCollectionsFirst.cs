using Cpctl.EndToEnd.Tests;
using Xunit.Sdk;
using Xunit.v3;

[assembly: TestCollectionOrderer<SmallCollectionsFirst>]

namespace Cpctl.EndToEnd.Tests;

/// <summary>Starts the collections with one node first, which run beside each other. See <see cref="RunningCollections"/>.</summary>
public sealed class SmallCollectionsFirst : ITestCollectionOrderer
{
    private static readonly string[] Order =
    [
        LifecycleNodes.Collection,
        FreshNodes.Collection,
        SingleNodeCluster.Collection,
        HostNetworkingNodes.Collection,
        SharedCluster.Collection,
    ];

    /// <inheritdoc/>
    public IReadOnlyCollection<TTestCollection> OrderTestCollections<TTestCollection>(IReadOnlyCollection<TTestCollection> testCollections)
        where TTestCollection : ITestCollection =>
        [.. testCollections.OrderBy(collection => Array.IndexOf(Order, collection.TestCollectionDisplayName))];
}
