using Cpctl.Agent.Repair;
using Cpctl.Api.Contract;
using Cpctl.Bootstrap.Members;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Kubelets;

namespace Cpctl.Bootstrap.Repair;

/// <summary>
/// <c>cpctl machine repair</c>: repairs the parts of a node that are outside the agent's container, and restores a lost agent. It does not
/// interfere with a running agent, or with a command that stops the agent on purpose.
/// </summary>
public sealed class HostRepair
{
    /// <summary>How long a recovery can be continued after the cluster has started on its new data.</summary>
    private static readonly TimeSpan Resumable = TimeSpan.FromDays(1);

    private readonly NodeServices _services;
    private readonly NodePaths _paths;
    private readonly Action<string> _log;
    private readonly KubeletServiceControl _kubelet;

    /// <param name="log">Receives one sentence for each repair.</param>
    public HostRepair(NodeServices services, Action<string> log)
        : this(services, new KubeletServiceControl(services.Host, services.Paths), log) { }

    internal HostRepair(NodeServices services, KubeletServiceControl kubelet, Action<string> log) =>
        (_services, _paths, _kubelet, _log) = (services, services.Paths, kubelet, log);

    /// <returns>What could not be repaired, one sentence each.</returns>
    public async Task<IReadOnlyList<string>> RunAsync(CancellationToken cancellationToken)
    {
        var problems = IsCommandRunning() || File.Exists(_paths.LeftMarker) ? [] : await RepairAsync(cancellationToken);

        // With systemd, write the report file. The agent uses its modification time to tell that the repair unit still runs.
        if (_services.Host.HasSystemd && File.Exists(_paths.NodeIdentityFile))
        {
            AtomicFile.Write(_paths.RepairReportFile, string.Join('\n', problems), FileModes.Secret);
            File.SetLastWriteTimeUtc(_paths.RepairReportFile, _services.Time.GetUtcNow().UtcDateTime);
        }

        return problems;
    }

    private async Task<List<string>> RepairAsync(CancellationToken cancellationToken)
    {
        var repair = new NodeFileRepair(_paths, _services.Time, _log);
        if (repair.Identity() is not { } node)
            return repair.HadIdentity ? [NodeFileRepair.LostIdentity] : [];

        var problems = new List<string>();
        try
        {
            await _kubelet.RepairAsync(new FileRepair(_paths, _services.Time, _log), cancellationToken);
            DeleteAbandonedRecovery(() => node.Role == NodeRole.Worker || repair.IsLeaving);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or CpctlException)
        {
            problems.Add(e is CpctlException refusal ? $"{refusal.What}: {refusal.Why}" : e.Message);
        }

        if (IsRecovering())
            return problems;

        using var withoutAgent = FileLock.TryAcquire(_paths.AgentLock);
        return withoutAgent is null ? problems : [.. problems, .. repair.RestoreLostAgent(node)];
    }

    /// <summary>
    /// Whether a cpctl command, such as join or reset, holds the node's lock. Finding out takes the lock for a moment, which could make a
    /// command that is just starting fail, so the lock is not tried when its file does not exist.
    /// </summary>
    private bool IsCommandRunning()
    {
        if (!File.Exists(_paths.BootstrapLock))
            return false;

        using var free = NodeOperationLock.TryTake(_paths);
        return free is null;
    }

    /// <summary>
    /// Deletes the files of a recovery or in-place restore that was cut off after it had started the agent again. They would block other
    /// restores, the repair of the agent and the pruning of archives.
    /// </summary>
    private void DeleteAbandonedRecovery(Func<bool> hasLeft)
    {
        var files = new RecoveryFiles(_paths);
        if (!files.IsRebuilt)
            return;

        // A node that has been demoted or removed can't resume the command.
        var isRecent = _services.Time.GetUtcNow().UtcDateTime - File.GetLastWriteTimeUtc(files.Rebuilt) < Resumable;
        if (isRecent && !hasLeft())
            return;

        using var withoutCommand = NodeOperationLock.TryTake(_paths);
        using var withoutAgent = FileLock.TryAcquire(_paths.AgentLock);
        if (withoutCommand is null || withoutAgent is not null)
            return;

        files.Delete();
        _log("deleted the working files of a recovery that the agent has finished");
    }

    /// <summary>
    /// Whether a quorum recovery or in-place restore is unfinished. The agent must stay stopped until that is resumed or aborted.
    /// </summary>
    private bool IsRecovering()
    {
        var files = new RecoveryFiles(_paths);
        return File.Exists(files.Record) || File.Exists(files.InPlaceRecord) || Directory.Exists(files.Manifests);
    }
}
