using System.Text;
using Cpctl.Adoption.Access;
using Cpctl.Agent.LocalApi;
using Cpctl.Agent.Slots;
using Cpctl.Agent.State;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Join;
using Cpctl.Bootstrap.Kubeadm;
using Cpctl.Bootstrap.Nodes;
using Cpctl.Cluster.Status;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Launch;
using Cpctl.KubeClient;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;
using Cpctl.Pki.Credentials;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Sealing;
using Cpctl.Pki.Signers;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Rendering.Components;
using Cpctl.StaticPods.RevisionStorage;

namespace Cpctl.Adoption.Nodes;

/// <summary>
/// Installs the agent on a running kubeadm node. The agent then replaces kubeadm's pods as it would those of an old revision. A node that
/// does not become healthy is rolled back to kubeadm's files. Safe to repeat from any point.
/// </summary>
internal sealed class NodeAdoption(NodeTaskContext work)
{
    private const int FirstEpoch = 1;

    /// <summary>The number of restarts after which a cpctl pod counts as failed. Restarts in earlier boots do not count.</summary>
    private const int CrashLoop = 4;

    private static readonly TimeSpan LeaseLife = TimeSpan.FromSeconds(30);

    private readonly NodePaths _paths = work.Paths;
    private readonly KubeadmFileTree _originals = new(work.Paths);
    private readonly Dictionary<string, int> _fewestRestarts = new(StringComparer.Ordinal);

    /// <summary>The pods whose logs an error quotes: the first component that is not ready, and the agent.</summary>
    private readonly List<string> _suspects = [ComponentNames.Agent];
    private long? _leasedAt;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        // Check the node again before changing it: the earlier check may be minutes old, and kubeadm may have run since.
        if (!work.Task.IsBegun && (await new NodeAdoptionCheck(work).RunAsync(pulls: true, cancellationToken)).Problem is { } problem)
            throw new InvalidDataException(problem);

        if (work.Node.IsWorker)
        {
            await TryAsync(cluster: null, () => JoinAsync(cancellationToken), cancellationToken);
            return;
        }

        using var cluster = await ClusterAdminAccess.OpenAsync(work.Services, work.Task.Servers, cancellationToken);
        await work.GrantedAsync(
            cluster,
            () => TryAsync(cluster, () => TakeOverAsync(cluster, cancellationToken), cancellationToken),
            cancellationToken
        );
    }

    private async Task TryAsync(ClusterAdminAccess? cluster, Func<Task> adopt, CancellationToken cancellationToken)
    {
        if (work.Task.Failure is null)
        {
            var comparison = new NodeBeforeAfterComparer(work, cluster);
            if (!_originals.Exists)
            {
                work.Save(work.Task with { Before = await comparison.BeforeAsync(cancellationToken) });
                var controlPlane = cluster is null ? null : KubeadmNode.Read(_paths, work.Services.Host);
                if (controlPlane?.EtcdService is { } service)
                    await new EtcdServiceUnit(_paths, service.Unit).YieldAsync(cancellationToken);
                await _originals.KeepOriginalsAsync(controlPlane, cancellationToken);
            }

            work.Save(work.Task with { IsBegun = true });
            try
            {
                await adopt();
                await comparison.RequireAdoptedAsync(cancellationToken);
                _originals.EtcdData.Settle();
                _originals.Disarm();
                return;
            }
            catch (Exception e) when (!cancellationToken.IsCancellationRequested)
            {
                work.Save(work.Task with { Failure = e.Message });
            }
        }

        if (_originals.Exists)
            await new NodeReturnToKubeadm(work).ChangeAsync(cluster, cancellationToken);
    }

    private async Task JoinAsync(CancellationToken cancellationToken)
    {
        if (JoinJournal.Finished(_paths) is null)
        {
            var node = new NodeNaming(work.Node.Name, work.Node.Ip) { SecondIp = work.Node.SecondIp };
            var input = JoinInput.Parse(work.Task.Join!, node) with { IsAdoption = true, PoolKubelet = work.Task.PoolKubelet };
            using var joining = new JoinContext(input, _paths, work.Services.Host, work.Cri, work.Time);
            await new JoinSequence(joining).RunAsync(work, cancellationToken);
        }

        await work.WaitAsync("the agent", [ComponentNames.Agent], MissingAsync, cancellationToken);
    }

    private async Task TakeOverAsync(ClusterAdminAccess cluster, CancellationToken cancellationToken)
    {
        _originals.EtcdData.Link();

        // Skip this setup if the kubelet's environment file exists: it is written last, and from then on the agent owns the node's files.
        if (!File.Exists(_paths.KubeletEnvironmentFile))
            await WriteFilesAsync(cluster, cancellationToken);

        // Check the quorum before the agent starts: it is unaware of etcd's systemd service, and goes straight on to the API server.
        var (member, service) = (new LocalEtcdMemberRestarter(work, cluster), _originals.HasEtcdPod ? null : EtcdServiceUnit.Find(_paths));
        if (service is not null && await service.IsActiveAsync(cancellationToken))
            await member.LeaveAsync(cancellationToken);

        work.Report("restarting the kubelet");
        await work.Kubelet.EnsureRunningAsync(cancellationToken);
        if (service is not null)
        {
            // The agent may replace the API server while the service stops.
            await KeepInServiceAsync(cluster, cancellationToken);
            await member.TakeFromAsync(service, cancellationToken);
        }

        await work.WaitAsync(
            "the node to become healthy",
            _suspects,
            async token =>
            {
                _originals.EtcdData.Take(work.Services.Host);
                await KeepInServiceAsync(cluster, token);

                // Stop kubeadm's etcd once its manifest is gone. Otherwise it fails requests for seconds, waiting for watches to end.
                if (!File.Exists(_paths.Manifest(ComponentNames.Etcd)))
                    await work.StopAsync([ComponentNames.Etcd], TimeSpan.FromSeconds(EtcdManifest.GracePeriodSeconds), token);
                return await MissingAsync(token);
            },
            cancellationToken
        );
    }

    private async Task WriteFilesAsync(ClusterAdminAccess cluster, CancellationToken cancellationToken)
    {
        var (node, spec, api) = (work.Node, work.Task.Spec, cluster.Api);
        work.Report("signers and certificates");
        var signers = SignerSet.TryLoad(_paths)
            ?? NodeAdoptionCheck.Signers(KubeadmNode.Read(_paths, work.Services.Host), work.Task.Origin!.ClusterId, work.Time);
        signers.Save(_paths);
        using (var key = SealingKey.LoadOrCreate(_paths))
        {
            await work.WaitAsync(
                "the signers to be sealed",
                [],
                async token =>
                    await cluster.RetryAsync(() => new SignersSecretStore(api).PutAsync(signers, node.Name, key.PublicKey, token), token)
                        ? null
                        : "the cluster's keys are changing",
                cancellationToken
            );
        }

        var revision = await cluster.RetryAsync(
            async () =>
            {
                var own = await api.GetAsync(ResourceTypes.ControlPlaneNodes, null, node.Name, cancellationToken);
                var name = RevisionSecret.NameOf(own.Spec.TargetRevision);
                return RevisionSecret.ReadVerified(
                    await api.GetAsync(ResourceTypes.Secrets, RevisionSecret.Namespace, name, cancellationToken),
                    signers
                );
            },
            cancellationToken
        );
        await ClaimMemberAsync(cluster, cancellationToken);

        var endpoint = spec.ControlPlaneEndpoint!;
        var naming = new NodeNaming(node.Name, node.Ip) { SecondIp = node.SecondIp };
        var identity = LocalNodeIdentity.Of(naming, NodeRole.ControlPlane, signers.ClusterId, endpoint, _paths);
        identity.Save(_paths);
        NodeCredentials.EnsureControlPlane(signers, PkiSettings.From(spec, endpoint), identity, _paths, work.Time);
        FirstRevisionSeeder.Assign(revision, ApiServerPortSwitch.First, identity, _paths);
        RevisionFileWriter.Write(
            [
                .. NodePlaceholders
                    .Fill(revision, identity, ApiServerPortSwitch.First)
                    .Where(file => file.Component is ComponentNames.Settings or ComponentNames.Kubelet or ComponentNames.Agent),
            ],
            _paths
        );
    }

    /// <summary>Records the running etcd member as this node's, so that cpctl's etcd starts with the same data and member id.</summary>
    private async Task ClaimMemberAsync(ClusterAdminAccess cluster, CancellationToken cancellationToken)
    {
        var view = await cluster.ObserveAsync(cancellationToken);
        var members = new MemberList(view.ClusterId, [.. view.Members.Select(member => member.Info)]);
        var member = MemberIdentity.Joining(members, work.Node.Name, EtcdUrls.Peer(work.Node.Ip), FirstEpoch)
            ?? throw new InvalidDataException($"etcd lists no member at {work.Node.Ip}: {view.Problem}");
        new DataDirectoryValidator(_paths.EtcdDataDirectory).Stamp(member);
        member.Save(_paths.MembershipFile);
    }

    /// <summary>
    /// Keeps this node in the endpoints of the Service default/kubernetes until the operator manages them, by writing an extra lease to
    /// etcd. kubeadm's API servers build those endpoints from the leases, and the last server to stop would leave them empty.
    /// </summary>
    private async Task KeepInServiceAsync(ClusterAdminAccess cluster, CancellationToken cancellationToken)
    {
        if (_leasedAt is { } at && work.Time.GetElapsedTime(at) < LeaseLife / 3)
            return;

        var key = $"{EtcdPrefix.Of(work.Task.Spec)}/masterleases/cpctl-{work.Node.Name}";
        var lease = $$"""{"apiVersion":"v1","kind":"Endpoints","subsets":[{"addresses":[{"ip":"{{work.Node.Ip}}"}]}]}""";
        try
        {
            var member = cluster.Etcd.At(EtcdUrls.Client(cluster.Servers.FirstOrDefault(server => server != work.Node.Ip, work.Node.Ip)));
            await member.PutExpiringAsync(key, Encoding.UTF8.GetBytes(lease), LeaseLife, cancellationToken);
            _leasedAt = work.Time.GetTimestamp();
        }
        catch (EtcdException)
        {
            // Ignore the error: the etcd member is restarting, and the endpoint lease outlasts the restart.
        }
    }

    private async Task<string?> MissingAsync(CancellationToken cancellationToken)
    {
        NodeReport report;
        try
        {
            using var agent = new AgentSocketClient(_paths);
            report = await agent.StatusAsync(cancellationToken);
        }
        catch (CpctlException)
        {
            return "the agent has not started yet";
        }

        if (FirstRevisionProgressDescriber.Missing(report.Node) is not { } missing)
            return null;

        var components = report.Node.Status?.Components ?? [];
        var failing = components.FirstOrDefault(KeepsFailing);
        _suspects.RemoveRange(0, _suspects.Count - 1);
        if ((failing ?? components.FirstOrDefault(one => !one.Ready)) is { Name: not ComponentNames.Agent } suspect)
            _suspects.Insert(0, suspect.Name);
        return failing is not null
            ? throw new CpctlException(ExitCode.Failed, $"{failing.Name} keeps failing", failing.Message ?? missing, "")
            : report.Waiting ?? "the agent applies its first revision";
    }

    /// <summary>
    /// Whether a pod is crash-looping. kubeadm's scheduler and controller manager are ignored, because they are about to be replaced. After
    /// a boot, kubeadm's scheduler crashes because it can't read the certificate that cpctl's kubeconfig names.
    /// </summary>
    private bool KeepsFailing(ComponentStatus component)
    {
        // Count restarts from the lowest count seen, because the count of kubeadm's pod is still reported briefly after its removal.
        var isKubeadms =
            component.Name is ComponentNames.Scheduler or ComponentNames.ControllerManager && _originals.IsPlaced(component.Name);
        var before = isKubeadms ? int.MaxValue : _fewestRestarts.GetValueOrDefault(component.Name, int.MaxValue);
        var fewest = _fewestRestarts[component.Name] = Math.Min(component.Restarts, before);
        return !component.Ready && component.Restarts - fewest >= CrashLoop;
    }
}
