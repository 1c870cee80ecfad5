using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;
using Cpctl.Pki.Signers;
using Cpctl.Workstation.Files;
using Cpctl.Workstation.Hosts;
using Cpctl.Workstation.OnNode;
using Cpctl.Workstation.Ssh;

namespace Cpctl.Workstation.Apply;

/// <summary>The steps that <c>cpctl apply</c> and <c>cpctl recover</c> share to make all listed hosts nodes of a running cluster.</summary>
internal sealed class ApplyAndRecoverSteps : IDisposable
{
    private readonly ClusterFile _file;
    private readonly TimeProvider _time;
    private readonly bool _isDryRun;
    private readonly List<(string Host, string Text)> _warnings = [];
    private readonly HashSet<RemoteHost> _prepared = [];

    public ApplyAndRecoverSteps(ClusterFile file, SshOptions ssh, bool isDryRun, TimeProvider time, IHostProgress progress)
    {
        (_file, _isDryRun, _time) = (file, isDryRun, time);
        Fleet = new Fleet(file.Hosts.Hosts, ssh, time, progress);
        Uploads = new HostUploadFiles(file.Hosts.Cpctl is { } cpctl ? file.Beside(cpctl) : null);
        Setup = new HostSetup(file, Uploads, isDryRun, Warn);
    }

    public Fleet Fleet { get; }

    public HostUploadFiles Uploads { get; }

    public HostSetup Setup { get; }

    /// <summary>What the command changed in the cluster, or in a dry run would change.</summary>
    public List<string> Changes { get; } = [];

    public List<string> Notes { get; } = [];

    /// <summary>Whether to change the API endpoint and the nodes' roles to match the cluster file. False in a recovery or reset.</summary>
    public bool FollowsFile { get; init; }

    /// <summary>The public key hash of the cluster's CA, as given by the user; null if none was given.</summary>
    public string? GivenPin { get; init; }

    /// <summary>
    /// How long a failed verification is retried, because the cluster's components may still be starting or reconnecting.
    /// </summary>
    public TimeSpan ReconnectLimit { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Waits for the rollout, so that the verification tests the new settings. Returns false if it is not complete.</summary>
    public Func<CancellationToken, Task<bool>> FollowRollout { get; set; } = _ => Task.FromResult(true);

    /// <summary>Whether nodes missing from the cluster file are drained before removal. False in a recovery, where they are dead.</summary>
    public bool Drains { get; init; }

    /// <summary>The config.json that is applied with the file's objects; null to leave the cluster's.</summary>
    public string? RegistryCredentials { get; set; }

    /// <summary>
    /// The control-plane nodes, in the order in which to try them. Those that the file lists as workers come last: such a node may have
    /// been demoted again while it was offline, and still hold control-plane keys.
    /// </summary>
    public IEnumerable<RemoteHost> ControlPlaneNodes =>
        Fleet.Working.Where(host => host.RunsControlPlane).OrderBy(host => host.Entry.Role == NodeRole.Worker);

    private bool HasChanged => !_isDryRun && (Changes.Count > 0 || Fleet.Hosts.Any(host => host.Changes.Count > 0));

    private IEnumerable<AuthorityPin> KnownPins =>
        AuthorityPin.ParseOrNull(GivenPin) is { } pin ? [pin] : KubeconfigFile.PinsOf(_file.Kubeconfig);

    /// <summary>Connects to the hosts, checks that they can form one cluster, and installs this cpctl on the control-plane nodes.</summary>
    public async Task OpenAsync(CancellationToken cancellationToken)
    {
        await Fleet.OpenAsync(locks: !_isDryRun, cancellationToken);
        NodeAddressSelector.Make(Fleet.Hosts, _file.Spec);

        // Allow a changed API endpoint only if the nodes have a CA that the workstation knows. Otherwise they may be another cluster.
        var movesEndpoint =
            FollowsFile && ControlPlaneNodes.SelectMany(host => host.Facts!.Authorities).Select(AuthorityPin.Of).Intersect(KnownPins).Any();
        if (HostCompatibility.Objection(Fleet.Hosts, _file.Spec, movesEndpoint) is { } objection)
            throw objection;
        HostCATrustRules.VerifyPromotions(Fleet.Hosts, KnownPins);
        foreach (var host in Fleet.Working)
        {
            host.Variables = HostProxyResolver.Variables(host, _file.Hosts.Proxy, _file.Spec);
            if (HostCompatibility.Unfit(host) is { } unfit)
                host.Fail(unfit);
            if (FollowsFile && HostCompatibility.AddressWarning(host) is { } warning)
                Warn(host, warning);
        }

        await Fleet.EachAsync(ControlPlaneNodes, host => Setup.InstallCpctlAsync(host, cancellationToken), cancellationToken);
    }

    /// <summary>Checks the hosts, then sets up those that pass. For a new cluster, a control-plane host must pass first.</summary>
    /// <param name="configuration">The configuration of a new cluster; null if there is a cluster, or will be one from a backup.</param>
    public async Task PrepareAsync(IEnumerable<RemoteHost> hosts, string? configuration, CancellationToken cancellationToken)
    {
        var fresh = hosts.Where(_prepared.Add).ToList();
        await Fleet.EachAsync(fresh, host => Setup.CheckAsync(host, For(host), cancellationToken), cancellationToken);
        var isUseful = configuration is null || Fleet.Working.Any(host => host.IsControlPlane);
        var passed = fresh.Where(host => isUseful && host.Failure is null);
        await Fleet.EachAsync(passed, host => Setup.PrepareAsync(host, For(host), cancellationToken), cancellationToken);
        await Fleet.EachAsync(fresh, host => Setup.CleanUpAsync(host, cancellationToken), cancellationToken);

        string? For(RemoteHost host) => host.IsControlPlane ? configuration : null;
    }

    /// <summary>
    /// Builds the request that applies these objects and the cluster file's pools and zones. If a node's role differs from its role in the
    /// file, its pool is not changed.
    /// </summary>
    public WorkstationClusterRequest Request(string? objects, bool isDryRun) =>
        new(
            objects,
            [
                .. from host in Fleet.Hosts
                where host.IsNode
                let hasRole = host.Role == host.Entry.Role
                let kubelet = isDryRun ? null : host.StagedKubelet
                select new NodePoolPlacement(host.Name!, hasRole ? host.Entry.Pool : null, host.Entry.Zone, kubelet, hasRole),
            ],
            isDryRun,
            RegistryCredentials: objects is null ? null : RegistryCredentials
        );

    /// <param name="found">The cluster's state.</param>
    /// <param name="mayRemove">Whether a member that the file does not list may be removed.</param>
    public async Task RunAsync(
        KubectlHost apiHost,
        ClusterResponse found,
        Func<NodeInfo, bool> mayRemove,
        CancellationToken cancellationToken
    )
    {
        Setup.Version = found.Version ?? Setup.Version;
        NodeMembershipPlan.RecognizeWiped(Fleet.Hosts, found.Namings());
        var plan = NodeMembershipPlan.Of(Fleet.Hosts, found.Members, mayRemove);
        foreach (var (host, why) in plan.Blocked)
            host.Fail(why);
        await Fleet.EachAsync(
            Fleet.Working.Where(host => host.IsNode),
            host => Setup.InstallCpctlAsync(host, cancellationToken),
            cancellationToken
        );
        await PrepareAsync(plan.Joins.Select(join => join.Host), configuration: null, cancellationToken);

        // With spec.controlPlane set, keep the roles: the operator promotes spare workers itself, so the file's roles may be outdated.
        var changesRoles = FollowsFile && !found.HasSpares && _file.Spec.ControlPlane is null;
        var following = found.Members.Where(member => changesRoles && member.FollowsRole).ToList();
        var removed = await new NodeMembershipPlanApplier(this, apiHost, _isDryRun, _time).RunAsync(plan, following, cancellationToken);
        var staying = plan.Unlisted.Except(removed).ToLookup(member => member.WasListed);
        foreach (var member in staying[true])
        {
            var advice = mayRemove(member) ? "it stays until every host works" : "--prune removes it";
            Notes.Add($"Node {member.Name} ({member.Ip}) is not in the file: {advice}.");
        }

        if (staying[false].Count() is > 0 and var others)
            Notes.Add($"Nodes that were never in the file, such as {staying[false].First().Name}: {others}. --prune leaves them.");

        if (_isDryRun)
            return;

        // Store the kubeconfig late, because doing so tests the endpoint, and a load balancer needs time to route to a new API server.
        await StoreKubeconfigAsync(apiHost, cancellationToken);
        var answer = FollowsFile && !HasChanged ? found : await apiHost.AskAsync(Request(null, isDryRun: false), cancellationToken);
        Changes.AddRange(answer.Changes);
        await VerifyAsync(apiHost, answer, hasPruned: Drains && removed.Count > 0, cancellationToken);
    }

    /// <param name="abandons">Whether to reset the node without removing it from the cluster, as all nodes are being reset.</param>
    public async Task ResetAsync(RemoteHost host, bool abandons, CancellationToken cancellationToken)
    {
        var script = abandons ? RemoteScript.Cpctl("for-workstation", "abandon") : RemoteScript.Cpctl("reset", "--yes");
        await host.DoAsync("reset", script, cancellationToken);
        await host.SurveyAsync(_time, cancellationToken);
        host.Changes.Add("reset");
        host.Rest("not a node");
    }

    /// <summary>Runs a command's work and returns the outcome for every host, even if the work fails.</summary>
    public async Task<ApplyOrRecoverReport> ReportAsync(Func<Task> work)
    {
        CpctlException[] end = [];
        try
        {
            await work();
        }
        catch (CpctlException e)
        {
            end = [e];
        }

        foreach (var host in Fleet.Working)
            host.Rest(host.IsNode ? "done" : "not a node");
        return new ApplyOrRecoverReport(
            [
                .. Fleet.Hosts.Select(host => new HostApplyResult(
                    host.Label,
                    host.Name,
                    RoleOf(host),
                    host.Ip,
                    host.Changes,
                    host.Failure is not null
                )),
            ],
            Changes,
            [
                .. _warnings
                    .Distinct()
                    .GroupBy(warning => warning.Text, warning => warning.Host, StringComparer.Ordinal)
                    .Select(hosts => $"{string.Join(", ", hosts.Order(StringComparer.Ordinal))}: {Reword(hosts.Key)}"),
            ],
            Notes,
            [
                .. from host in Fleet.Hosts
                let failure = host.Failure
                where failure is not null
                select new CpctlException(failure.Code, $"{host.Label}: {failure.What}", Reword(failure.Why), Reword(failure.Remedy)),
                .. end.Select(error => new CpctlException(error.Code, error.What, Reword(error.Why), Reword(error.Remedy))),
            ]
        );

        string Reword(string text) => ClusterFileRemedyText.Of(text, HasChanged);
    }

    public void Warn(RemoteHost host, string text)
    {
        lock (_warnings)
            _warnings.Add((host.Label, text));
    }

    public void Dispose()
    {
        Fleet.Dispose();
        Uploads.Dispose();
    }

    internal static string RoleOf(RemoteHost host) => host.IsControlPlane ? NodeRoles.ControlPlane : NodeRoles.Worker;

    private async Task StoreKubeconfigAsync(KubectlHost apiHost, CancellationToken cancellationToken)
    {
        var (received, trusted) = (await apiHost.KubeconfigAsync(cancellationToken), HostCATrustRules.Authorities(Fleet.Hosts, KnownPins));
        var server = await KubeconfigFile.ChooseServerAsync(_file.Kubeconfig, received, [.. ControlPlaneNodes], Say, cancellationToken);
        Notes.AddRange(KubeconfigFile.Store(_file.Kubeconfig, received, trusted, _time.GetUtcNow(), Say, server));

        void Say(string text) => Warn(apiHost.Host, text);
    }

    private async Task VerifyAsync(KubectlHost apiHost, ClusterResponse answer, bool hasPruned, CancellationToken cancellationToken)
    {
        Notes.AddRange(answer.Members.Select(member => member.AddressProblem()).OfType<string>());
        if (answer.HasNoNetworkPlugin && !_file.HasManifests)
        {
            Notes.Add("No node is ready without a network plugin: set spec.podNetwork, or name a plugin under `manifests`.");
        }
        else if (answer.IsVerified)
        {
            foreach (var host in Fleet.Working.Where(host => answer.Members.Any(member => member.Name == host.Name && !member.IsHealthy)))
                Warn(host, "the node is not healthy: see `cpctl status`");
        }
        else if (Fleet.Hosts.All(host => host.Failure is null))
        {
            await apiHost.WaitForNodesAsync(Fleet.Hosts.Select(host => host.Name), cancellationToken);
            var isComplete = await FollowRollout(cancellationToken);
            if (hasPruned)
                await apiHost.WaitForDnsAsync(cancellationToken);
            await apiHost.VerifyAsync(ReconnectLimit, cancellationToken);
            await apiHost.AskAsync(new WorkstationClusterRequest(null, [], IsDryRun: false, MarksVerified: isComplete), cancellationToken);
            Notes.Add("The cluster passed `cpctl verify`.");
        }
    }
}
