using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Etcd.Client;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Access;
using Cpctl.KubeClient.Http;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;
using Cpctl.Recovery.Age;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Destinations;
using Cpctl.StaticPods.Reservations;
using Microsoft.Extensions.Logging;

namespace Cpctl.Recovery.Drills;

/// <summary>
/// Test-restores a bundle on a control-plane node, beside the running cluster. An etcd and an API server run as static pods on free
/// loopback ports, with the bundle's own keys and data. Both are removed afterwards, whatever the outcome. The next drill, or the agent at
/// startup, removes the leftovers of a killed drill.
/// </summary>
internal sealed class Drill(
    NodePaths paths,
    (string Name, string Ip) node,
    ICri cri,
    TimeProvider time,
    ILogger logger,
    DrillPurpose use = DrillPurpose.Test
)
{
    private readonly DrillFiles _files = new(paths, use);
    private readonly DrillPods _pods = new(paths, new DrillFiles(paths, use), cri, time);

    private string Noun => use == DrillPurpose.Rehearsal ? "rehearsal" : "drill";

    private bool IsServing => use is DrillPurpose.Open or DrillPurpose.Read;

    private string NotNow => IsServing ? "the backup can't be opened now" : $"a {Noun} can't run now";

    private int Pods => use == DrillPurpose.Rehearsal ? 8 : 2;

    /// <summary>Whether the exception comes from the node, its files or a temporary component, and not from a bug.</summary>
    public static bool IsFailure(Exception e) =>
        e
            is EtcdException
                or KubernetesApiException
                or KubernetesTransportException
                or IOException
                or UnauthorizedAccessException
                or InvalidDataException
                or CryptographicException
                or CriException;

    /// <summary>Test-restores a backup bundle that is already open.</summary>
    /// <param name="bundle">A verified bundle.</param>
    /// <param name="report">Receives progress messages.</param>
    /// <exception cref="CpctlException">
    /// Exit code 1: the bundle does not restore the cluster. Exit code 3: another drill is running, or space is short.
    /// </exception>
    public Task<DrillReport> RunAsync(OpenedBundle bundle, Action<string> report, CancellationToken cancellationToken) =>
        WithinAsync(bundle.DataBytes, ports => RunAsync(bundle, ports, report, cancellationToken), cancellationToken);

    /// <summary>Fetches a backup bundle from its destination and test-restores it.</summary>
    /// <param name="fileKey">The bundle's age file key, kept from its creation, because this node has no private key for it.</param>
    /// <param name="advance">May apply later writes from the continuous backup to the open bundle.</param>
    /// <exception cref="CpctlException">As <see cref="RunAsync(OpenedBundle, Action{string}, CancellationToken)"/>.</exception>
    internal Task<DrillReport> RunAsync(
        BundleStore store,
        BundleMetadata record,
        byte[] fileKey,
        Func<OpenedBundle, Task> advance,
        CancellationToken cancellationToken
    ) =>
        WithinAsync(
            record.SizeBytes + (record.SnapshotBytes ?? record.SizeBytes),
            async ports =>
            {
                using var bundle = await FetchAsync(store, record, fileKey, cancellationToken);
                await advance(bundle);
                return await RunAsync(bundle, ports, _ => { }, cancellationToken);
            },
            cancellationToken
        );

    /// <summary>Serves a bundle through a read-only API server until <paramref name="work"/> ends.</summary>
    /// <param name="servesFor">How long <paramref name="work"/> may take, in addition to the time limit of a test restore.</param>
    /// <param name="work">Receives a client of that server, and the path of its kubeconfig.</param>
    /// <param name="report">Receives progress messages.</param>
    /// <exception cref="CpctlException">As <see cref="RunAsync(OpenedBundle, Action{string}, CancellationToken)"/>.</exception>
    public Task<T> ServeAsync<T>(
        OpenedBundle bundle,
        TimeSpan servesFor,
        Func<IKubernetesClient, string, Task<T>> work,
        Action<string> report,
        CancellationToken cancellationToken
    ) => WithinAsync(bundle.DataBytes, ports => ExplainAsync(bundle, ports, async run =>
                {
                    var access = new ReadOnlyApiUser(_files.Access, servesFor);
                    if (use == DrillPurpose.Read && File.Exists(paths.AdminKubeconfig))
                    {
                        var admin = ClusterConnectionConfig.FromKubeconfig(paths.AdminKubeconfig);
                        using var cluster = new KubernetesClient(admin, time, logger);
                        await access.Live.ReadAsync(bundle.Snapshot, cluster, cancellationToken);
                    }

                    using var client = await run.ServeAsync(access, report, cancellationToken);
                    return await work(client, access.Kubeconfig);
                }), cancellationToken);

    /// <summary>Removes the pods and files that a killed test restore left behind. A running test restore is left alone.</summary>
    /// <returns>Whether anything was removed.</returns>
    /// <exception cref="CpctlException">Exit code 1: a container does not stop.</exception>
    /// <exception cref="CriException">The container runtime does not answer.</exception>
    public async Task<bool> ClearAsync(CancellationToken cancellationToken)
    {
        var hasRemoved = false;
        foreach (var any in Enum.GetValues<DrillPurpose>())
            hasRemoved |= await new Drill(paths, node, cri, time, logger, any).ClearOwnAsync(cancellationToken);
        return hasRemoved;
    }

    private async Task<bool> ClearOwnAsync(CancellationToken cancellationToken)
    {
        if (!Directory.Exists(_files.Directory))
            return false;
        using var only = FileLock.TryAcquire(_files.Lock);
        if (only is null)
            return false;
        await ClearLeftAsync(cancellationToken);
        return true;
    }

    private Task<DrillReport> RunAsync(OpenedBundle bundle, DrillPorts ports, Action<string> report, CancellationToken cancellationToken) =>
        ExplainAsync(bundle, ports, run => run.RunAsync(report, cancellationToken));

    private async Task<T> ExplainAsync<T>(OpenedBundle bundle, DrillPorts ports, Func<RestoreDrillRunner, Task<T>> work)
    {
        var token = RandomNumberGenerator.GetHexString(8, lowercase: true);
        try
        {
            return await work(new RestoreDrillRunner(bundle, token, ports, _files, _pods, node.Ip, time, logger));
        }
        catch (Exception e) when (IsFailure(e))
        {
            throw new CpctlException(
                ExitCode.Failed,
                use == DrillPurpose.Test ? "the drill could not be carried out" : "the backup's objects can't be read",
                e.Message,
                "Correct the cause and run the command again. The cluster is unchanged.",
                e
            );
        }
    }

    private async Task<OpenedBundle> FetchAsync(
        BundleStore store,
        BundleMetadata record,
        byte[] fileKey,
        CancellationToken cancellationToken
    )
    {
        try
        {
            DirectoryCreator.Ensure(_files.Fetched, FileModes.SecretDirectory);
            using var here = new BundleStore(new DirectoryDestination(_files.Fetched));
            await store.CopyToAsync(new StoredBundle(record.File, record.SizeBytes, record), here, cancellationToken);
            return await OpenedBundle.OpenAsync(Path.Combine(_files.Fetched, record.File), _ => fileKey, cancellationToken);
        }
        catch (Exception e) when (e is BundleException or AgeException or IOException)
        {
            throw new CpctlException(
                ExitCode.Failed,
                $"{record.File} can't be read back from {store.Location}",
                e.Message,
                "A restore would fail too: repair the destination, and create another backup.",
                e
            );
        }
    }

    private async Task<bool> LacksRoomAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await NodeCapacity.ReadAsync(paths, node.Name, _ => false, time, cancellationToken) is { } capacity
                && capacity.Free.Pods < Pods;
        }
        catch (IOException)
        {
            // Assume that the node has room for the test restore's pods: a backup must be testable while the cluster's API is down.
            return false;
        }
    }

    /// <summary>Runs <paramref name="work"/> with the test restore's lock, an empty directory and free ports, and then cleans up.</summary>
    /// <param name="size">The disk space that the data needs.</param>
    public async Task<T> WithinAsync<T>(long size, Func<DrillPorts, Task<T>> work, CancellationToken cancellationToken)
    {
        using var only = FileLock.TryAcquire(_files.Lock)
            ?? throw new CpctlException(
                ExitCode.Refused,
                NotNow,
                IsServing ? "another command has one open on this node" : "another one is running on this node",
                "Wait for it, or run the command on another control-plane node."
            );
        await ClearLeftAsync(cancellationToken);
        await ClearAsync(cancellationToken);
        DirectoryCreator.Ensure(_files.Directory, FileModes.SecretDirectory);
        try
        {
            if (DrillDiskSpaceChecker.Missing(size, new DriveInfo(_files.Directory).AvailableFreeSpace) is { } missing)
            {
                throw new CpctlException(
                    ExitCode.Refused,
                    $"there is not enough space for a {Noun} in {_files.Directory}",
                    missing,
                    $"Free space, or run the {Noun} on another control-plane node."
                );
            }

            if (await LacksRoomAsync(cancellationToken))
            {
                throw new CpctlException(
                    ExitCode.Refused,
                    NotNow,
                    $"the node is at its limit of pods, and the kubelet would evict others for the {Noun}'s {Pods}",
                    $"Move pods away from the node, or run the {Noun} on another control-plane node."
                );
            }

            var ports = DrillPorts.Choose(IsFree, use)
                ?? throw new CpctlException(
                    ExitCode.Refused,
                    NotNow,
                    $"it needs three free loopback ports from {ComponentPorts.FirstOfDrills} on, and all are in use",
                    "`ss -ltnp` shows which processes use them."
                );
            return await work(ports);
        }
        finally
        {
            // Clean up even after cancellation, so that no pod of the test restore keeps running.
            await ClearLeftAsync(CancellationToken.None);
        }
    }

    private async Task ClearLeftAsync(CancellationToken cancellationToken)
    {
        await _pods.ClearAsync(cancellationToken);
        if (use == DrillPurpose.Rehearsal)
            await new DrillFirewall(paths, time).RemoveAsync(cancellationToken);
        if (Directory.Exists(_files.Directory))
            Directory.Delete(_files.Directory, recursive: true);
    }

    public static bool IsFree(int port)
    {
        try
        {
            using var listener = new TcpListener(IPAddress.Loopback, port);
            listener.Start();
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
