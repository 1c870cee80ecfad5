using System.Text.Json;
using Cpctl.KubeClient.Resilience;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Kubelets;

namespace Cpctl.Adoption.Nodes;

/// <summary>
/// The systemd unit that adopts a node or returns it to kubeadm. It needs no API, kubelet or terminal, and resumes after a reboot.
/// </summary>
public sealed class NodeTaskSystemdUnit(NodeServices services)
{
    private const string Name = "cpctl-task.service";

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <summary>How long a task may keep failing before the waiting cpctl command exits with the error. The unit keeps retrying.</summary>
    private static readonly TimeSpan FailureTimeout = TimeSpan.FromSeconds(30);

    private readonly NodePaths _paths = services.Paths;
    private readonly KubeletServiceControl _systemd = new(services.Host, services.Paths);

    private string UnitFile => _paths.At($"etc/systemd/system/{Name}");

    /// <summary>The unit's entry point: executes the stored task, stores its result, and removes the unit.</summary>
    /// <param name="log">The unit's journal.</param>
    public async Task ServeAsync(TextWriter log, CancellationToken cancellationToken)
    {
        if (NodeTask.TryRead(NodeTaskFiles.Task(_paths)) is { } task && NodeTaskFiles.TryReadResult(_paths)?.Id != task.Id)
        {
            // Lock out other operations on this node, including `cpctl machine repair`, which would restore the agent.
            using var only = NodeOperationLock.Take(_paths);
            var result = await CarryOutAsync(task, Say, cancellationToken);
            await log.WriteLineAsync(result.Problem ?? "done", CancellationToken.None);
            var text = JsonSerializer.SerializeToUtf8Bytes(result, NodeTaskJson.Default.NodeTaskResult);
            AtomicFile.Write(NodeTaskFiles.Result(_paths), text, FileModes.Secret);
        }

        File.Delete(_paths.At($"etc/systemd/system/multi-user.target.wants/{Name}"));
        File.Delete(UnitFile);
        File.Delete(NodeTaskFiles.Task(_paths));

        void Say(string line)
        {
            log.WriteLine(line);
            AtomicFile.Write(NodeTaskFiles.Progress(_paths), line, FileModes.Secret);
        }
    }

    /// <summary>Runs a task on this node and waits for its result. A task of the same kind that is under way is awaited instead.</summary>
    /// <param name="program">This program's files by name, as <see cref="CpctlHostInstaller.OfThisProcess"/> lists them.</param>
    internal async Task<NodeTaskResult> RunAsync(
        NodeTask task,
        IReadOnlyDictionary<string, string> program,
        Action<string> report,
        CancellationToken cancellationToken
    )
    {
        if (task.IsCheck)
            return await CarryOutAsync(task, report, cancellationToken);

        var running = NodeTask.TryRead(NodeTaskFiles.Task(_paths));
        if (running?.Action != task.Action && NodeTaskFiles.TryReadResult(_paths)?.Id != task.Id)
        {
            if (running is not null)
                await _systemd.SystemctlAsync(["stop", Name], cancellationToken);
            Install(task with { IsBegun = running?.IsBegun == true }, program);
        }

        if (File.Exists(NodeTaskFiles.Task(_paths)))
        {
            if (File.Exists(NodeTaskFiles.LastFailure(_paths)))
                File.Delete(NodeTaskFiles.LastFailure(_paths));
            await _systemd.SystemctlAsync(["daemon-reload"], cancellationToken);
            await _systemd.SystemctlAsync(["enable", "--now", Name], cancellationToken);
        }

        for (
            string? said = null;
            File.Exists(NodeTaskFiles.Task(_paths));
            await Task.Delay(Polling.Interval, services.Time, cancellationToken)
        )
        {
            if (File.Exists(NodeTaskFiles.LastFailure(_paths)))
                return new(task.Id, await File.ReadAllTextAsync(NodeTaskFiles.LastFailure(_paths), cancellationToken));
            if (
                File.Exists(NodeTaskFiles.Progress(_paths))
                && await File.ReadAllTextAsync(NodeTaskFiles.Progress(_paths), cancellationToken) is var line
                && line != said
            )
            {
                report(said = line);
            }
        }

        var result = NodeTaskFiles.TryReadResult(_paths) ?? new NodeTaskResult(task.Id, $"{Name} ended without a result");
        Directory.Delete(_paths.NodeTaskDirectory, recursive: true);
        return result;
    }

    /// <summary>Installs the systemd unit. The task file is written last, because the unit does not start without it.</summary>
    private void Install(NodeTask task, IReadOnlyDictionary<string, string> program)
    {
        var bin = NodeTaskFiles.Program(_paths);
        DirectoryCreator.Ensure(_paths.NodeTaskDirectory, FileModes.SecretDirectory);
        new CpctlHostInstaller(bin).Publish(program);
        var unit = $"""
            [Unit]
            Description=Hand this node over between kubeadm and cpctl
            ConditionPathExists={_paths.OnNode(NodeTaskFiles.Task(_paths))}
            Wants=network-online.target
            After=network-online.target containerd.service
            StartLimitIntervalSec=0

            [Service]
            ExecStart=/bin/sh -c 'exec {KubeletPreStartHook.Machine(_paths.OnNode(bin))} task'
            SyslogIdentifier=cpctl-task
            Restart=on-failure
            RestartSec=2

            [Install]
            WantedBy=multi-user.target

            """;
        AtomicFile.Write(UnitFile, unit, FileModes.Public);
        AtomicFile.Write(NodeTaskFiles.Progress(_paths), $"starting {Name}", FileModes.Secret);
        NodeTaskFiles.Write(_paths, task);
    }

    /// <summary>
    /// Executes a task. A task that has changed the node is retried until the node works again, because the node's API server may be down,
    /// and the user could then not resume the task by rerunning cpctl.
    /// </summary>
    private async Task<NodeTaskResult> CarryOutAsync(NodeTask task, Action<string> report, CancellationToken cancellationToken)
    {
        using var work = new NodeTaskContext(task, services, report);
        for (long? failedAt = null; ; await Task.Delay(Pause, services.Time, cancellationToken))
        {
            try
            {
                return await AttemptAsync(work, cancellationToken);
            }
            catch (Exception e) when (!cancellationToken.IsCancellationRequested)
            {
                if (!work.Task.IsBegun)
                    return new(task.Id, e.Message);

                work.Report($"trying again: {e.Message.Split('\n')[0]}");
                var problem = work.Task.Failure is { } first ? $"{first}\nThe return to kubeadm's files fails too: {e.Message}" : e.Message;
                if (services.Time.GetElapsedTime(failedAt ??= services.Time.GetTimestamp()) >= FailureTimeout)
                    AtomicFile.Write(NodeTaskFiles.LastFailure(_paths), $"{problem}\n{Name} keeps trying on the node.", FileModes.Secret);
            }
        }
    }

    private static async Task<NodeTaskResult> AttemptAsync(NodeTaskContext work, CancellationToken cancellationToken)
    {
        switch (work.Task.Action)
        {
            case NodeTaskKind.CheckAdoption:
                var check = await new NodeAdoptionCheck(work).RunAsync(pulls: true, cancellationToken);
                return await NodeBeforeAfterComparer.BeyondPlanAsync(work, check, cancellationToken);
            case NodeTaskKind.CheckAbort:
                return new(work.Task.Id, new KubeadmFileTree(work.Paths).Obstacle(work.Time.GetUtcNow()));
            case NodeTaskKind.CheckEjection:
                return await new KubeadmFileGenerator(work).CheckAsync(cancellationToken);
            case NodeTaskKind.Adopt:
                await new NodeAdoption(work).RunAsync(cancellationToken);
                return new(work.Task.Id, work.Task.Failure is { } failure ? $"{failure}\nThe node runs kubeadm's files again." : null)
                {
                    IsCompared = work.Task.Before is not null,
                };
            default:
                await new NodeReturnToKubeadm(work).RunAsync(cancellationToken);
                return new(work.Task.Id, await NodeBeforeAfterComparer.EjectedAsync(work, cancellationToken))
                {
                    IsCompared = work.Task.Before is not null,
                };
        }
    }
}
