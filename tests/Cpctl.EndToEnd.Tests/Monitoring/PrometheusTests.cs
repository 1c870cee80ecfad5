using System.Net;
using System.Net.Http.Headers;
using Cpctl.Api.Contract.Configuration;
using Cpctl.DevCluster.Nodes;
using Cpctl.KubeClient.Access;

namespace Cpctl.EndToEnd.Tests.Monitoring;

/// <summary>A Prometheus that runs on none of the nodes reads the metrics of all of them, with the documented configuration.</summary>
[Collection(SharedCluster.Collection)]
[Trait("Category", "Nodes")]
[Trait("Matrix", "Representative")]
public sealed class PrometheusTests(SharedCluster cluster) : IAsyncLifetime
{
    private const string Binding = "prometheus-test";

    /// <summary>The number of scrape targets on each node: one for each job in docs/monitoring/prometheus.yml.</summary>
    private const int Jobs = 5;

    private Node Node => cluster.Nodes[0];

    public async ValueTask InitializeAsync() =>
        await Node.ApplyAsync(
            $$"""
            apiVersion: v1
            kind: ServiceAccount
            metadata: {name: prometheus, namespace: default}
            ---
            apiVersion: v1
            kind: ServiceAccount
            metadata: {name: stranger, namespace: default}
            ---
            apiVersion: rbac.authorization.k8s.io/v1
            kind: ClusterRoleBinding
            metadata: {name: {{Binding}}}
            roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cpctl-metrics-reader}
            subjects: [{kind: ServiceAccount, name: prometheus, namespace: default}]
            """
        );

    public async ValueTask DisposeAsync() =>
        await Node.KubectlAsync($"delete serviceaccount/prometheus serviceaccount/stranger clusterrolebinding/{Binding}");

    [Fact]
    public async Task Prometheus_WithATokenOfTheRole_ReadsEveryComponentOfEveryNode()
    {
        await using var prometheus = await RunningPrometheus.StartAsync(
            await Node.ListAsync("nodes"),
            await TokenAsync("prometheus"),
            await Node.ReadFileAsync("/etc/kubernetes/pki/ca.crt", TestContext.Current.CancellationToken)
        );

        await Eventually.HoldsAsync("every target is up", TimeSpan.FromMinutes(1), async () =>
        {
            var targets = await prometheus.TargetsAsync();
            return targets.Count != cluster.Nodes.Count * Jobs
                ? $"{targets.Count} targets"
                : targets
                    .Where(target => (string?)target["health"] != "up")
                    .Select(target => $"{target["scrapeUrl"]}: {target["health"]} {target["lastError"]}")
                    .FirstOrDefault();
        });
        string[] names = [.. cluster.Nodes.Select(node => node.Name).Order(StringComparer.Ordinal)];
        Assert.Equal(names, await prometheus.InstancesAsync("etcd_server_has_leader{job='etcd'} == 1"));
        Assert.Equal(names, await prometheus.InstancesAsync("cpctl_agent_info{job='cpctl-agent'}"));
        Assert.Single(await prometheus.InstancesAsync("cpctl_operator_leader{job='cpctl-operator'} == 1"));
        Assert.Single(await prometheus.InstancesAsync("leader_election_master_status{job='kube-scheduler'} == 1"));
        Assert.Single(await prometheus.InstancesAsync("leader_election_master_status{job='kube-controller-manager'} == 1"));
    }

    [Fact]
    public async Task Request_WithoutTokenOrRole_IsRefused()
    {
        var authority = await Node.ReadFileAsync("/etc/kubernetes/pki/ca.crt", TestContext.Current.CancellationToken);
        using var http = new HttpClient(new SocketsHttpHandler { SslOptions = TrustAnchors.FromPem(authority).ClientOptions() });

        Assert.Equal(HttpStatusCode.Unauthorized, await GetAsync(http, token: null));
        Assert.Equal(HttpStatusCode.Unauthorized, await GetAsync(http, "nobody's"));
        Assert.Equal(HttpStatusCode.Forbidden, await GetAsync(http, await TokenAsync("stranger")));
    }

    private async Task<HttpStatusCode> GetAsync(HttpClient http, string? token)
    {
        using var request = new HttpRequestMessage(
            HttpMethod.Get,
            $"https://{cluster.Nodes[1].Address}:{ComponentPorts.NodeMetrics}/metrics/etcd"
        );
        if (token is not null)
            request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", token);
        using var answer = await http.SendAsync(request, TestContext.Current.CancellationToken);
        return answer.StatusCode;
    }

    private Task<string> TokenAsync(string account) => Node.RequestTokenAsync("default", account, seconds: 3600);
}
