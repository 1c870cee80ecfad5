using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Adoption.Access;
using Cpctl.Adoption.Comparison;
using Cpctl.Adoption.Doctor;
using Cpctl.Adoption.Nodes;
using Cpctl.Adoption.Tasks;
using Cpctl.Agent.Slots;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Checks;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Bootstrap.Install;
using Cpctl.Bootstrap.Kubeadm;
using Cpctl.Bootstrap.Nodes;
using Cpctl.Etcd.Observation;
using Cpctl.KubeClient;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Host;
using Cpctl.Pki.Signers;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Reservations;

namespace Cpctl.Adoption.Adopt;

/// <summary>
/// <c>cpctl adopt plan</c>: reads this node's files, etcd and the API, and works out what an adoption would do. Changes nothing.
/// </summary>
public sealed class AdoptionPlanner(NodeServices services, AdoptionOptions options)
{
    /// <summary>The cpctl pods that start on a node while all of kubeadm's pods still run, and so need extra capacity.</summary>
    private static readonly string[] Additional =
    [
        ComponentNames.Agent,
        ComponentNames.Operator,
        ComponentNames.Etcd,
        ComponentNames.ApiServer,
    ];

    /// <exception cref="CpctlException">
    /// Exit code 2: this is not a kubeadm control-plane node, or the spec patch is invalid. Exit code 3: the node has no usable CA.
    /// </exception>
    public async Task<AdoptionPlan> RunAsync(CancellationToken cancellationToken)
    {
        var node = KubeadmNode.TryRead(services.Paths, services.Host)
            ?? throw new CpctlException(
                ExitCode.BadInput,
                "there is nothing to adopt here",
                services.Host.IsRoot ? "this machine is no control-plane node of kubeadm" : "not running as root",
                "Run the command as root on a control-plane node that kubeadm manages."
            );
        if (node.HasExternalEtcd)
        {
            return Refused([
                "etcd runs on other machines, and cpctl runs a member on each control-plane node: run `cpctl backup create` here and "
                    + "`cpctl restore` on a new machine, or first move the members to the control-plane nodes with `etcdctl member add`",
            ]);
        }

        try
        {
            if (Expired() is [_, ..] expired)
                return Refused([$"{NameList.Of(expired)} have expired: run `cpctl certs renew --kubeadm` on each control-plane node"]);

            using var cluster = await ClusterAdminAccess.OpenAsync(services, [], cancellationToken);
            var view = await cluster.ObserveAsync(cancellationToken);
            return !view.IsLinearizable
                ? Refused([$"etcd has no quorum: {view.Problem}. `cpctl doctor` may name the cause"])
                : await ApiErrorTranslator.ExplainAsync(() => PlanAsync(node, cluster, view, cancellationToken));
        }
        catch (Exception e) when (e is IOException or InvalidDataException or CryptographicException or CriException)
        {
            return Refused([e.Message]);
        }
        catch (CpctlException e) when (e.InnerException is InvalidDataException invalid)
        {
            // Invalid data in this node's files also arrives here, because ApiErrorTranslator wraps it in a CpctlException.
            return Refused([invalid.Message]);
        }
        catch (CpctlException e) when (e.Code == ExitCode.Refused)
        {
            return Refused([.. e.Why.Split('\n').Select(line => $"{e.What}: {line}")]);
        }
    }

    private static AdoptionPlan Refused(IReadOnlyList<string> refusals) => new([], [], null, [], [], [], refusals);

    /// <summary>Finds expired kubeadm certificates. They block the adoption, because a rollback to kubeadm would need them.</summary>
    private string[] Expired() =>
        [
            .. from file in DoctorLocalNode.Read(services).InspectCertificates(services.Time.GetUtcNow())
            where file.Inspection.Certificates.Any(one => !one.IsAuthority && one.Certificate.NotAfter < services.Time.GetUtcNow())
            select Path.GetFileName(file.File.Path),
        ];

    private static IEnumerable<string> Changes(ControlPlaneSpec spec, SignerSet signers, IReadOnlyList<NodeTaskTarget> members)
    {
        if (members.Count == 1)
            yield return "requests wait for a few seconds while the only etcd member restarts";
        if (members.Count > 1 && spec.ControlPlaneEndpoint == new NodeNaming("", members[0].Ip).Endpoint(ComponentPorts.ApiServer))
            yield return $"the endpoint is the address of {members[0].Name}, which joins need: --patch can set controlPlaneEndpoint";
        if (signers.Encryption.Active == EncryptionKey.None)
            yield return "Secrets stay unencrypted until you run `cpctl certs rotate encryption`";
        if (signers.Cluster.Active.Issuers.Count > 0)
            yield return "the cluster trusts only its own authority afterwards, not the issuers that follow it in ca.crt";
        if (spec.ApiServer.VerifyKubelets == false)
            yield return "API servers do not verify kubelets, as now: remove spec.apiServer.verifyKubelets when every worker has an agent";
        yield return "a kubelet that restarts shows its pods as not ready until their probes have passed again";
        yield return "`kubeadm join`, `upgrade` and `certs renew` stop working, and anonymous requests may reach only the health paths";
    }

    private async Task<AdoptionPlan> PlanAsync(
        KubeadmNode node,
        ClusterAdminAccess cluster,
        ClusterView view,
        CancellationToken cancellationToken
    )
    {
        var nodes = await cluster.Api.ListAllAsync(ResourceTypes.Nodes, null, null, cancellationToken);
        var derived = SpecFromKubeadmNode.Of(node, node.ReadEndpoint(), inPlace: true, AdoptionRules.NamesOfWorkers(nodes));
        var pooled = nodes.Count > 1 && options.Patch?.Names("kubelet.extraArgs") != true ? KubeletPools.TakeFlags(derived.Fields) : [];
        var loaded = await SystemdEtcdMember.WithLoadedImageAsync(node, derived.Fields, services.Time, cancellationToken);
        var spec = await CompleteAsync(node, SpecPatch.Merge(loaded, options.Patch?.Fields ?? []), cancellationToken);
        var members = AdoptionRules.ControlPlane(view, nodes, node.Name, spec);
        var (workers, skipped) = options.SkipsWorkers ? ([], []) : AdoptionRules.Workers(nodes, spec);
        List<string> refusals = [.. AdoptionRules.Refusals(view, nodes, spec.Rollout.AllowOutage)];
        if (members is not [var own, ..] || own.Name != node.Name)
            return Refused([.. refusals.DefaultIfEmpty($"this node, {node.Name}, has no etcd member or no Node")]);

        // Read all workers, even with --skip-workers: adopted later, they keep their settings only if the spec has just the shared ones.
        var running = await KubeletPools.ReadAsync(cluster, [.. members, .. AdoptionRules.Workers(nodes, spec).Able], cancellationToken);
        var (shared, pools) = KubeletPools.Split(loaded, running);
        var fields = SpecPatch.Merge(shared, options.Patch?.Fields ?? []);
        spec = await CompleteAsync(node, fields, cancellationToken);

        // The uid of kube-system is the conventional cluster id, and stays the same when an interrupted adoption resumes.
        var id = Guid.Parse((await cluster.Api.GetAsync(ResourceTypes.Namespaces, null, "kube-system", cancellationToken)).Metadata.Uid!);
        var signers = NodeAdoptionCheck.Signers(node, id, services.Time);
        var dropped = derived.DroppedNames.Count > 0 ? derived.DroppedNames : null;
        var record = new AdoptionRecord(
            AdoptionOperation.Adoption,
            JsonSerializer.SerializeToNode(spec, ApiJson.Default.ControlPlaneSpec)!.AsObject(),
            members
        )
        {
            Origin = new(id, KubeletPools.Split(derived.Fields, running).Shared, NodeAdoptionCheck.Fingerprint(signers), dropped),
        };
        var task = record.TaskFor(own, NodeTaskKind.CheckAdoption) with { RunningKubelet = running.GetValueOrDefault(own) };
        using var work = new NodeTaskContext(task, services, _ => { });
        var check = await new NodeAdoptionCheck(work).RunAsync(pulls: false, cancellationToken);
        var pods = Pods(
            spec,
            new NodeIdentity(own.Name, own.Ip, NodeRole.ControlPlane, id, spec.ControlPlaneEndpoint!) { SecondIp = own.SecondIp }
        );
        refusals.AddRange([
            .. check.Problem?.Split('\n') ?? [],
            .. await RoomAsync(cluster, [.. members, .. workers], pods, cancellationToken),
        ]);
        if (
            !spec.Encryption.Resources.ToHashSet(StringComparer.Ordinal).SetEquals(signers.Encryption.Active.Resources)
            || spec.Encryption.Kms is not null
        )
        {
            refusals.Add("spec.encryption must say what the API servers do now: change it after the adoption");
        }

        var doctor = await new DoctorRunner(services, (_, _, _) => Task.FromResult<string?>(null)).RunAsync(
            [DataProtectionRules.Backup.Name, DataProtectionRules.Encryption.Name],
            cancellationToken
        );
        var differences = await new NodeBeforeAfterComparer(work, cluster).ExpectedAsync(check.PoolKubelet, refusals, cancellationToken);
        var proxy = await cluster.Api.TryGetAsync(ResourceTypes.ConfigMaps, "kube-system", "kube-proxy", cancellationToken);
        return new AdoptionPlan(
            [.. members.Select(member => member.Name)],
            [.. workers.Select(worker => worker.Name)],
            ClusterConfigReader.Document(fields),
            [
                .. from one in differences
                where one is { Kind: NodeDifference.Flag, Component: not ComponentNames.Kubelet }
                select new FlagChange(one.Component, one.Name, one.Before, one.After),
            ],
            [.. check.Losses ?? [], .. AdoptionRules.MovedAddresses(members, nodes)],
            [
                .. doctor.Findings.Where(one => one.Severity < Severity.Notice).Select(one => one.What),
                .. skipped,
                .. pooled.Select(flag => $"the kubelet's --{flag} stays in the pools of the nodes that have it; new nodes do not get it"),
                .. AdoptionRules.KubeProxyRisks(proxy?.Data?.Values.AsEnumerable() ?? []),
                .. SystemdEtcdAdoptionRules.Changes(node.EtcdService, spec),
                .. new KubeadmFileTree(services.Paths).Risks(),
                .. Changes(spec, signers, members),
            ],
            refusals
        )
        {
            Pools = pools,
            Differences = differences,
            Record = refusals.Count == 0 ? record : null,
        };
    }

    /// <summary>
    /// Adds the defaults, the endpoint and cpctl's image to the spec. cpctl does not manage kube-proxy unless the patch asks for it.
    /// </summary>
    private async Task<ControlPlaneSpec> CompleteAsync(KubeadmNode node, JsonObject fields, CancellationToken cancellationToken)
    {
        var given = ConfigFile.ForeignCluster(fields, options.Patch is null ? "the derived spec" : "the derived spec with this patch");
        given = options.Image is { } image ? ConfigFile.WithImage(given, image) : given;
        using var cri = new CriClient(services.Paths.WithRuntime(node.RuntimeSocket).RuntimeSocket, services.Time);
        var completed = await new NewClusterDefaults(cri).CompleteAsync(
            given with
            {
                Spec = KubeProxyEnabledDefault.OfExistingCluster(given.Spec, isOwn: false),
            },
            new NodeNaming(node.Name, node.ApiUrl?.IdnHost ?? $"{services.Host.PrimaryAddress}"),
            cancellationToken
        );
        return completed.Spec;
    }

    private IReadOnlyList<StaticPodManifestFile> Pods(ControlPlaneSpec spec, NodeIdentity node) =>
        [
            .. from file in NodePlaceholders.Fill(FirstNodeFiles.Of(spec, node, services.Paths).Revision, node, ApiServerPortSwitch.First)
            where file.IsManifest
            select StaticPodManifestFile.Of(file.Component, file.Text),
        ];

    /// <summary>Checks that cpctl's pods fit on each node, because the kubelet would evict other pods to admit them.</summary>
    private static async Task<List<string>> RoomAsync(
        ClusterAdminAccess cluster,
        IEnumerable<NodeTaskTarget> nodes,
        IReadOnlyList<StaticPodManifestFile> pods,
        CancellationToken cancellationToken
    )
    {
        List<string> refusals = [];
        foreach (var node in nodes)
        {
            var needed = pods.Where(pod => node.IsWorker ? pod.FileName == ComponentNames.Agent : Additional.Contains(pod.FileName))
                .Aggregate(ResourceAmounts.OnePod, (sum, pod) => sum.Plus(ResourceAmounts.OfManifest(pod.Text)));
            if (
                await NodeCapacity.ReadAsync(cluster.Api, node.Name, _ => false, cancellationToken) is { } room
                && needed.Beyond(room.Free) is { } lack
            )
            {
                refusals.Add($"{node.Name} lacks {lack} for cpctl's pods: move pods away from it, or lower their requests");
            }
        }

        return refusals;
    }
}
