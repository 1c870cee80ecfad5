using Cpctl.KubeClient.Runtime;
using Cpctl.StaticPods.Caches;

namespace Cpctl.Cli.Operator;

/// <param name="Caches">The informer caches, which every operator instance runs.</param>
/// <param name="Always">The controllers that every operator instance runs, whether or not it holds the leader Lease.</param>
/// <param name="WhileLeading">The controllers that only the holder of the Lease runs.</param>
internal sealed record OperatorComponents(ClusterCaches Caches, IReadOnlyList<IController> Always, IReadOnlyList<IController> WhileLeading);
