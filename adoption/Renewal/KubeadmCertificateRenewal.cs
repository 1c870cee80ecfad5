using System.Text;
using Cpctl.Adoption.Doctor;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Text;
using Cpctl.Bootstrap.Kubeadm;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Access;
using Cpctl.KubeClient.Http;
using Cpctl.KubeClient.Resilience;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Kubelets;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.Adoption.Renewal;

/// <summary>
/// <c>cpctl certs renew --kubeadm</c>: renews this node's certificates without the API, and restarts the components that use them. etcd
/// keeps running, because it reads its certificates for each new connection.
/// </summary>
public sealed class KubeadmCertificateRenewal(NodeServices services, TextWriter output, TextWriter progress)
{
    private const string Again = "then run the same command again.";

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan StopGrace = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan ProbeLimit = TimeSpan.FromSeconds(5);

    public bool IsDryRun { get; init; }

    /// <summary>Whether to wait until the node's API server works.</summary>
    public bool Waits { get; init; } = true;

    /// <summary>Whether other nodes are renewed next. If so, an API server that was down is not awaited: etcd may need them.</summary>
    public bool IsFirstPass { get; init; }

    /// <summary>Whether the first pass has renewed this node, so that only the wait for its API server is left.</summary>
    public bool IsSecondPass { get; init; }

    /// <summary>A file that exists from the first write until the restarts are done, so a rerun finishes interrupted restarts.</summary>
    private string RestartMarker => services.Paths.At("run/cpctl-certificates-renewed");

    /// <param name="nodeName">The node that the user expects this machine to be; null for any.</param>
    /// <param name="name">The only certificate to renew; null for all that end within 90 days.</param>
    /// <exception cref="CpctlException">Exit code 2: wrong machine or name. 3: nothing due can be renewed. 1: the node is down.</exception>
    public async Task RunAsync(string? nodeName, string? name, CancellationToken cancellationToken)
    {
        if (KubeadmNode.TryRead(services.Paths, services.Host) is not { } node || (nodeName ?? node.Name) != node.Name)
        {
            throw new CpctlException(
                ExitCode.BadInput,
                "no certificates can be renewed here",
                $"this is not root on {nodeName ?? "a control-plane node"} of kubeadm",
                "Run the command there, or give --cluster-file. In a cluster of cpctl, leave out --kubeadm."
            );
        }

        if (IsSecondPass)
        {
            await ApplyAsync(node, cancellationToken);
            return;
        }

        var plan = KubeadmCertificateRenewalPlan.Of(node, name, services.Time.GetUtcNow());
        if (plan is { Files.Count: 0, Problems.Count: 0 } && name is not null)
        {
            var names = KubeadmCertificates.Of(node).Where(one => one.Renewer != CertificateRenewer.Rotation).Select(one => one.Name);
            var remedy = $"Name one of {string.Join(", ", names)}.";
            throw new CpctlException(ExitCode.BadInput, $"{name} can't be renewed", $"{node.Name} has no such certificate", remedy);
        }

        if (plan is { Files.Count: 0, Problems.Count: > 0 } && !File.Exists(RestartMarker))
        {
            const string Remedy = "Follow the remedies of `cpctl doctor`.";
            throw new CpctlException(ExitCode.Refused, "nothing was renewed", string.Join('\n', plan.Problems), Remedy);
        }

        foreach (var problem in plan.Problems)
            await progress.WriteLineAsync($"warning: {problem}", CancellationToken.None);
        if (plan.Files.Count == 0)
            await output.WriteLineAsync($"{node.Name} has no certificate to renew", CancellationToken.None);
        else if (!IsDryRun)
            await WriteAsync(plan);
        foreach (var path in plan.Files.Keys)
            await output.WriteLineAsync($"{node.Name} {(IsDryRun ? "would renew" : "has renewed")} {path}", CancellationToken.None);
        if (!IsDryRun)
            await ApplyAsync(node, cancellationToken);
    }

    /// <summary>Backs up all files, then overwrites them in place, which keeps their owners, links and bind mounts.</summary>
    private async Task WriteAsync(KubeadmCertificateRenewalPlan plan)
    {
        var copies = services.Paths.At($"var/backups/cpctl-certificates-{CompactTime.Milliseconds(services.Time.GetUtcNow())}");
        DirectoryCreator.Ensure(Path.GetDirectoryName(copies)!);
        DirectoryCreator.Ensure(copies, FileModes.SecretDirectory);
        foreach (var path in plan.Files.Keys)
            AtomicFile.Copy(path, copies + services.Paths.OnNode(path), FileModes.Secret);
        await progress.WriteLineAsync($"the old files are kept in {copies}");
        AtomicFile.Write(RestartMarker, "", FileModes.Secret);
        foreach (var (path, text) in plan.Files)
            Overwrite(path, text);
        await progress.WriteLineAsync(
            "note: renew the other control-plane nodes too, and replace copies of admin.conf, such as ~/.kube/config. "
                + "A worker whose kubelet certificate has expired "
                + "stays NotReady: write its /etc/kubernetes/kubelet.conf from `kubeadm kubeconfig user --org system:nodes "
                + "--client-name system:node:NAME`, delete /var/lib/kubelet/pki/kubelet-client* there, and restart its kubelet."
        );
    }

    /// <summary>Uses one write, padded to the old length. A separate truncation could be interrupted, leaving old text.</summary>
    private static void Overwrite(string path, string text)
    {
        using var file = new FileStream(path, FileMode.Open, FileAccess.Write);
        file.Write(Encoding.UTF8.GetBytes(text.PadRight((int)file.Length, '\n')));
        file.Flush(flushToDisk: true);
    }

    private async Task ApplyAsync(KubeadmNode node, CancellationToken cancellationToken)
    {
        var waits = Waits && (!IsFirstPass || await ApiProblemAsync(node, cancellationToken) is null);
        using var cri = new CriClient(services.Paths.WithRuntime(node.RuntimeSocket).RuntimeSocket, services.Time);
        try
        {
            if (File.Exists(RestartMarker))
                await RestartAsync(node, cri, cancellationToken);
            if (!waits)
                return;
            await UntilAsync(
                $"the control plane of {node.Name}",
                async token =>
                {
                    foreach (var pod in Readers(node))
                    {
                        if ((await RunningAsync(cri, pod, token)).Count == 0)
                            return $"{pod} does not run";
                    }

                    return await ApiProblemAsync(node, token);
                },
                "etcd needs most of its members, so renew the other control-plane nodes. `cpctl doctor` names other causes.",
                cancellationToken
            );
            await output.WriteLineAsync($"the API server of {node.Name} works", CancellationToken.None);
        }
        catch (CriException e)
        {
            throw new CpctlException(ExitCode.Failed, "the container runtime fails", e.Message, $"Repair it, {Again}", e);
        }
    }

    /// <summary>Restarts the kubelet before the components, which ends crash back-offs and proves that it can restart them.</summary>
    private async Task RestartAsync(KubeadmNode node, CriClient cri, CancellationToken cancellationToken)
    {
        var (control, machine) = (new KubeletServiceControl(services.Host, services.Paths), new MachineObserver(services, node));
        var old = new List<CriContainer>();
        foreach (var pod in Readers(node))
            old.AddRange(await RunningAsync(cri, pod, cancellationToken));
        if (node.EtcdService is { } etcd)
            await control.SystemctlAsync(["start", "--no-block", etcd.Unit], cancellationToken);
        await control.SystemctlAsync(["restart", KubeletUnits.Kubelet], cancellationToken);
        await UntilAsync("the kubelet", machine.KubeletProblemAsync, $"Read `journalctl -u kubelet`, {Again}", cancellationToken);
        await Task.WhenAll(old.Select(container => cri.StopContainerAsync(container.Id, StopGrace, cancellationToken)));
        File.Delete(RestartMarker);
    }

    /// <summary>The static pods that may have read a renewed file: the components, and others such as kube-vip.</summary>
    private static IEnumerable<string> Readers(KubeadmNode node) =>
        from file in node.Manifests
        where file.Pod is { Component: not ComponentNames.Etcd }
        where file.Pod!.Component is not null || file.Pod.Mounts.Any(mount => IsKubeconfig(node, mount.HostPath))
        select $"{KubectlDocumentReader.FirstDocument(file.Text)?["metadata"]?["name"]}-{node.Name}";

    private static bool IsKubeconfig(KubeadmNode node, string path) =>
        Path.GetExtension(path) == ".conf" && Path.GetDirectoryName(node.Paths.At(path)) == node.Paths.KubernetesDirectory;

    private static async Task<List<CriContainer>> RunningAsync(CriClient cri, string pod, CancellationToken cancellationToken)
    {
        var labels = new Dictionary<string, string>(StringComparer.Ordinal) { [CriLabels.PodName] = pod };
        return [.. (await cri.ListContainersAsync(null, labels, cancellationToken)).Where(one => one.State == CriContainerState.Running)];
    }

    /// <summary>Reads an object through this node's API server, to test admin.conf, the server's certificates and etcd.</summary>
    private async Task<string?> ApiProblemAsync(KubeadmNode node, CancellationToken cancellationToken)
    {
        using var deadline = new ObservationDeadline(ProbeLimit, services.Time, cancellationToken);
        var read = await deadline.ObserveAsync("the API server", async token =>
        {
            var access = ClusterConnectionConfig.FromKubeconfig(node.Paths.AdminKubeconfig);
            var local = node.ApiUrl is { } url ? access.WithEndpoints([url]) : access;
            using var api = new KubernetesClient(local, services.Time, NullLogger.Instance);
            return await api.GetObjectAsync("/api/v1/namespaces/kube-system", token);
        });
        return read.Problem;
    }

    private Task UntilAsync(string what, Func<CancellationToken, Task<string?>> probe, string remedy, CancellationToken token)
    {
        var reported = new HashSet<string>(StringComparer.Ordinal);
        return new Polling(services.Time, TimeSpan.FromSeconds(1)).UntilAsync(what, Limit, probe, Report, remedy, token);

        void Report(string reason)
        {
            if (reported.Add(reason))
                progress.WriteLine($"waiting: {reason}");
        }
    }
}
