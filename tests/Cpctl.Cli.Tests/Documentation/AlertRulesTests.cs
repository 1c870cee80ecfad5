using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Cpctl.Api.Contract.Configuration;
using Cpctl.NodeLocal;

namespace Cpctl.Cli.Tests.Documentation;

/// <summary>
/// Checks the alert rules and Prometheus configuration with promtool, which tools/binaries/fetch-prometheus.sh unpacks from Debian's
/// package.
/// </summary>
[Trait("Category", "Unit")]
public sealed partial class AlertRulesTests
{
    private const string Rules = "docs/monitoring/cpctl-alerts.yaml";
    private const string RuleTests = "docs/monitoring/cpctl-alerts-tests.yaml";
    private const string Configuration = "docs/monitoring/prometheus.yml";
    private const string Objects = "docs/monitoring/prometheus-operator.yaml";
    private const string Troubleshooting = "docs/troubleshooting.md";

    /// <summary>The timeout for promtool, long enough to download its package on first use.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    [Theory]
    [InlineData("check", Rules)]
    [InlineData("test", RuleTests, Traits = ["Category", "Full"])]
    public async Task Promtool_Rules_Pass(string verb, string file) =>
        Assert.Contains("SUCCESS", await PromtoolAsync(verb, "rules", Repository.PathOf(file)), StringComparison.Ordinal);

    /// <summary>Debian builds it without service discovery in Kubernetes.</summary>
    [Fact]
    public async Task Promtool_Configuration_Passes()
    {
        var folder = TemporaryFolder.Create();
        var file = Path.Combine(folder.FullName, "prometheus.yml");
        var text = Repository.Read(Configuration);
        Assert.Contains("kubernetes_sd_configs: &nodes\n  - role: node\n", text, StringComparison.Ordinal);
        await File.WriteAllTextAsync(
            file,
            text.Replace("kubernetes_sd_configs:", "static_configs:", StringComparison.Ordinal)
                .Replace("- role: node", "- targets: [\"10.0.0.1:10250\"]", StringComparison.Ordinal),
            TestContext.Current.CancellationToken
        );

        Assert.Contains("SUCCESS", await PromtoolAsync("check", "config", "--syntax-only", file), StringComparison.Ordinal);
        folder.Delete(recursive: true);
    }

    /// <summary>UPDATE_GOLDEN=1 writes them anew.</summary>
    [Fact]
    public void Objects_Rules_AreThoseOfTheFile()
    {
        var (rules, objects) = (Repository.Read(Rules), Repository.Read(Objects));
        var groups = rules[rules.IndexOf("groups:\n", StringComparison.Ordinal)..].TrimEnd('\n').Split('\n');
        var expected =
            objects[..objects.IndexOf("  groups:\n", StringComparison.Ordinal)] + string.Concat(groups.Select(line => $"  {line}\n"));

        Repository.AssertGolden(Objects, expected);
    }

    [Fact]
    public void BothWaysOfScraping_GiveTheSameJobs()
    {
        var jobs = Job()
            .Matches(Repository.Read(Configuration))
            .Select(job => (job.Groups["path"].Success ? job.Groups["path"].Value : "/metrics", job.Groups["name"].Value));
        var monitor = Yaml.ReadAll(Repository.Read(Objects)).Single(one => (string?)one["kind"] == "ServiceMonitor");
        var endpoints = monitor["spec"]!["endpoints"]!
            .AsArray()
            .Select(endpoint => ((string)endpoint!["path"]!, (string)endpoint["relabelings"]![0]!["replacement"]!))
            .ToArray();

        Assert.NotEmpty(endpoints);
        Assert.Equal(jobs, endpoints);
    }

    [Fact]
    public void Rules_Each_TellWhatToDoAndAreTested()
    {
        var rules = ReadRules();
        var tests = Repository.Read(RuleTests);

        Assert.All(rules, rule =>
        {
            Assert.All(["summary", "description", "runbook"], part => Assert.NotEmpty((string)rule!["annotations"]![part]!));
            Assert.Contains((string)rule!["labels"]!["severity"]!, (string[])["critical", "warning", "info"]);
        });
        Assert.True(rules.Length >= 20);
        Assert.Contains("alertname", tests, StringComparison.Ordinal);
    }

    [Fact]
    public void Rules_Each_NameTheirRowOfTroubleshooting()
    {
        var page = Repository.Read(Troubleshooting);

        Assert.All(ReadRules(), rule =>
        {
            var alert = (string)rule!["alert"]!;
            var anchor = alert.ToLowerInvariant();
            Assert.Equal($"{Troubleshooting}#{anchor}", (string?)rule["annotations"]!["runbook_page"]);
            Assert.Contains($"| <a id=\"{anchor}\"></a>{alert} |", page, StringComparison.Ordinal);
        });
    }

    private static JsonNode?[] ReadRules() =>
        [.. Yaml.Read(Repository.Read(Rules))!["groups"]!.AsArray().SelectMany(group => group!["rules"]!.AsArray())];

    private static async Task<string> PromtoolAsync(params string[] arguments)
    {
        var cache = Path.Combine(TestFolders.Cache, "prometheus");
        var programs = (await RunAsync(Repository.PathOf("tools/binaries/fetch-prometheus.sh"), cache)).Trim().Split('\n')[^1];
        return await RunAsync(Path.Combine(programs, "promtool"), arguments);
    }

    private static async Task<string> RunAsync(string program, params string[] arguments)
    {
        using var limit = new CancellationTokenSource(Limit);
        var run = await ProgramRunResult.RunAsync(program, arguments, limit.Token);
        Assert.True(run.ExitCode == 0, $"{Path.GetFileName(program)} {string.Join(' ', arguments)}: {run.Output}{run.Error}");
        return run.Output;
    }

    [GeneratedRegex(
        @"^- job_name: (?<name>.+)\n(  metrics_path: (?<path>.+)\n)?",
        RegexOptions.Multiline | RegexOptions.ExplicitCapture,
        1000
    )]
    private static partial Regex Job();
}
