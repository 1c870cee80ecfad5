using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Cpctl.DevCluster;
using Cpctl.DevCluster.Processes;

namespace Cpctl.EndToEnd.Tests.Monitoring;

/// <summary>Debian's Prometheus as a process of this machine, with docs/monitoring/prometheus.yml.</summary>
internal sealed partial class RunningPrometheus : IAsyncDisposable
{
    private const string ServiceAccountFolder = "/var/run/secrets/kubernetes.io/serviceaccount";

    private readonly DirectoryInfo _folder = TemporaryFolder.Create();
    private readonly CancellationTokenSource _stop = new();
    private readonly HttpClient _http;
    private readonly Task<CommandResult> _process;

    private RunningPrometheus(string program, IReadOnlyList<JsonNode> nodes, string token, string authority)
    {
        File.WriteAllText(Path.Combine(_folder.FullName, "token"), token);
        File.WriteAllText(Path.Combine(_folder.FullName, "ca.crt"), authority);
        File.WriteAllText(Path.Combine(_folder.FullName, "prometheus.yml"), Configuration(nodes));
        File.Copy(Documented("cpctl-alerts.yaml"), Path.Combine(_folder.FullName, "cpctl-alerts.yaml"));
        var address = FreeAddress();
        _http = new HttpClient { BaseAddress = new Uri($"http://{address}/api/v1/") };
        _process = new Command(
            program,
            $"--config.file={_folder.FullName}/prometheus.yml",
            $"--storage.tsdb.path={_folder.FullName}/data",
            $"--web.listen-address={address}",
            "--log.level=warn"
        ).RunAsync(_stop.Token);
    }

    /// <param name="nodes">As the API lists them.</param>
    /// <param name="token">Of a ServiceAccount.</param>
    /// <param name="authority">The cluster's, PEM.</param>
    public static async Task<RunningPrometheus> StartAsync(IReadOnlyList<JsonNode> nodes, string token, string authority)
    {
        var programs = await Scripts.RunAsync(
            "binaries/fetch-prometheus.sh",
            [Path.Combine(DevPaths.Cache, "prometheus")],
            Log.Progress,
            TestContext.Current.CancellationToken
        );
        return new RunningPrometheus(Path.Combine(programs, "prometheus"), nodes, token, authority);
    }

    /// <summary>Returns Prometheus's active scrape targets with their health; empty while it starts.</summary>
    public async Task<IReadOnlyList<JsonNode>> TargetsAsync()
    {
        if (_process.IsCompleted)
            Assert.Fail($"Prometheus has ended: {(await _process).Error}");
        try
        {
            return [.. (await AskAsync("targets?state=active"))["activeTargets"]!.AsArray().Select(target => target!)];
        }
        catch (HttpRequestException)
        {
            return [];
        }
    }

    /// <summary>Returns the sorted instance labels in the result of a PromQL query.</summary>
    public async Task<string[]> InstancesAsync(string expression) =>
        [
            .. (await AskAsync($"query?query={Uri.EscapeDataString(expression)}"))["result"]!
                .AsArray()
                .Select(sample => (string)sample!["metric"]!["instance"]!)
                .Order(StringComparer.Ordinal),
        ];

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await ((Task)_process).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
        _http.Dispose();
        _folder.Delete(recursive: true);
    }

    private async Task<JsonNode> AskAsync(string question) =>
        JsonNode.Parse(await _http.GetStringAsync(question, TestContext.Current.CancellationToken))!["data"]!;

    private static string Documented(string file) => Path.Combine(DevPaths.Repository, "docs/monitoring", file);

    /// <summary>
    /// Builds Prometheus's configuration with static targets that imitate Kubernetes service discovery, which Debian's build lacks.
    /// </summary>
    private string Configuration(IReadOnlyList<JsonNode> nodes) =>
        "global: {scrape_interval: 2s}\n"
        + File.ReadAllText(Documented("prometheus.yml"))
            .Replace(ServiceAccountFolder, _folder.FullName, StringComparison.Ordinal)
            .Replace("kubernetes_sd_configs:", "static_configs:", StringComparison.Ordinal)
            .Replace("  - role: node\n", string.Concat(nodes.Select(Discovered)), StringComparison.Ordinal);

    private static string Discovered(JsonNode node)
    {
        var address = node["status"]!["addresses"]!.AsArray().First(one => (string?)one!["type"] == "InternalIP")!["address"];
        var labels = node["metadata"]!["labels"]!
            .AsObject()
            .Select(label => $", __meta_kubernetes_node_labelpresent_{NotInLabels().Replace(label.Key, "_")}: \"true\"");
        return $"  - {{targets: [\"{address}:10250\"], labels: {{instance: {node["metadata"]!["name"]}{string.Concat(labels)}}}}}\n";
    }

    private static EndPoint FreeAddress()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return listener.LocalEndpoint;
    }

    [GeneratedRegex("[^a-zA-Z0-9_]", RegexOptions.None, matchTimeoutMilliseconds: 1000)]
    private static partial Regex NotInLabels();
}
