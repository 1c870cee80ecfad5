using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Cpctl.DevCluster.Nodes;
using Cpctl.EndToEnd.Tests.Rollouts;

namespace Cpctl.EndToEnd.Tests.Faults;

/// <summary>
/// Repeatedly compares `cpctl status` on each node with independent probes of the cluster, and with the state of its components.
/// </summary>
internal sealed class StatusWatch(IReadOnlyList<Node> nodes, Oracle oracle, SoakSummary summary)
{
    private static readonly TimeSpan Recovers = TimeSpan.FromMinutes(7);

    /// <summary>A requested restart waits behind the rollouts of a rotation, which follow each other.</summary>
    private static readonly TimeSpan RestartsInARotation = TimeSpan.FromMinutes(30);

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(3);

    private string? _logged;

    /// <summary>
    /// Polls until `cpctl status` has reported every lasting fault, or its deadline has passed. While the status wrongly says healthy, it
    /// polls on until that ends or becomes a finding.
    /// </summary>
    public async Task UntilNamedAsync(IEnumerable<(Intervention Fault, InterventionTarget Target)> faults)
    {
        var started = summary.Clock.Now;
        var waiting = faults.Where(one => one.Fault.NamedBy is not null).ToList();
        StatusClaim[] claims = [];
        while (waiting.Count > 0 && (summary.Clock.Now - started < summary.ByOracle.Limit || summary.ByOracle.IsOpen))
        {
            await PauseAsync();
            (claims, _) = await ObserveAsync();
            foreach (var (fault, target) in waiting.ToArray())
            {
                var pattern = fault.NamedBy!.Replace(Intervention.DrawnNode, target.Node.Name, StringComparison.Ordinal);
                var line = claims
                    .SelectMany(claim => claim.Lines)
                    .FirstOrDefault(line => Regex.IsMatch(line, pattern, RegexOptions.IgnoreCase | RegexOptions.Singleline, Pause));
                if (line is null && (fault.IsOverAsync is null || !await fault.IsOverAsync(target)))
                    continue;
                waiting.Remove((fault, target));
                Log.Progress.Say($"  {fault}, after {(summary.Clock.Now - started).TotalSeconds:0} s: {line ?? "over without help"}");
            }
        }

        summary.Unnamed.AddRange(waiting.Select(one => one.Fault));
        if (waiting.Count > 0)
        {
            var health = claims.Any(claim => claim.IsHealthy) ? "healthy" : "not healthy";
            Log.Progress.Say($"  not named: {string.Join("; ", waiting.Select(one => one.Fault))}; the status is {health}: {Text(claims)}");
        }
    }

    /// <summary>Polls until all components run, all probes succeed, and `cpctl status` says healthy on every node.</summary>
    public async Task UntilWellAsync(bool hasLostNodeObjects)
    {
        var started = summary.Clock.Now;
        var (pods, limit) = (oracle.Pods, Recovers);
        while (true)
        {
            await PauseAsync();
            var (claims, problem) = await ObserveAsync();
            problem ??= claims.All(claim => claim.IsWell) ? null : "the status is not healthy, or a rollout is under way";
            problem ??= oracle.Pods > pods ? null : "the oracle has not run a pod yet";
            problem ??= await Eventually.AskAsync(ObjectProblemAsync);
            if (problem is null && claims.Any(claim => claim.Rotates))
                limit = RestartsInARotation;
            problem ??= await Eventually.AskAsync(RestartProblemAsync);
            if (problem is null)
                return;
            Assert.True(
                summary.Clock.Now - started < limit,
                $"not well again within {limit.TotalMinutes} minutes: {problem}; the status: {Text(claims)}"
            );

            // A person replaces a member that serves other keys than the majority, and the status says how.
            if (Text(claims).Contains("cpctl etcd repair", StringComparison.Ordinal))
                await nodes[0].CpctlAsync("etcd", "repair");

            // A good change stops, too, if its canary's object is deleted during the trial.
            if (hasLostNodeObjects && Text(claims).Contains("has left the rollout", StringComparison.Ordinal))
                await nodes[0].CpctlAsync("rollout", "retry");
        }
    }

    private static Task PauseAsync() => Task.Delay(Pause, TimeProvider.System, TestContext.Current.CancellationToken);

    private static bool AwaitsRestart(JsonNode node) =>
        (string?)node["spec"]?["restart"]?["id"] is { } asked && asked != (string?)node["status"]?["restarted"];

    private static string Text(StatusClaim[] claims) => string.Join("; ", claims.SelectMany(claim => claim.Lines).Distinct());

    /// <summary>
    /// Fetches every node's status and compares it with the probes. The status counts as healthy if any node says so, because a user may
    /// ask any.
    /// </summary>
    private async Task<(StatusClaim[] Claims, string? Problem)> ObserveAsync()
    {
        var claims = await Task.WhenAll(nodes.Select(StatusClaim.OfAsync));
        var (now, failure) = (summary.Clock.Now, oracle.Problem);
        var saysHealthy = claims.Any(claim => claim.IsHealthy);

        // Asking the components is expensive, and only "healthy" can be contradicted.
        var broken = saysHealthy ? await ControlPlaneHealth.ProblemOrSilenceAsync(nodes) : null;
        broken ??= claims.Any(claim => claim.IsComplete) ? await SettingProblemAsync() : null;
        summary.ByOracle = Judge(summary.ByOracle, failure);
        summary.ByComponents = Judge(summary.ByComponents, broken);

        var state = $"  status: {(saysHealthy ? "healthy" : "not healthy")}; oracle: {failure ?? "content"}; components: {broken ?? "-"}";
        if (state != _logged)
            Log.Progress.Say(saysHealthy ? state : $"{state}; {Text(claims)}");
        _logged = state;
        return (claims, failure ?? broken);

        StatusVerdict Judge(StatusVerdict before, string? problem)
        {
            var verdict = before.After(now, saysHealthy, problem);
            if (verdict.ReachesLimit)
                summary.Find($"the status has said healthy for {verdict.Limit.TotalSeconds} s, but {problem}");
            return verdict;
        }
    }

    /// <summary>Checks that every API server's manifest has the spec's eventTTL. Returns the problem, or null.</summary>
    private Task<string?> SettingProblemAsync() =>
        Eventually.AskAsync(async () =>
        {
            var asked = (string?)(await nodes[0].ControlPlaneAsync())["spec"]?["apiServer"]?["eventTTL"];
            foreach (var node in nodes)
            {
                if (asked is not null && !(await node.ApiServerManifestsAsync()).Contains($"--event-ttl={asked}", StringComparison.Ordinal))
                    return $"{node.Name} does not run with eventTTL {asked}";
            }

            return null;
        });

    /// <summary>Checks that no requested restart is due. Returns the problem, or null.</summary>
    private async Task<string?> RestartProblemAsync() =>
        (await nodes[0].ListAsync("controlplanenodes")).FirstOrDefault(AwaitsRestart) is { } restarting
            ? $"{restarting["metadata"]!["name"]} has not restarted as asked"
            : null;

    /// <summary>Checks that cpctl's API objects exist and no node is cordoned. Returns the problem, or null.</summary>
    private async Task<string?> ObjectProblemAsync()
    {
        foreach (var definition in new[] { "controlplanes", "controlplanenodes", "etcdbackups" })
            await nodes[0].GetAsync("customresourcedefinitions", $"{definition}.cpctl.dev");
        if ((await nodes[0].ListAsync("nodes")).FirstOrDefault(node => (bool?)node["spec"]?["unschedulable"] == true) is { } cordoned)
            return $"{cordoned["metadata"]!["name"]} is cordoned";
        var signers = await nodes[0].GetAsync("secrets", "signers", "cpctl-system");
        if (nodes.FirstOrDefault(node => signers["data"]?[node.Name] is null) is { } unsealed)
            return $"the signers are not sealed to {unsealed.Name}";
        var info = (string?)(await nodes[0].GetAsync("configmaps", "cluster-info", "kube-public"))["data"]?["kubeconfig"];
        var endpoint = (string?)(await nodes[0].ControlPlaneAsync())["spec"]?["controlPlaneEndpoint"];
        return info?.Contains($"https://{endpoint}", StringComparison.Ordinal) == true ? null : $"cluster-info does not name {endpoint}";
    }
}
