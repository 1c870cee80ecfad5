using System.Text.Json;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient.Resilience;
using Cpctl.NodeLocal.Host;
using Cpctl.StaticPods.Rollouts;
using Cpctl.Workstation.Hosts;
using Cpctl.Workstation.OnNode;
using Cpctl.Workstation.Ssh;

namespace Cpctl.Workstation.Apply;

/// <summary>The control-plane host through which a workstation command reaches the cluster's API.</summary>
internal sealed class KubectlHost(RemoteHost host, TimeProvider time)
{
    /// <summary>Succeeds if the API answers. It tests for output, because cpctl's exit code is also nonzero for a failed rollout.</summary>
    private const string ApiAnswers = "cpctl rollout status --output=json | grep -q .";

    /// <summary>
    /// How long to retry a refused node removal: etcd's status may still show a recovered or removed member as unhealthy.
    /// </summary>
    private static readonly TimeSpan RemovalLimit = TimeSpan.FromMinutes(1);

    /// <summary>How long to retry an API endpoint that does not answer: a new virtual IP works only after the next rollout.</summary>
    private static readonly TimeSpan EndpointLimit = TimeSpan.FromMinutes(3);

    private static readonly TimeSpan VerifyPause = TimeSpan.FromSeconds(5);

    /// <summary>The host that runs the commands. Before it is demoted to a worker, the caller sets another control-plane host.</summary>
    public RemoteHost Host { get; set; } = host;

    /// <summary>Reconnects to the host, which a NodePool change may reboot; null if a dropped connection ends the command.</summary>
    public Fleet? Fleet { get; set; }

    public ClusterResponse? LastAnswer { get; private set; }

    /// <summary>Returns the first of the nodes on which the API answers.</summary>
    /// <exception cref="CpctlException">The API answers on none of them (exit code 4).</exception>
    public static async Task<(KubectlHost KubectlHost, ClusterResponse Answer)> FindAsync(
        IEnumerable<RemoteHost> nodes,
        WorkstationClusterRequest request,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        var reasons = new List<string>();
        foreach (var node in nodes)
        {
            try
            {
                var apiHost = new KubectlHost(node, time);
                return (apiHost, await apiHost.AskAsync(request, cancellationToken));
            }
            catch (CpctlException e) when (e.Code != ExitCode.BadInput)
            {
                reasons.Add($"{node.Label}: {e.Message}");
            }
        }

        throw new CpctlException(
            ExitCode.Unreachable,
            "the cluster's API answers on no control-plane host",
            reasons.Count == 0 ? "no control-plane node is left" : string.Join('\n', reasons),
            "`cpctl recover -f FILE` says what is left, and proposes a way back."
        );
    }

    public async Task<ClusterResponse> AskAsync(WorkstationClusterRequest request, CancellationToken cancellationToken)
    {
        var script = RemoteScript
            .Cpctl("for-workstation", "cluster")
            .With(JsonSerializer.Serialize(request, WorkstationRequestJson.Default.WorkstationClusterRequest));
        var result = await RunAsync(script, cancellationToken);
        if (request.IsDryRun && result.ExitCode != 0 && Host.Changes.Contains("cpctl", StringComparer.Ordinal) && IsUnknown(result))
        {
            throw new CpctlException(
                ExitCode.BadInput,
                $"a dry run can't read the cluster through {Host.Label}",
                "the host has no cpctl of this release, and a dry run installs none",
                "Install this release's package there, or use `cpctl diff -f FILE` for the settings."
            );
        }

        var json = result.OrThrow("using the cluster's API");
        return LastAnswer = JsonSerializer.Deserialize(json, WorkstationRequestJson.Default.ClusterResponse)!;
    }

    public Task<ClusterResponse> StateAsync(CancellationToken token) => AskAsync(new(null, [], IsDryRun: true), token);

    /// <summary>Joins a host with a dedicated bootstrap token, which is deleted afterwards.</summary>
    public async Task JoinAsync(RemoteHost joiner, IEnumerable<string> options, CancellationToken cancellationToken)
    {
        string[] role = joiner.IsControlPlane ? [] : ["--worker"];
        string[] pool = joiner.Entry.Pool is { } name ? [$"--pool={name}"] : [];
        var create = RemoteScript.Cpctl([
            "token",
            "create",
            "--output=json",
            "--ttl=1h",
            $"--description=for {joiner.Name}",
            .. role,
            .. pool,
        ]);
        var created = StrictJson.Parse((await RunAsync(create, cancellationToken)).OrThrow($"creating a token on {Host.Label}"))!;
        var (token, line) = ((string)created["token"]!, ((string)created["command"]!).Split(' '));
        var (endpoint, pin) = (line[2].Trim('\''), line[Array.IndexOf(line, "--ca-cert-hash") + 1]);
        string[] arguments = ["--token-file=-", $"--ca-cert-hash={pin}", .. role, .. joiner.Naming, .. options];

        // Join through this host, not the endpoint: a cloud load balancer may route the joiner to itself or to an unready backend.
        var direct = new NodeNaming("", Host.Ip!).Endpoint(ComponentPorts.ApiServer);
        try
        {
            await joiner.DoAsync("join", RemoteScript.Cpctl(["join", direct, .. arguments]).With(token), cancellationToken);
        }
        catch (CpctlException e) when (e.Code == ExitCode.Unreachable && direct != endpoint)
        {
            await joiner.DoAsync("join", RemoteScript.Cpctl(["join", endpoint, .. arguments]).With(token), cancellationToken);
        }

        // Delete only worker tokens: the operator deletes a control-plane token when it is used. If deleting fails, the token expires.
        if (!joiner.IsControlPlane)
            await RunAsync(RemoteScript.Cpctl("token", "delete", token.Split('.')[0]), cancellationToken);
    }

    /// <summary>Cordons a node and evicts its pods, unless the node is not ready.</summary>
    public Task DrainAsync(NodeInfo member, CancellationToken cancellationToken) =>
        FollowAsync($"draining node {member.Name}", RemoteScript.Cpctl("for-workstation", "drain", member.Name), cancellationToken);

    public Task WaitForDnsAsync(CancellationToken cancellationToken) =>
        FollowAsync("waiting for DNS", RemoteScript.Cpctl("for-workstation", "dns"), cancellationToken);

    /// <summary>
    /// Removes a node with <c>cpctl node remove</c>, which waits until the operator allows the disruption. The caller drains it first.
    /// </summary>
    public Task RemoveAsync(NodeInfo member, CancellationToken cancellationToken) =>
        RetryRefusedAsync(
            $"removing node {member.Name}",
            RemoteScript.Cpctl("node", "remove", member.Name, "--skip-drain"),
            RemovalLimit,
            "Repair the unhealthy members first; `cpctl status` lists them.",
            cancellationToken
        );

    public Task MoveEndpointAsync(string endpoint, CancellationToken cancellationToken) =>
        RetryRefusedAsync(
            $"moving the endpoint to {endpoint}",
            RemoteScript.Cpctl("endpoint", "move", endpoint),
            EndpointLimit,
            "Set up the new endpoint or correct the file, and run the same command again. The old endpoint stays in use.",
            cancellationToken
        );

    /// <summary>Runs <c>cpctl node promote</c> or <c>demote</c>, which waits until the node has its new role.</summary>
    public async Task ChangeRoleAsync(RemoteHost node, string verb, CancellationToken cancellationToken)
    {
        node.Report(verb);
        (await RunAsync(RemoteScript.Cpctl("node", verb, node.Name!), cancellationToken)).OrThrow($"cpctl node {verb}");
    }

    /// <summary>Returns the report of <c>cpctl rollout status</c>. Its phase is Pending while the API does not answer.</summary>
    public async Task<RolloutReport> RolloutAsync(CancellationToken cancellationToken)
    {
        var result = await RunAsync(RemoteScript.Cpctl("rollout", "status", "--output=json"), cancellationToken);
        return result.Output.Length == 0
            ? new RolloutReport(null, RolloutPhase.Pending, result.Failure("cpctl rollout status").What, Paused: false, [])
            : JsonSerializer.Deserialize(result.Output, WorkstationRequestJson.Default.RolloutReport)!;
    }

    public Task WaitForNodesAsync(IEnumerable<string?> nodes, CancellationToken cancellationToken) =>
        FollowAsync("waiting for nodes", RemoteScript.Cpctl("for-workstation", "ready").With(string.Join(' ', nodes)), cancellationToken);

    /// <param name="retryFor">How long a failed verification is repeated.</param>
    /// <exception cref="CpctlException">A check failed (exit code 1).</exception>
    public async Task VerifyAsync(TimeSpan retryFor, CancellationToken cancellationToken)
    {
        Host.Report("verifying the cluster");
        RemoteScriptResult? result = null;
        if (await new Polling(time, VerifyPause).TryUntilAsync(retryFor, CheckAsync, Host.Report, cancellationToken) is null)
            return;
        var failed = result!
            .Output.Split('\n')
            .Where(line => line.StartsWith("failed", StringComparison.Ordinal) || line.StartsWith(' '))
            .ToList();
        throw failed.Count == 0
            ? result.Failure("cpctl verify")
            : new CpctlException(
                ExitCode.Failed,
                "the cluster fails `cpctl verify`",
                string.Join('\n', failed),
                "Correct it, and run the same command again."
            );

        async Task<string?> CheckAsync(CancellationToken token)
        {
            // Run `cpctl verify` with a timeout that is long enough for nodes to pull the DNS images.
            result = await RunAsync(RemoteScript.Cpctl("verify", "--timeout=3m"), token);
            return result.ExitCode == 0
                ? null
                : "verifying the cluster again, because its components may still be starting or reconnecting";
        }
    }

    public async Task<string> KubeconfigAsync(CancellationToken cancellationToken) =>
        (await RunAsync(new RemoteScript("cat /etc/kubernetes/admin.conf"), cancellationToken)).OrThrow("reading admin.conf");

    /// <summary>Runs a script. If the connection drops, it runs again once the API answers on the host.</summary>
    private async Task<RemoteScriptResult> RunAsync(RemoteScript script, CancellationToken cancellationToken, int retries = 2)
    {
        try
        {
            return await Host.RunAsync(script, cancellationToken);
        }
        catch (CpctlException e) when (e.Code == ExitCode.Unreachable && Fleet is not null && retries > 0)
        {
            await Fleet.ReconnectAsync(Host, new RemoteScript(ApiAnswers), cancellationToken);
            return await RunAsync(script, cancellationToken, retries - 1);
        }
    }

    /// <summary>Runs a script, and shows each line of its output as the host's progress.</summary>
    private async Task FollowAsync(string work, RemoteScript script, CancellationToken cancellationToken)
    {
        Host.Report(work);
        var result = await RunAsync(script with { OnOutput = line => Host.Report($"{work}: {line}") }, cancellationToken);
        if (result.ExitCode != 0)
            throw result.Failure(work);
    }

    /// <summary>Repeats a cpctl command for as long as it exits with code 3 (refused), up to the time limit.</summary>
    private Task RetryRefusedAsync(string work, RemoteScript script, TimeSpan limit, string remedy, CancellationToken cancellationToken) =>
        new Polling(time, TimeSpan.FromSeconds(1)).UntilAsync(
            $"the permission for {work}",
            limit,
            async token =>
            {
                Host.Report(work);
                var result = await RunAsync(script, token);
                return (ExitCode)result.ExitCode switch
                {
                    ExitCode.Done => null,
                    ExitCode.Refused => result.Failure(work).Why,
                    _ => throw result.Failure(work),
                };
            },
            _ => { },
            remedy,
            cancellationToken
        );

    private static bool IsUnknown(RemoteScriptResult result) =>
        result.ExitCode is 127 || result.Error.Contains("for-workstation", StringComparison.Ordinal);
}
