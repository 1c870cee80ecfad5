using Cpctl.Dev.Benchmarks.Backups;
using Cpctl.Dev.Benchmarks.Installs;
using Cpctl.DevCluster;
using Cpctl.DevCluster.Clusters;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.Dev.Benchmarks.Suite;

/// <summary>The cluster of a benchmark run. A group reuses the previous group's installation if that matches what it needs.</summary>
internal sealed class SharedCluster(Toolchain toolchain, Progress progress) : IAsyncDisposable
{
    /// <summary>How long components stay busy after an install or many new objects.</summary>
    public static readonly TimeSpan Settling = TimeSpan.FromSeconds(15);

    private IReadOnlyList<Node>? _installed;
    private long _installedAt;
    private (FilledCluster Cluster, int Megabytes)? _filled;

    public Cluster Cluster { get; } = new(ClusterSettings.Benchmark, progress);

    public Toolchain Toolchain { get; } = toolchain;

    public Progress Progress { get; } = progress;

    /// <summary>Replaces all nodes with new ones that have no installation.</summary>
    public Task<IReadOnlyList<Node>> BareAsync(int size, CancellationToken cancellationToken)
    {
        Forget();
        return FreshNodes.AddAsync(Cluster, Toolchain, size, Progress, cancellationToken);
    }

    /// <summary>Installs cpctl on the nodes of <see cref="BareAsync"/>, and returns how long that took.</summary>
    public async Task<TimeSpan> InstallAsync(IReadOnlyList<Node> nodes, CancellationToken cancellationToken)
    {
        var took = await new CpctlInstallation(Cluster, Toolchain, Progress).InstallAsync(nodes, cancellationToken);
        (_installed, _installedAt) = (nodes, TimeProvider.System.GetTimestamp());
        return took;
    }

    public async Task<IReadOnlyList<Node>> InstalledAsync(int size, CancellationToken cancellationToken)
    {
        if (_installed?.Count != size)
            await InstallAsync(await BareAsync(size, cancellationToken), cancellationToken);
        return _installed!;
    }

    /// <summary>Returns an installation after waiting for its components to become idle.</summary>
    public async Task<IReadOnlyList<Node>> SettledAsync(int size, CancellationToken cancellationToken)
    {
        var nodes = await InstalledAsync(size, cancellationToken);
        if (Settling - TimeProvider.System.GetElapsedTime(_installedAt) is { Ticks: > 0 } rest)
            await Task.Delay(rest, TimeProvider.System, cancellationToken);
        return nodes;
    }

    public async Task<FilledCluster> FilledAsync(int megabytes, CancellationToken cancellationToken)
    {
        var filled = _filled?.Megabytes <= megabytes ? _filled.Value.Cluster : null;
        if (filled is null)
        {
            Forget();
            filled = await FilledCluster.InstallAsync(Cluster, Toolchain, Progress, cancellationToken);
        }
        _filled = (filled, megabytes);
        await filled.GrowToAsync(megabytes, cancellationToken);
        return filled;
    }

    /// <summary>Marks the installation as not reusable, so that the next group gets a new one.</summary>
    public void Forget()
    {
        _filled?.Cluster.Dispose();
        (_installed, _filled) = (null, null);
    }

    public async ValueTask DisposeAsync()
    {
        Forget();
        await Cluster.RemoveAsync(CancellationToken.None);
        Cluster.Dispose();
    }
}
