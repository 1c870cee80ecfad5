using Cpctl.Agent.Logging;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Registries;
using Cpctl.StaticPods.NodeObjects;
using Microsoft.Extensions.Logging;

namespace Cpctl.Agent.Registries;

/// <summary>Keeps containerd's registry settings in line with the cluster's. Problems are reported and do not block other work.</summary>
internal sealed class RegistryHostsWriter(ContainerdRegistryConfig hosts, ICri cri, TimeProvider time, ILogger logger)
{
    private const string Activity = "writing the registry settings";

    /// <summary>The resync interval for an unchanged spec, which catches edits to the files or to containerd's configuration.</summary>
    private static readonly TimeSpan ResyncInterval = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(10);

    private NodeImageRegistries? _kept;
    private long _lookedAt;

    /// <summary>Why containerd does not use all registry settings; null when it does.</summary>
    public string? Problem { get; private set; }

    /// <summary>Whether the last attempt to write containerd's registry configuration files failed.</summary>
    public bool HasFailed { get; private set; }

    /// <summary>Updates containerd's registry files. Returns whether they changed, so that failed pulls are worth a retry.</summary>
    public async Task<bool> KeepAsync(NodeImageRegistries wanted, CancellationToken cancellationToken)
    {
        if (wanted == _kept && time.GetElapsedTime(_lookedAt) < (HasFailed ? RetryInterval : ResyncInterval))
            return false;
        (_kept, _lookedAt) = (wanted, time.GetTimestamp());
        var registries = wanted.Merge();
        var (isChanged, problem) = Apply(registries);
        if (problem is null && registries.Count > 0 && !await IsReadAsync(cancellationToken))
            problem = $"{ContainerdRegistryConfig.NotRead}. {ContainerdRegistryConfig.HowToRead}";
        if (isChanged)
            AgentLog.RegistriesTakenUp(logger);
        if (problem is not null && problem != Problem)
            AgentLog.RegistriesNotUsed(logger, problem);
        Problem = problem;
        return isChanged;
    }

    private RegistryHostsResult Apply(IReadOnlyList<RegistrySpec> registries)
    {
        try
        {
            var result = hosts.Apply(registries);
            HasFailed = false;
            FailureTracker.Current?.Succeeded(Activity);
            return result;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            HasFailed = true;
            FailureTracker.Current?.Failed(Activity, e);
            return new(false, e.Message);
        }
    }

    private async Task<bool> IsReadAsync(CancellationToken cancellationToken)
    {
        try
        {
            return (await cri.SettingsAsync(cancellationToken)).ReadsRegistryHosts ?? true;
        }
        catch (CriException)
        {
            // Ignore a container runtime that does not answer: the observation of pods reports that.
            return true;
        }
    }
}
