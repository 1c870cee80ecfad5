using System.Security.Cryptography;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Kubeadm;
using Cpctl.Bootstrap.Members;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Registries;
using Cpctl.Pki.Credentials;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Creation;
using Cpctl.Recovery.Drills;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.Recovery.Rehearsal;

/// <summary>
/// Rehearses an upgrade on a control-plane node: restores one fresh etcd snapshot twice, runs the present release on one copy (the control)
/// and the new release on the other (the candidate), and compares them. It is a <see cref="Drill"/>, and is cleaned up as one.
/// </summary>
/// <remarks>
/// A test can observe the isolation on the node while manifests named drill-rehearsal-* exist. Every process of the copies has group 60903
/// in /proc/PID/status, and <c>nft list table inet cpctl-rehearsal</c> counts their refused packets. A command under
/// <c>setpriv --regid=60903 --clear-groups</c> has the same confinement: the node's API server and etcd refuse it. The copies listen on
/// 127.0.0.1 from port 22469 on, refuse users other than root, and do not trust the cluster's client certificates. A server of the test
/// that an audit webhook names gets nothing from them. Deleting the table fails the rehearsal. Afterwards the table, the manifests,
/// /var/lib/cpctl/drill-rehearsal and /run/cpctl/rehearsal are gone. The namespace cpctl-rehearsal never has a Pod or an Event.
/// </remarks>
public static class UpgradeRehearsal
{
    /// <summary>Room for the two preallocated WAL files of the second copy's etcd.</summary>
    private const long SecondLogs = 128_000_000;

    /// <param name="progress">Receives progress messages, one at a time.</param>
    /// <param name="cancellationToken">Cancellation leaves nothing behind.</param>
    /// <exception cref="CpctlException">
    /// Exit code 1: the rehearsal could not be done, which says nothing about the upgrade. Exit code 2: not a version, or not root on a
    /// control-plane node. Exit code 3: another one is running, or the node has no room. Exit code 4: etcd does not answer.
    /// </exception>
    public static async Task<RehearsalReport> RunAsync(
        RehearsalRequest request,
        Action<string> progress,
        CancellationToken cancellationToken
    )
    {
        if (ReleaseVersion.TryParse(request.Version) is null)
            throw new CpctlException(ExitCode.BadInput, $"{request.Version} is not a version", "it needs three numbers", "Write v1.34.3.");
        try
        {
            return await RehearseAsync(request, $"v{request.Version.TrimStart('v')}", progress, cancellationToken);
        }
        catch (Exception e) when (Drill.IsFailure(e))
        {
            throw new CpctlException(
                ExitCode.Failed,
                "the rehearsal could not be carried out",
                e.Message,
                "Correct the cause and rehearse again. The cluster is unchanged.",
                e
            );
        }
    }

    private static async Task<RehearsalReport> RehearseAsync(
        RehearsalRequest request,
        string version,
        Action<string> progress,
        CancellationToken cancellationToken
    )
    {
        var (time, host, paths) = request.Services;
        var kubeadm = KubeadmNode.TryRead(paths, host);
        using var etcd = kubeadm is null
            ? NodeEtcdAccess.Open(request.Services)
            : NodeEtcdAccess.Open(kubeadm.EtcdClient, kubeadm.EtcdServers);
        var node = kubeadm is null ? NodeIdentity.TryLoad(paths) : null;
        var (control, candidate) = kubeadm is null
            ? CopySettings.OfCpctl(request, node!, version)
            : CopySettings.OfKubeadm(kubeadm, version);
        using var cri = new CriClient(paths.WithRuntime(kubeadm?.RuntimeSocket ?? node?.RuntimeSocket).RuntimeSocket, time);
        foreach (var pod in candidate.Pods.Values.Concat(control.Pods.Values))
            await PullAsync(cri, paths, pod.Image, progress, cancellationToken);

        var name = kubeadm?.Name ?? node!.Name;
        var source = SnapshotMemberSelector.Choose(await etcd.ObserveQuorumAsync(cancellationToken), name)!;
        var files = new DrillFiles(paths, DrillPurpose.Rehearsal);
        var (pods, firewall, gate) = (new DrillPods(paths, files, cri, time), new DrillFirewall(paths, time), new Lock());
        var snapshot = Path.Combine(files.Directory, "snapshot.db");
        var drill = new Drill(paths, (name, "127.0.0.1"), cri, time, NullLogger.Instance, DrillPurpose.Rehearsal);
        var observed = await drill.WithinAsync((3 * source.Status!.DbSize) + SecondLogs, RunBothAsync, cancellationToken);
        var report = RehearsalComparison.Of(control.Version, version, observed[0], observed[1]);
        return report with { NotRehearsed = [.. report.NotRehearsed, .. NotRehearsed(candidate)] };

        async Task<ClusterCopyObservation[]> RunBothAsync(DrillPorts first)
        {
            var meminfo = await File.ReadAllLinesAsync(paths.At("proc/meminfo"), cancellationToken);
            var memory = RehearsalMemoryPlan.Plan(source.Status!.DbSizeInUse, meminfo);
            var second = DrillPorts.Choose(port => port > first.ApiServer && Drill.IsFree(port), DrillPurpose.Rehearsal)
                ?? throw new IOException($"it needs three more free loopback ports above {first.ApiServer}");
            await firewall.ApplyAsync([first, second], cancellationToken);
            progress($"taking a snapshot from {source.Info.Display}");
            await using (var file = File.Create(snapshot))
            await using (var early = new WritebackStream(file))
                await etcd.Pool.At(source.Info.ClientUrl!).SnapshotAsync(early, cancellationToken);
            IssueCertificates(files, time);

            var present = RunCopyAsync("control", control, first, memory);
            if (!memory.IsConcurrent)
            {
                await present;
                await pods.ClearAsync(cancellationToken);
            }

            return await Task.WhenAll(present, RunCopyAsync("candidate", candidate, second, memory));
        }

        Task<ClusterCopyObservation> RunCopyAsync(string role, CopySettings settings, DrillPorts ports, RehearsalMemoryPlan memory)
        {
            var token = $"{role}-{RandomNumberGenerator.GetHexString(8, lowercase: true)}";
            var copy = new CopyPods(settings, token, files, ports, firewall.Marker, memory.BytesPerCopy);
            return new RehearsalCopy(copy, pods, paths, time, Report).RunAsync(snapshot, cancellationToken);

            void Report(string text)
            {
                lock (gate)
                    progress($"{role} ({settings.Version}): {text}");
            }
        }
    }

    /// <summary>Issues the copies' certificates from new CAs, so that the copies and the cluster don't trust each other.</summary>
    private static void IssueCertificates(DrillFiles files, TimeProvider time)
    {
        var settings = new PkiSettings { Endpoint = $"127.0.0.1:{ComponentPorts.FirstOfDrills}" };
        var signers = SignerSet.Create(settings, time);
        var node = new NodeIdentity("rehearsal", "127.0.0.1", NodeRole.ControlPlane, signers.ClusterId, settings.Endpoint);
        NodeCredentials.EnsureControlPlane(signers, settings, node, files.Node, time);
    }

    private static async Task PullAsync(
        CriClient cri,
        NodePaths paths,
        string image,
        Action<string> progress,
        CancellationToken cancellationToken
    )
    {
        if (await cri.TryGetImageAsync(image, cancellationToken) is not null)
            return;
        progress($"pulling {image}");
        try
        {
            await new ImagePuller(cri, paths.RegistryCredentialsFile).PullAsync(image, cancellationToken);
        }
        catch (ImagePullException e)
        {
            throw new CpctlException(
                ExitCode.Failed,
                $"the rehearsal needs {image}, which can't be pulled",
                e.Message,
                "Check the version. Make the image available in the registry or load it on this node, then rehearse again.",
                e
            );
        }
    }

    private static IEnumerable<string> NotRehearsed(CopySettings candidate) =>
        [
            "audit, authentication and authorization webhooks, OIDC issuers, cloud providers and volumes",
            "the controllers for node lifecycle, taint eviction, pod garbage collection, CronJobs and finished Jobs",
            .. CopyPods.DroppedFlags.Where(candidate.Pods[ComponentNames.ApiServer].Flags.Contains).Select(flag => $"the flag --{flag}"),
        ];
}
