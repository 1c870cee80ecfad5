using System.Text.Json.Nodes;
using Cpctl.Dev.Benchmarks.Backups;
using Cpctl.DevCluster.Installation;

namespace Cpctl.Dev.Benchmarks.Continuous;

/// <summary>A directory on the node of a filled cluster, as the destination of its scheduled and its continuous backup.</summary>
internal sealed class ContinuousStore(FilledCluster filled)
{
    /// <summary>The files, on one of the node's disks.</summary>
    public const string Folder = $"{FilledCluster.Folder}/store";

    /// <summary>The same files, at a path that the spec accepts.</summary>
    private const string Destination = "/srv/backups";

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(10);

    private readonly ControlPlaneEdit _edit = new(filled.Node);

    /// <summary>Schedules backups and waits for the first.</summary>
    /// <returns>The bundle's path.</returns>
    public async Task<string> ScheduleAsync(CancellationToken cancellationToken)
    {
        await filled.Node.ShellAsync($"mkdir -p {Folder} {Destination} && mount --bind {Folder} {Destination}", cancellationToken);
        await _edit.PatchAsync(
            new JsonObject
            {
                ["backup"] = new JsonObject
                {
                    ["schedule"] = "0 0 1 1 *",
                    ["recipients"] = new JsonArray(filled.Recipient),
                    ["destination"] = new JsonObject { ["directory"] = Destination },
                },
            },
            cancellationToken
        );
        await UntilAsync("a bundle is stored", $"ls {Folder}/cpctl-*.json", cancellationToken);
        return (await filled.Node.ShellAsync($"ls {Folder}/cpctl-*.age | head -1", cancellationToken)).Trim();
    }

    /// <summary>Turns the continuous backup on, and waits until it has caught up.</summary>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        await _edit.SetAsync("backup", "continuous", new JsonObject(), cancellationToken);
        await CatchUpAsync(cancellationToken);
    }

    public Task StopAsync(CancellationToken cancellationToken) => _edit.SetAsync("backup", "continuous", null, cancellationToken);

    /// <summary>Waits until a segment has the revision of a new write.</summary>
    /// <returns>That revision.</returns>
    public async Task<long> CatchUpAsync(CancellationToken cancellationToken)
    {
        var revision = await filled.Member.PutAsync($"/{EtcdFill.Namespace}/mark", new byte[1], cancellationToken);
        await UntilAsync(
            $"revision {revision} is stored",
            $"ls {Folder}/segments-*/ | awk -F- '$2 + 0 >= {revision} {{ found = 1 }} END {{ exit !found }}'",
            cancellationToken
        );
        return revision;
    }

    private async Task UntilAsync(string what, string check, CancellationToken cancellationToken)
    {
        var started = TimeProvider.System.GetTimestamp();
        while (!await filled.Node.SucceedsAsync(["sh", "-c", check], cancellationToken))
        {
            if (TimeProvider.System.GetElapsedTime(started) > Limit)
                throw new TimeoutException($"{what}: not within {Limit.TotalSeconds:0} s");
            await Task.Delay(TimeSpan.FromSeconds(1), TimeProvider.System, cancellationToken);
        }
    }
}
