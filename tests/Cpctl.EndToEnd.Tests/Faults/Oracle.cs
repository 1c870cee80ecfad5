using System.Collections.Concurrent;
using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Cpctl.DevCluster.Images;
using Cpctl.DevCluster.Load;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.EndToEnd.Tests.Faults;

/// <summary>
/// Finds out whether a cluster works by using it, with nothing of cpctl. It writes through the endpoint, reads from each API server, and
/// again and again runs a new pod behind a Service, which every node must reach before it resolves a name.
/// </summary>
internal sealed class Oracle : IAsyncDisposable
{
    private const string Objects = "/api/v1/namespaces/oracle";
    private const string Workload = "workload";

    private const string Manifest = """
        {apiVersion: v1, kind: Namespace, metadata: {name: oracle}}
        ---
        {apiVersion: v1, kind: ServiceAccount, metadata: {name: oracle, namespace: oracle}}
        ---
        {apiVersion: v1, kind: ConfigMap, metadata: {name: probe, namespace: oracle}}
        ---
        {apiVersion: v1, kind: Service, metadata: {name: probe, namespace: oracle}, spec: {ports: [{port: 53}]}}
        ---
        apiVersion: rbac.authorization.k8s.io/v1
        kind: Role
        metadata: {name: oracle, namespace: oracle}
        rules: [{apiGroups: [""], resources: [configmaps, pods, services], verbs: [get, create, patch, deletecollection]}]
        ---
        apiVersion: rbac.authorization.k8s.io/v1
        kind: RoleBinding
        metadata: {name: oracle, namespace: oracle}
        roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: oracle}
        subjects: [{kind: ServiceAccount, name: oracle, namespace: oracle}]
        """;

    /// <summary>
    /// A script that resolves a Service's name through the cluster's DNS. Nodes have no DNS tool, so it runs getent with its own
    /// resolv.conf.
    /// </summary>
    private const string Resolve = """
        printf 'nameserver 10.96.0.10\noptions timeout:2 attempts:1\n' > /run/oracle-resolv.conf
        unshare -m sh -c 'mount --bind /run/oracle-resolv.conf /etc/resolv.conf && getent ahostsv4 kubernetes.default.svc.cluster.local.' |
          grep -q '^10.96.0.1 ' || { echo 'the name of the Service kubernetes does not resolve' >&2; exit 1; }
        """;

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RequestPause = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan WorkloadPause = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(2);

    /// <summary>
    /// The time after which a step of the pod and Service probe counts as failed. After twice this time, the probe starts over with a new
    /// pod.
    /// </summary>
    private static readonly TimeSpan StepDeadline = TimeSpan.FromSeconds(15);

    private readonly ConcurrentDictionary<string, string?> _problems = new(StringComparer.Ordinal);
    private readonly CancellationTokenSource _stop = new();
    private readonly List<Task> _probes = [];
    private readonly IReadOnlyList<Node> _nodes;
    private readonly string _endpoint;
    private readonly LoadUser _user;
    private readonly HttpClient _http;
    private int _turn = Random.Shared.Next(10_000, 30_000);
    private volatile bool _needsCredentials;

    private Oracle(IReadOnlyList<Node> nodes, string endpoint, LoadUser user) =>
        (_nodes, _endpoint, _user, _http) = (nodes, endpoint, user, user.Connect(keepsConnection: false, RequestTimeout));

    /// <summary>Describes the probes that currently fail; null if the last result of every probe is a success.</summary>
    public string? Problem =>
        _problems.Where(probe => probe.Value is not null).Select(probe => $"{probe.Key}: {probe.Value}").Order().ToList() is [_, ..] all
            ? string.Join("; ", all)
            : null;

    /// <summary>The number of pods that ran and were reached.</summary>
    public int Pods { get; private set; }

    /// <param name="endpoint">HOST:PORT of the cluster's API.</param>
    public static async Task<Oracle> StartAsync(IReadOnlyList<Node> nodes, string endpoint)
    {
        // Applying the manifest over another oracle's Service would merge their ports, which the API refuses.
        await nodes[0].KubectlAsync("-n oracle delete service probe --ignore-not-found");
        await nodes[0].ApplyAsync("---\n" + Manifest);
        var user = new LoadUser(new LoadToken(await TokenAsync(nodes[0])), new LoadTrust(await AuthoritiesAsync(nodes[0])));
        var oracle = new Oracle(nodes, endpoint, user);
        oracle.Repeat("write", RequestPause, oracle.WriteAsync);
        oracle.Repeat(Workload, WorkloadPause, oracle.RunWorkloadAsync);
        foreach (var node in nodes)
        {
            oracle.Repeat($"API server of {node.Name}", RequestPause, () =>
                oracle.SendAsync(HttpMethod.Get, "configmaps/probe", server: $"{node.Address}:6443")
            );
        }

        return oracle;
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAll(_probes).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _http.Dispose();
        _stop.Dispose();
    }

    private static Task<string> TokenAsync(Node node) =>
        node.BashAsync(
            $"echo '{LoadNamespace.TokenRequest}' | kubectl --kubeconfig /etc/kubernetes/admin.conf --request-timeout=20s "
                + $"create --raw {Objects}/serviceaccounts/oracle/token -f - | jq -ej .status.token"
        );

    private static Task<string> AuthoritiesAsync(Node node) => node.BashAsync($"cat {LoadAccess.AuthoritiesFile}");

    private void Repeat(string name, TimeSpan pause, Func<Task> probe) =>
        _probes.Add(
            Task.Run(async () =>
            {
                while (true)
                {
                    var problem = _problems[name] = await ProblemOfAsync(probe);
                    await Task.Delay(problem is null ? pause : RetryPause, TimeProvider.System, _stop.Token);
                }
            })
        );

    /// <summary>
    /// Runs a probe and returns its error, or null. It catches every exception, because a probe loop that ended would keep its last result.
    /// </summary>
    private async Task<string?> ProblemOfAsync(Func<Task> probe)
    {
        try
        {
            await probe();
            return null;
        }
        catch (Exception failure) when (!_stop.IsCancellationRequested)
        {
            return failure is OperationCanceledException ? "no answer in time" : failure.Message;
        }
    }

    private async Task WriteAsync()
    {
        // A rotation of the cluster's authority or of the key for tokens outdates the credentials.
        if (_needsCredentials)
        {
            _needsCredentials = false;
            _user.Trust.Replace(await AuthoritiesAsync(_nodes[0]));
            _user.Token.Value = await TokenAsync(_nodes[0]);
        }

        await SendAsync(HttpMethod.Patch, "configmaps/probe", $$"""{"data": {"value": "{{Guid.NewGuid()}}"} }""");
    }

    /// <summary>
    /// Runs a new pod behind a Service, and checks the Service and DNS from every node. The Service gets a new port each time, because the
    /// rules of a dead kube-proxy keep working.
    /// </summary>
    private async Task RunWorkloadAsync()
    {
        var turn = ++_turn;
        await SendAsync(HttpMethod.Delete, "pods");

        // Every node has the image of CoreDNS, which starts at once and listens on port 53 without a configuration.
        await SendAsync(
            HttpMethod.Post,
            "pods",
            $$"""
            {"metadata": {"name": "probe-{{turn}}", "labels": {"turn": "{{turn}}"} },
             "spec": {"serviceAccountName": "oracle", "automountServiceAccountToken": false, "terminationGracePeriodSeconds": 0,
                      "containers": [{"name": "server", "image": "{{ImageNames.CoreDns}}", "imagePullPolicy": "Never"}]} }
            """
        );
        var service = await SendAsync(
            HttpMethod.Patch,
            "services/probe",
            $$"""{"spec": {"selector": {"turn": "{{turn}}"}, "ports": [{"port": {{turn}}, "targetPort": 53}]} }"""
        );
        await StepAsync("run a pod", async () =>
        {
            var pod = await SendAsync(HttpMethod.Get, $"pods/probe-{turn}");
            if ((string?)pod["status"]?["phase"] != "Running")
                throw new IOException($"it is {pod["status"]?["phase"]} on {pod["spec"]?["nodeName"] ?? "no node"}");
        });
        var connect = $"timeout 2 bash -c ': < /dev/tcp/{service["spec"]!["clusterIP"]}/{turn}' 2> /dev/null";
        var script = $"{connect} || {{ echo 'the new Service does not answer' >&2; exit 1; }}\n{Resolve}";
        await Task.WhenAll(_nodes.Select(node => StepAsync($"on {node.Name}", () => RunAsync(node, script))));
        Pods++;
    }

    private async Task StepAsync(string name, Func<Task> step)
    {
        var started = TimeProvider.System.GetTimestamp();
        while (true)
        {
            await Task.Delay(RetryPause, TimeProvider.System, _stop.Token);
            if (await ProblemOfAsync(step) is not { } problem)
                return;
            var elapsed = TimeProvider.System.GetElapsedTime(started);
            if (elapsed > StepDeadline * 2)
                throw new IOException($"{name}: {problem}");
            if (elapsed > StepDeadline)
                _problems[Workload] = $"{name}: {problem}";
        }
    }

    private async Task RunAsync(Node node, string script)
    {
        var result = await node.ExecAsync(["bash", "-c", script], cancellationToken: _stop.Token);
        if (result.ExitCode != 0)
            throw new IOException(result.Error.Trim());
    }

    private async Task<JsonNode> SendAsync(HttpMethod method, string path, string? body = null, string? server = null)
    {
        using var request = new HttpRequestMessage(method, $"https://{server ?? _endpoint}{Objects}/{path}");
        var mediaType = method == HttpMethod.Patch ? "application/merge-patch+json" : "application/json";
        request.Content = body is null ? null : new StringContent(body, Encoding.UTF8, mediaType);
        try
        {
            using var answer = await _http.SendAsync(request, _stop.Token);
            var text = await answer.Content.ReadAsStringAsync(_stop.Token);
            return answer.IsSuccessStatusCode
                ? JsonNode.Parse(text)!
                : throw new HttpRequestException(
                    $"{method} {path}: {(int)answer.StatusCode} {text.Trim()}",
                    inner: null,
                    answer.StatusCode
                );
        }
        catch (HttpRequestException e)
            when (e.StatusCode == HttpStatusCode.Unauthorized || e.InnerException is System.Security.Authentication.AuthenticationException)
        {
            _needsCredentials = true;
            throw;
        }
    }
}
