using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Text;
using Cpctl.Bootstrap.Kubeadm;
using Cpctl.KubeClient;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Host;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.PointsInTime;
using Cpctl.Recovery.Reading;
using Cpctl.Recovery.Status;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.Recovery.Drills;

/// <summary><c>cpctl backup verify --drill</c>: an on-demand test restore on a control-plane node.</summary>
/// <param name="results">Receives the results.</param>
/// <param name="progress">Receives progress messages.</param>
public sealed class BackupDrillCommand(BackupOpenDependencies access, TextWriter results, TextWriter progress)
{
    private readonly NodeServices _services = access.Services;

    /// <param name="cancellationToken">Cancellation leaves nothing behind.</param>
    /// <exception cref="CpctlException">
    /// Exit code 1: the bundle does not restore the cluster. Exit code 2: not a bundle, no key, or not a control-plane node. Exit code 3: a
    /// drill can't run now.
    /// </exception>
    public async Task RunAsync(BackupSource source, CancellationToken cancellationToken)
    {
        var kubeadm = KubeadmNode.TryRead(_services.Paths, _services.Host);
        var node = RequireNode(_services, "drill");

        // Get the bundle as a file, whose hash identifies the EtcdBackup that records the result. A point in time has no EtcdBackup.
        using var local = source.At is null ? await LocalBundle.OpenAsync(access, source.Location, cancellationToken) : null;
        using var bundle = local is null
            ? await PointInTimeReader.OpenAsync(access, source, cancellationToken)
            : await BackupFileOpener.OpenAsync(local.Path, source.Identities, cancellationToken, source.Location);
        var (backup, database) = (source.Location, bundle.Report.Snapshot!.Database);
        var content = bundle.Moment?.Derivation ?? $"revision {database.Revision}, {database.Keys} keys, hash {database.HashText ?? "-"}";
        await results.WriteLineAsync(TerminalLine.Of($"{backup} is good: {content}"), CancellationToken.None);
        using var cri = new CriClient(
            (kubeadm is null ? _services.Paths : _services.Paths.WithRuntime(kubeadm.RuntimeSocket)).RuntimeSocket,
            _services.Time
        );
        var started = _services.Time.GetTimestamp();
        try
        {
            var drill = new Drill(_services.Paths, node, cri, _services.Time, NullLogger.Instance);
            var report = await drill.RunAsync(bundle, progress.WriteLine, cancellationToken);
            await WriteAsync(report, bundle.IsOfKubeadm, _services.Time.GetElapsedTime(started));
            if (kubeadm is null && local is not null)
                await NoteAsync(local.Path, node.Name, passed: true, report.Text, cancellationToken);
        }
        catch (CpctlException e) when (e.Code == ExitCode.Failed && kubeadm is null && local is not null)
        {
            await NoteAsync(local.Path, node.Name, passed: false, $"{e.What}: {e.Why}", cancellationToken);
            throw;
        }
    }

    /// <summary>Returns this control-plane node of cpctl or kubeadm, on which a drill or a rehearsal would run.</summary>
    /// <exception cref="CpctlException">Exit code 2: this machine is not a control-plane node, or the user is not root.</exception>
    public static (string Name, string Ip) RequireNode(NodeServices services, string work) =>
        KubeadmNode.TryRead(services.Paths, services.Host) is { } kubeadm
            ? (kubeadm.Name, kubeadm.ApiUrl?.IdnHost ?? $"{HostAddresses.Primary}")
        : services.Host.IsRoot && NodeIdentity.TryLoad(services.Paths) is { Role: NodeRole.ControlPlane } node ? (node.Name, node.Ip)
        : throw new CpctlException(
            ExitCode.BadInput,
            $"a {work} can't run here",
            services.Host.IsRoot ? "this machine is not a control-plane node" : "not running as root",
            "Run the command as root on a control-plane node."
        );

    private async Task WriteAsync(DrillReport report, bool isOfKubeadm, TimeSpan took)
    {
        await results.WriteLineAsync(
            TerminalLine.Of(
                $"  restored: etcd serves {report.Keys} keys, hash {report.Hash}, "
                    + $"as computed from the bundle ({report.LeasedKeys} more were removed with their leases)"
            )
        );
        await results.WriteLineAsync(
            TerminalLine.Of(
                $"  served: an API server gives {(isOfKubeadm ? "" : "ControlPlane/cluster and ")}"
                    + $"{report.ReadSecrets} of {report.Secrets} Secrets; "
                    + $"{report.EncryptedSecrets} are encrypted in etcd ({took.TotalSeconds:0} s)"
            )
        );
    }

    /// <summary>
    /// Records a test restore's result in the backup file's EtcdBackup object, and tells the user whether that worked. A missing object or
    /// an unreachable API is not an error.
    /// </summary>
    private async Task NoteAsync(string file, string node, bool passed, string message, CancellationToken cancellationToken)
    {
        try
        {
            using var client = access.Connect();
            var name = await ApiErrorTranslator.ExplainAsync(() =>
                DrillResultWriter.NoteAsync(client, file, node, passed, message, _services.Time.GetUtcNow(), cancellationToken)
            );
            await progress.WriteLineAsync(
                name is null
                    ? "the cluster has no EtcdBackup for this bundle: the result is not recorded"
                    : TerminalLine.Of($"noted in EtcdBackup {name}"),
                CancellationToken.None
            );
        }
        catch (CpctlException e)
        {
            await progress.WriteLineAsync(
                TerminalLine.Of($"the result could not be recorded in the cluster: {e.Why}"),
                CancellationToken.None
            );
        }
    }
}
