namespace Cpctl.Cluster.Manifests;

/// <summary>
/// Reports workloads that have no available pod after a start-up period. A pod missing on one node is that node's problem; no pods at all
/// point to a wrong manifest or image.
/// </summary>
/// <param name="hasNoNetworkPlugin">Whether the cluster has no network plugin. Pods that need one are not expected meanwhile.</param>
internal sealed class UnavailableWorkloadDetector(Func<bool> hasNoNetworkPlugin, TimeProvider time)
{
    private static readonly TimeSpan Start = TimeSpan.FromMinutes(2);

    private Dictionary<ManifestObjectReference, long> _since = [];

    /// <param name="workloads">The current pod counts.</param>
    /// <returns>A message for each workload that has had no available pod for the whole start-up period.</returns>
    public IReadOnlyList<string> Observe(IReadOnlyDictionary<ManifestObjectReference, WorkloadPodCounts> workloads)
    {
        var now = time.GetTimestamp();
        _since = workloads
            .Where(pair => pair.Value.AreMissing && (pair.Value.UseHostNetwork || !hasNoNetworkPlugin()))
            .ToDictionary(pair => pair.Key, pair => _since.GetValueOrDefault(pair.Key, now));
        return
        [
            .. _since
                .Where(pair => time.GetElapsedTime(pair.Value, now) >= Start)
                .Select(pair => $"{pair.Key} has 0 of {workloads[pair.Key].Desired} pods available"),
        ];
    }
}
