using System.Security.Cryptography;
using System.Text;
using Cpctl.Agent;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Launch;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Creation;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.Segments;
using Microsoft.Extensions.Logging;

namespace Cpctl.Recovery.Continuous;

/// <summary>
/// Runs a <see cref="SegmentWriter"/> per destination and reports their status, while this node is assigned the continuous backup. The
/// continuous backup stores etcd's changes between full backups, in files called segments.
/// </summary>
/// <param name="reaches">Whether a directory is mounted from the host, so that files in it outlive the agent's container.</param>
public sealed partial class ContinuousBackup(
    AgentControllerContext context,
    Func<string, bool> reaches,
    NodePaths paths,
    TimeProvider time,
    ILogger<ContinuousBackup> logger
) : IController
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(3);

    private readonly ContinuousBackupReporter _reporter = new(context, time);
    private volatile RunningSegmentWriters? _writing;
    private (FileMetadataSnapshot Stamps, SignerSet Set)? _signers;

    public static ControllerAccessDeclaration Declaration { get; } =
        new(
            "continuous-backup",
            Reads: ["Secret"],
            Writes: [new(["ControlPlane"], "cluster", ["status.continuousBackup"], "how far the assigned node has stored etcd's changes")]
        );

    public string Name => Declaration.Name;

    /// <summary>The writer that streams etcd changes to spec.backup.destination; null if this node runs none.</summary>
    internal SegmentWriter? Writer => _writing?.Writers[0].Writer;

    private string Spools => Path.Combine(paths.BackupDirectory, "spool");

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            await new PeriodicLoop(Name, time).RunAsync(RoundAsync, Interval, cancellationToken);
        }
        finally
        {
            await StopAsync();
        }
    }

    /// <summary>The etcd key prefixes that the continuous backup omits, such as the virtual IP's key, renewed every second.</summary>
    internal static IReadOnlyList<string> LeftOut(ContinuousBackupSpec spec) =>
        [
            WellKnownEtcdKeys.VirtualAddress,
            WellKnownEtcdKeys.ApiServerAddresses,
            .. spec.Events ? Array.Empty<string>() : [WellKnownEtcdKeys.Events],
            .. spec.Leases ? Array.Empty<string>() : [WellKnownEtcdKeys.Leases],
        ];

    private async Task RoundAsync(CancellationToken cancellationToken)
    {
        if (context.ControlPlane is not { } controlPlane)
            return;

        if (
            controlPlane is not { Spec.Backup: { Continuous: not null } spec }
            || controlPlane.Status?.Backup?.Writer?.Node != context.Node.Name
        )
        {
            await StopAsync();
            RemoveSpools(except: []);
            await _reporter.WithdrawAsync(controlPlane, cancellationToken);
            return;
        }

        if (MemberIdentity.TryLoad(paths.MembershipFile) is not { ClusterId: { } etcd, Epoch: var epoch })
            return;

        var history = new EtcdLineage(context.Node.ClusterId, etcd, epoch);
        if (_writing is not { } writing || writing.History != history || !IsSame(writing.Spec, spec))
        {
            await StopAsync();
            _writing = writing = Start(spec, history);
        }

        await _reporter.ReportAsync(
            [.. writing.Writers.Select(one => (one.Location, one.Writer.State))],
            writing.Writers.Any(one => one.Writer.LacksRoom),
            cancellationToken
        );
    }

    private static bool IsSame(BackupSpec one, BackupSpec other) =>
        one.Continuous == other.Continuous
        && one.Destinations().SequenceEqual(other.Destinations())
        && one.Recipients.SequenceEqual(other.Recipients, StringComparer.Ordinal);

    private RunningSegmentWriters Start(BackupSpec spec, EtcdLineage history)
    {
        var setups = spec.Destinations()
            .Select(destination => (Location: destination.Location(), Setup: SetupOf(spec, destination, history)))
            .ToList();
        RemoveSpools(except: [.. setups.Select(one => one.Setup.SpoolDirectory)]);
        var stop = new CancellationTokenSource();
        var writers = setups.ConvertAll(one => (one.Location, Writer: new SegmentWriter(one.Setup)));
        var limit = setups[0].Setup.Interval + TimeSpan.FromMinutes(5);
        var running = writers.Select(one =>
            Task.Run(
                () => new PeriodicLoop($"{Name} to {one.Location}", time) { Limit = limit }.RunAsync(one.Writer.RoundAsync, stop.Token),
                stop.Token
            )
        );
        return new RunningSegmentWriters(spec, history, writers, stop, Task.WhenAll(running));
    }

    private SegmentWriterOptions SetupOf(BackupSpec spec, BackupDestination destination, EtcdLineage history) =>
        new()
        {
            History = history,
            Node = context.Node.Name,
            Interval = GoDuration.Parse(spec.Continuous!.Interval),
            LeftOut = LeftOut(spec.Continuous),
            Recipients = AgeKeyReader.Recipients(spec),
            SpoolDirectory = Path.Combine(
                Spools,
                Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{destination.Location()}/{history.Folder}")), 0, 8)
            ),
            Credentials = EtcdCredentialFiles.Agent(paths),
            Endpoints = () => SnapshotMemberSelector.Endpoints(context.Node.Ip, context.ControlPlane),
            Signers = Signers,
            OpenStore = async token =>
            {
                HostMountDetector.Require(destination, reaches);
                return new BundleStore(await ConfiguredDestinationOpener.OpenAsync(destination, context.Client, time, token));
            },
            BundleChangeToken = () =>
                context.ControlPlane?.Status?.Backup is { } backups
                    ? string.Join(
                        ' ',
                        backups.Copies?.Select(copy => copy.LastVerifiedAt).Append(backups.LastVerifiedAt) ?? [backups.LastVerifiedAt]
                    )
                    : null,
            DiskSpaceProblem = directory =>
                FileSystemSpace.FreeIn(directory) >= FileSystemSpace.ReserveForEtcd
                    ? null
                    : BackupDiskSpaceChecker.Missing(
                        [(directory, SegmentWriter.SegmentBytes)],
                        [paths.EtcdDataDirectory, paths.StateDirectory],
                        FileSystemSpace.Of
                    ),
            Warn = text => Warn(destination.Location(), text),
            Time = time,
        };

    private void Warn(string location, string text)
    {
        LogLoss(logger, location, text);
        FailureTracker.Current?.Notice(
            $"storing changes at {location}",
            new FailingActivityStatus
            {
                Error = text,
                Remedy = "The backup goes on by itself. `cpctl backup list` shows the moments that can be restored.",
            }
        );
    }

    private SignerSet Signers()
    {
        lock (_reporter)
        {
            if (_signers is not { Stamps.Changed: false })
                _signers = (new FileMetadataSnapshot([paths.SignersFile]), SignerSet.FromJson(File.ReadAllBytes(paths.SignersFile)));

            return _signers.Value.Set;
        }
    }

    private void RemoveSpools(IReadOnlyList<string> except)
    {
        foreach (var spool in Directory.Exists(Spools) ? Directory.GetDirectories(Spools).Except(except, StringComparer.Ordinal) : [])
            Directory.Delete(spool, recursive: true);
    }

    private async Task StopAsync()
    {
        if (_writing is not { } writing)
            return;

        _writing = null;
        await writing.Stop.CancelAsync();
        await writing.Running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        foreach (var (_, writer) in writing.Writers)
            await writer.DisposeAsync();
        writing.Stop.Dispose();
    }

    [LoggerMessage(5033, LogLevel.Warning, "Continuous backup to {Location}: {Loss}.")]
    private static partial void LogLoss(ILogger logger, string location, string loss);

    private sealed record RunningSegmentWriters(
        BackupSpec Spec,
        EtcdLineage History,
        IReadOnlyList<(string Location, SegmentWriter Writer)> Writers,
        CancellationTokenSource Stop,
        Task Running
    );
}
