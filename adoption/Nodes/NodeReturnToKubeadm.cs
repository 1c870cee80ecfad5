using System.Globalization;
using Cpctl.Adoption.Access;
using Cpctl.Agent.Failover;
using Cpctl.Agent.Observing;
using Cpctl.Agent.Planning;
using Cpctl.Agent.Slots;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Bootstrap.Kubeadm;
using Cpctl.Bootstrap.Nodes;
using Cpctl.Bootstrap.Reset;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Launch;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Host;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Rendering.Components;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.Adoption.Nodes;

/// <summary>
/// Switches a running node from cpctl's pods to the kubeadm pods in its <see cref="KubeadmFileTree"/>, and removes cpctl's files. The agent
/// is stopped first, because it would undo each step. Safe to repeat from any point.
/// </summary>
internal sealed class NodeReturnToKubeadm(NodeTaskContext work)
{
    /// <summary>How long a pod that has no clients may take to stop.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(5);

    private readonly NodePaths _paths = work.Paths;
    private readonly KubeadmFileTree _tree = new(work.Paths);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        if (!_tree.Exists && !File.Exists(_paths.NodeIdentityFile))
        {
            // An adoption interrupted before it had saved kubeadm's files may have left its drop-in for etcd's service. Remove that.
            if (!File.Exists(_paths.Manifest(ComponentNames.Etcd)) && EtcdServiceUnit.Find(_paths) is { } service)
                await service.ReleaseAsync(cancellationToken);
            TemporaryFiles.DestroyOn(_paths);
            return;
        }

        using var cluster = work.Node.IsWorker
            ? null
            : await ClusterAdminAccess.OpenAsync(work.Services, work.Task.Servers, cancellationToken);
        await (cluster is null ? BeginAsync() : work.GrantedAsync(cluster, BeginAsync, cancellationToken));

        async Task BeginAsync()
        {
            if (work.Task.Action == NodeTaskKind.Eject)
                await new KubeadmFileGenerator(work).PrepareAsync(cluster, cancellationToken);
            else if (!work.Task.IsBegun && _tree.Obstacle(work.Time.GetUtcNow()) is { } obstacle)
                throw new InvalidDataException(obstacle);
            work.Save(work.Task with { IsBegun = true });
            await ChangeAsync(cluster, cancellationToken);
        }
    }

    /// <param name="cluster">The API and etcd clients; null on a worker. If set, the caller must hold the disruption lock.</param>
    public async Task ChangeAsync(ClusterAdminAccess? cluster, CancellationToken cancellationToken)
    {
        work.Report("stopping the agent");
        await work.Kubelet.RemoveUnitsAsync(stopsKubelet: false, cancellationToken);
        await RemoveAsync([ComponentNames.Operator, ComponentNames.Agent], Grace, cancellationToken);
        using (await FileLock.AcquireAsync(_paths.AgentLock, work.Time, cancellationToken))
        {
            // Remove the operator and the agent again, because the agent may have restored a manifest before it stopped.
            await RemoveAsync([ComponentNames.Operator, ComponentNames.Agent], Grace, cancellationToken);
            _tree.PlaceFiles();
            new KubeadmFileGenerator(work).PlaceKubeletConfiguration();
            if (cluster is not null)
                await EtcdAsync(cluster, cancellationToken);

            work.Report("restarting the kubelet");
            await work.Kubelet.SystemctlAsync(["restart", "kubelet.service"], cancellationToken);
            await work.WaitAsync("the kubelet", [], KubeletMissingAsync, cancellationToken);

            // Stop these pods again: before its restart, the kubelet may have started one whose manifest was already removed. An agent that
            // started this way does nothing, because this method holds the agent's lock file.
            await RemoveAsync([ComponentNames.Operator, ComponentNames.Agent, ComponentNames.Etcd], Grace, cancellationToken);
            if (cluster is not null)
            {
                await ApiServerAsync(cluster, cancellationToken);
                await InPlaceAsync(cancellationToken);
            }
        }

        RemoveTraces();
        _tree.Delete();
    }

    /// <summary>
    /// Replaces the etcd pod with kubeadm's, or with the service that ran the member before. This must precede the kubelet's restart: a
    /// kubelet calls the API before it starts or removes a static pod, and would hang while the only etcd member is down. Until its
    /// restart it calls the stopped agent's proxy, which fails at once.
    /// </summary>
    private async Task EtcdAsync(ClusterAdminAccess cluster, CancellationToken cancellationToken)
    {
        using var failover = new EtcdFailover(_paths, work.Time, NullLogger.Instance);
        await failover.CloseAsync(cancellationToken);
        var pods = new StaticPodStateDescriber(work.Cri, _paths, work.Node.Name);
        var member = new LocalEtcdMemberRestarter(work, cluster);
        var service = _tree.HasEtcdPod ? null : EtcdServiceUnit.Find(_paths);
        var isBack = _tree.HasEtcdPod
            ? _tree.IsPlaced(ComponentNames.Etcd) && await pods.IsRunningAsync(ComponentNames.Etcd, cancellationToken)
            : service is null || await service.IsActiveAsync(cancellationToken);
        var other = isBack ? null : await member.LeaveAsync(cancellationToken);
        if (other is not null && File.Exists(EtcdCredentialFiles.Agent(_paths).Key))
            await failover.OpenAsync([other], cancellationToken);

        work.Report("replacing etcd");
        var grace = TimeSpan.FromSeconds(EtcdManifest.GracePeriodSeconds);
        if (service is not null && other is not null)
            await member.DrainAsync(() => RemoveAsync([ComponentNames.Etcd], grace, cancellationToken), cancellationToken);
        else
            await RemoveAsync([ComponentNames.Etcd], grace, cancellationToken);
        _tree.EtcdData.GiveBack();
        if (_tree.HasEtcdPod)
            await StartAsync(ComponentNames.Etcd, grace, cancellationToken);
        else if (service is not null)
            await service.StartAsync(cancellationToken);
        await work.WaitAsync(
            service?.Name ?? "kubeadm's etcd",
            [ComponentNames.Etcd],
            async token =>
                await member.IsHealthyAsync(token) && (service is null || await service.IsActiveAsync(token)) ? null
                : service is null ? await pods.DescribeAsync(ComponentNames.Etcd, token)
                : $"its member is not healthy yet; `journalctl -u {service.Name}` has its log",
            cancellationToken
        );
        if (service is not null)
            await service.ReleaseAsync(cancellationToken);
        await failover.CloseAsync(cancellationToken);

        // Wait a second, so that requests that are still being relayed can finish.
        await Task.Delay(TimeSpan.FromSeconds(1), work.Time, cancellationToken);
    }

    /// <summary>
    /// Switches to kubeadm's API server. It starts on port 6443 behind cpctl's redirect, and gets traffic once it is ready.
    /// </summary>
    private async Task ApiServerAsync(ClusterAdminAccess cluster, CancellationToken cancellationToken)
    {
        work.Report("replacing the API server");
        var slots = new ApiServerPortSwitch(_paths, work.Time);
        await slots.SpareLoopbackAsync(cancellationToken);
        await StartAsync(ComponentNames.ApiServer, Grace, cancellationToken);
        await work.WaitAsync(
            "kubeadm's API server",
            [ComponentNames.ApiServer],
            async token => await cluster.ServerFaultAsync("127.0.0.1", token) is null ? null : "kubeadm's API server is not ready yet",
            cancellationToken
        );
        await slots.EndRedirectAsync(cancellationToken);

        // Stop cpctl's API server soon after its shutdown delay. From then on it only waits for watches, which clients reopen anyway.
        await RemoveAsync(
            [ComponentNames.ApiServer],
            GoDuration.Parse(work.Task.Spec.ApiServer.ShutdownDelayDuration) + Grace,
            cancellationToken
        );
        await slots.RemoveAsync(cancellationToken);
    }

    private async Task InPlaceAsync(CancellationToken cancellationToken)
    {
        work.Report("replacing the controller manager and the scheduler");
        (string Name, int Port)[] components =
        [
            (ComponentNames.ControllerManager, ComponentPorts.ControllerManager),
            (ComponentNames.Scheduler, ComponentPorts.Scheduler),
        ];
        await Task.WhenAll(components.Select(component => StartAsync(component.Name, Grace, cancellationToken)));
        using var health = new HealthEndpointProbe();
        foreach (var (name, port) in components)
        {
            var pod = StaticPodManifestFile.PodOf(StaticPodManifestFile.ReadAll(_paths), name)!;
            var host = pod.Flag("bind-address") is { } address and not ("0.0.0.0" or "::") ? address : "127.0.0.1";
            var url = new UriBuilder(
                "https",
                host,
                int.Parse(pod.Flag("secure-port") ?? $"{port}", CultureInfo.InvariantCulture),
                "healthz"
            );
            await work.WaitAsync(
                $"kubeadm's {name}",
                [name],
                async token => await health.FaultAsync($"{url}", token) is null ? null : $"kubeadm's {name} is not ready yet",
                cancellationToken
            );
        }
    }

    /// <summary>Writes kubeadm's manifest of a component, after any other pod of that name has stopped.</summary>
    private async Task StartAsync(string component, TimeSpan grace, CancellationToken cancellationToken)
    {
        var isPlaced = _tree.IsPlaced(component);
        if (!isPlaced)
        {
            File.Delete(_paths.Manifest(component));
            await work.StopAsync([component], grace, cancellationToken);
        }

        await new ExitedContainerCleanup(work.Cri, work.Node.Name).ForgetAsync(component, cancellationToken);
        if (!isPlaced)
            _tree.PlaceManifest(component);
    }

    private async Task<string?> KubeletMissingAsync(CancellationToken cancellationToken) =>
        await work.Services.Host.ReachAsync(work.Node.Ip, ComponentPorts.Kubelet, cancellationToken) == TcpConnectResult.Answers
            ? null
            : "the kubelet has not started yet";

    /// <summary>Removes cpctl's manifests of these components and stops their pods, including pods that are already terminating.</summary>
    private async Task RemoveAsync(string[] components, TimeSpan grace, CancellationToken cancellationToken)
    {
        foreach (var file in StaticPodManifestDirectory.Files(_paths).Where(file => IsOwn(Path.GetFileNameWithoutExtension(file))))
            File.Delete(file);

        var suffix = $"-{work.Node.Name}";
        var pods = (await work.Cri.ListSandboxesAsync(null, cancellationToken))
            .Where(pod => pod.Labels.ContainsKey(PodLabels.Component) && pod.Name.EndsWith(suffix, StringComparison.Ordinal))
            .Select(pod => pod.Name[..^suffix.Length]);
        await work.StopAsync([.. pods.Where(IsOwn)], grace, cancellationToken);

        // Whether a pod is cpctl's: the operator, or a component's name with a suffix. kubeadm's pods have no suffix.
        bool IsOwn(string pod) =>
            ManifestFile.ComponentOf(pod) is { } component && components.Contains(component) && !ComponentPod.Components.Contains(pod);
    }

    /// <summary>Deletes cpctl's copies of keys, and archives its other files. The node's identity file is removed last.</summary>
    private void RemoveTraces()
    {
        TemporaryFiles.DestroyOn(_paths);
        var directories = new[] { _paths.PkiDirectory, _paths.EtcdPkiDirectory, _paths.KubeletPkiDirectory }.Where(Directory.Exists);
        string[] copies =
        [
            // Include cpctl's certificates: they are symlinks into a directory named "..<something>", as in a Secret volume.
            .. from entry in directories.SelectMany(directory => new DirectoryInfo(directory).EnumerateFileSystemInfos())
            where entry.Name.StartsWith("..", StringComparison.Ordinal) || entry.LinkTarget is ['.', '.', not '/', ..]
            select entry.FullName,
            _paths.SparesOf(_paths.StateDirectory).Root,
            _paths.AgentKubeconfig,
            _paths.OperatorKubeconfig,
            _paths.LocalKubeletKubeconfig,
            _paths.KubeletEnvironmentFile,
            Path.Combine(_paths.EtcdDataDirectory, DataDirectoryOwner.FileName),
            _paths.CredentialsDirectory,
            _paths.EncryptionConfigDirectory,
            _paths.SignersDirectory,
            .. TemporaryFiles.OfInterruptedWork(_paths),
            _paths.BinDirectory,
            _paths.AgentSocket,
        ];
        foreach (var entry in copies.Select(path => new FileInfo(path)))
        {
            if (entry.LinkTarget is not null || entry.Exists)
                entry.Delete();
            else if (Directory.Exists(entry.FullName))
                Directory.Delete(entry.FullName, recursive: true);
        }

        var archive = new NodeFileArchiver(
            Path.Combine(_paths.ArchiveDirectory, $"{CompactTime.Seconds(work.Time.GetUtcNow())}-return"),
            work.Time
        );
        foreach (var trace in CpctlNodeFiles.Of(_paths).Where(trace => trace.StartsWith(_paths.StateDirectory, StringComparison.Ordinal)))
        {
            if (trace != _paths.KubeadmFilesDirectory)
                archive.Move(trace);
        }
    }
}
