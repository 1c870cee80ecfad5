using System.Text.RegularExpressions;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Cli.Tests.Documentation;

/// <summary>Pages and the schema's descriptions name the releases of the version tables. UPDATE_GOLDEN=1 rewrites those passages.</summary>
[Trait("Category", "Unit")]
public sealed class ReleaseReferenceTests
{
    private const string Schema = "api/Contract/Crds/controlplanes.cpctl.dev.yaml";
    private const string Compatibility = "docs/compatibility.md";
    private const int Oldest = SupportedReleases.OldestKubernetesMinor;
    private const int Newest = SupportedReleases.NewestKubernetesMinor;

    [Theory]
    [InlineData("README.md")]
    [InlineData(Compatibility)]
    public void Page_NamesTheSupportedMinors(string page) =>
        AssertPassage(page, @"(?<=supports Kubernetes )1\.\d+ to 1\.\d+", $"1.{Oldest} to 1.{Newest}");

    [Fact]
    public void Schema_NamesTheRangesAndTheDefaultEtcd()
    {
        AssertPassage(Schema, @"(?<=Supported are )v1\.\d+ to v1\.\d+", SupportedReleases.KubernetesRange);
        AssertPassage(Schema, @"(?<=Version of etcd, )3\.\d+ to 3\.\d+", SupportedReleases.EtcdRange);
        AssertPassage(Schema, @"(?<=follows the version of Kubernetes: ).* from v1\.\d+", SupportedReleases.EtcdByKubernetes);
    }

    /// <summary>The table's last column records what was run: an existing row keeps it, and a new row says "never".</summary>
    [Fact]
    public void Compatibility_ListsTheDefaultEtcd()
    {
        var lines = Repository.Read(Compatibility).Split('\n');
        var rows =
            from etcd in MinorsBy(version => new ControlPlaneSpec { Version = version }.EtcdVersion.Split('-')[0])
            let start = $"| {string.Join(" to ", new[] { etcd.First(), etcd.Last() }.Distinct())} | {etcd.Key} |"
            select (Array.Find(lines, line => line.StartsWith(start, StringComparison.Ordinal)) ?? $"{start} **never** |") + "\n";

        AssertPassage(Compatibility, @"(?<=\| default etcd \|.*\n.*\n)(\|.*\n)+", string.Concat(rows));
        AssertPassage(Compatibility, @"(?<=supports Kubernetes .* with etcd )3\.\d+ to 3\.\d+", SupportedReleases.EtcdRange);
    }

    [Fact]
    public void Dns_ListsTheDefaultCoreDns()
    {
        var tags = MinorsBy(CoreDnsReleases.TagFor);
        var table = $"""
            | Kubernetes from | {string.Join(" | ", tags.Select(tag => tag.First()))} |
            |---|{string.Concat(tags.Select(_ => "---|"))}
            | CoreDNS | {string.Join(" | ", tags.Select(tag => tag.Key))} |
            """;

        AssertPassage("docs/dns.md", @"\| Kubernetes from \|.*\n.*\n.*", table);
    }

    private static IGrouping<string, string>[] MinorsBy(Func<string, string> defaultOf) =>
        [.. Enumerable.Range(Oldest, Newest - Oldest + 1).GroupBy(minor => defaultOf($"v1.{minor}.0"), minor => $"1.{minor}")];

    private static void AssertPassage(string file, string pattern, string expected)
    {
        var passage = new Regex(pattern, RegexOptions.ExplicitCapture, TimeSpan.FromSeconds(30));
        if (Environment.GetEnvironmentVariable("UPDATE_GOLDEN") == "1")
            File.WriteAllText(Repository.PathOf(file), passage.Replace(Repository.Read(file), expected));

        Assert.Equal(expected, Assert.Single(passage.Matches(Repository.Read(file))).Value);
    }
}
