using Cpctl.Api.Contract;
using Cpctl.Etcd.Database;
using Cpctl.KubeClient;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Host;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.Drills;
using Cpctl.Recovery.PointsInTime;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.Recovery.Browsing;

/// <summary>Serves a backup at a point in time through a temporary read-only API server on this control-plane node.</summary>
/// <param name="progress">Receives progress messages.</param>
public sealed class BackupApiServer(BackupOpenDependencies access, BackupTrustPolicy trust, TextWriter progress)
{
    private readonly NodeServices _services = access.Services;

    /// <summary><c>cpctl backup open</c>: serves the backup until the time is up or the user cancels.</summary>
    /// <param name="ready">Receives a description of the backup and the kubeconfig's path, once the API server answers.</param>
    /// <exception cref="CpctlException">
    /// Exit code 1: the backup is damaged. Exit code 2: there is no key, or this is not a control-plane node. Exit code 3: the backup's CA
    /// is not trusted, or the node has no room.
    /// </exception>
    public Task OpenAsync(BackupSource source, TimeSpan servesFor, Action<string, string> ready, CancellationToken cancellationToken) =>
        ServeAsync(
            source,
            DrillPurpose.Open,
            servesFor,
            async (served, kubeconfig) =>
            {
                ready(served.Display, kubeconfig);
                await Task.Delay(servesFor, _services.Time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                return true;
            },
            cancellationToken
        );

    /// <summary>Serves the backup until <paramref name="read"/> ends.</summary>
    /// <exception cref="CpctlException">As <see cref="OpenAsync"/>.</exception>
    internal Task<T> ReadAsync<T>(BackupSource source, Func<BackupApiConnection, Task<T>> read, CancellationToken cancellationToken) =>
        ServeAsync(source, DrillPurpose.Read, TimeSpan.Zero, (served, _) => read(served), cancellationToken);

    private async Task<T> ServeAsync<T>(
        BackupSource source,
        DrillPurpose use,
        TimeSpan servesFor,
        Func<BackupApiConnection, string, Task<T>> work,
        CancellationToken cancellationToken
    )
    {
        if (
            !_services.Host.IsRoot
            || NodeIdentity.TryLoad(_services.Paths) is not { Role: NodeRole.ControlPlane } node
            || SignerSet.TryLoad(_services.Paths) is not { } signers
        )
        {
            throw new CpctlException(
                ExitCode.BadInput,
                "a backup's objects can't be read here",
                _services.Host.IsRoot
                    ? "this machine is not a control-plane node, whose kubelet would run an etcd and an API server for the backup"
                    : "not running as root",
                "Run the command as root on a control-plane node. `cpctl backup inspect` works anywhere."
            );
        }

        using var bundle = await PointInTimeReader.OpenAsync(access, source, cancellationToken);
        var cluster = bundle.Report.Manifest.Cluster;
        if (trust.Objection(bundle.Origin, cluster.Id, signers) is { } objection)
            throw objection;
        if (bundle.Moment is { } pointInTime)
            await progress.WriteLineAsync(pointInTime.Derivation, CancellationToken.None);
        var foreign = cluster.Id == signers.ClusterId ? null : $"{cluster.Endpoint} (id {cluster.Id})";
        using var cri = new CriClient(_services.Paths.RuntimeSocket, _services.Time);
        return await new Drill(_services.Paths, (node.Name, node.Ip), cri, _services.Time, NullLogger.Instance, use).ServeAsync(
            bundle,
            servesFor,
            (client, kubeconfig) => work(new BackupApiConnection(client, bundle.DisplayWithTime, foreign, bundle.Snapshot), kubeconfig),
            progress.WriteLine,
            cancellationToken
        );
    }
}

/// <param name="Client">The client that reads the backup's objects.</param>
/// <param name="Display">Describes the backup and the point in time.</param>
/// <param name="OtherCluster">The cluster that the backup comes from; null if that is this cluster.</param>
/// <param name="Snapshot">The etcd snapshot, for the APIServices that the temporary API server lacks. Valid while the server runs.</param>
internal sealed record BackupApiConnection(IKubernetesClient Client, string Display, string? OtherCluster, IByteSource? Snapshot = null);
