using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Cli.Etcd;
using Cpctl.Cli.Options;
using Cpctl.Cli.Services;
using Cpctl.Cli.Tests.Fuzz;
using Cpctl.Cli.Tests.Release;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Observation;
using Cpctl.NodeLocal.Tests.Host;

namespace Cpctl.Cli.Tests.EarlierReleases;

/// <summary>
/// Runs the command lines that a released commit ran on its own cluster again, with today's code, on that cluster's files and objects.
/// </summary>
[Trait("Category", "Unit")]
public sealed class ReleasedCommandTests
{
    [Theory]
    [MemberData(nameof(ReleaseFixture.Commits), MemberType = typeof(ReleaseFixture))]
    public async Task Commands_OnTheClusterOfARelease_KeepExitCodesAndJsonFields(string commit)
    {
        using var release = new ReleaseFixture(commit);
        using var api = new DamagedApi(path => Answer(release.Objects, path));
        await File.WriteAllTextAsync(release.Paths.AdminKubeconfig, Kubeconfig(api.Address), TestContext.Current.CancellationToken);
        var recorded = release.Recorded("commands.json").AsArray().ToDictionary(run => (string)run!["line"]!, StringComparer.Ordinal);
        var differences = new List<string>();

        foreach (var (line, then) in recorded)
        {
            var now = line.StartsWith("etcd ", StringComparison.Ordinal) ? OfEtcd(line) : await RunAsync(release, commit, line);
            if (now.ExitCode != (int)then!["exitCode"]!)
            {
                differences.Add($"{line}: exit code {now.ExitCode} instead of {then["exitCode"]}\n{now.Output}{now.Error}");
            }
            else if (then["output"] is { } output)
            {
                var missing = Fields(output, "").Except(Fields(JsonNode.Parse(now.Output), ""), StringComparer.Ordinal);
                differences.AddRange(missing.Select(field => $"{line}: no {field}"));
            }
        }

        // The field is null here, because the test has no container runtime to ask.
        differences.Remove("images list -o json: no .items[].present as Boolean");
        Assert.Equal("healthy", (string?)recorded["status -o json"]!["output"]!["health"]);
        Assert.True(differences.Count == 0, string.Join('\n', differences));
    }

    [Fact]
    public async Task ReleaseIndex_OfARelease_IsSignedAndReadWhole()
    {
        using var release = new ReleaseFixture("7a5a774f");
        using var folder = new ReleaseFolder();
        File.Copy(release.Paths.At("recorded/index.json"), folder["index.json"]);

        // Building without a change renews the index, which has expired by now.
        await folder.BuildAsync("");
        var read = JsonNode.Parse(await folder.RunAsync($"verify ~/index.json --public-key {ReleaseFolder.Key} -o json"))!;

        ReleaseFixture.AssertWhole(release.Recorded("index.json")["releases"]!, read["releases"]);
    }

    private static async Task<CommandRun> RunAsync(ReleaseFixture release, string commit, string line)
    {
        await using var output = new StringWriter();
        await using var error = new StringWriter();
        var services = new CliServices(TestConsole.Of(output, error), new StoppedClock(release.RecordedAt), new FakeHost(), release.Paths);
        List<string> arguments = [.. line.Split(' ').Select(word => word.StartsWith('/') ? release.Paths.At(word) : word)];
        var command = CommandTree.Build(services).Parse(arguments).CommandResult.Command;
        var offered = await File.ReadAllLinesAsync(ReleaseFixture.PathOf(commit, "interface.txt"), TestContext.Current.CancellationToken);
        if (offered.Contains($"option cpctl {CommandNameFormatter.Of(command)} --kubeconfig", StringComparer.Ordinal))
            arguments.AddRange(["--kubeconfig", release.Paths.AdminKubeconfig]);
        var code = await CommandLineRunner.RunAsync([.. arguments], services, TestContext.Current.CancellationToken);
        return new CommandRun(code, output.ToString(), error.ToString());
    }

    /// <summary>Produces the output of an etcd command from a fake healthy member, because etcd's responses are not recorded.</summary>
    private static CommandRun OfEtcd(string line)
    {
        var info = new EtcdMemberListEntry(1, "cp1", ["https://cp1:2380"], ["https://cp1:2379"], IsLearner: false);
        var status = new MemberStatus(2, 1, "3.5.30", 4096, 4096, 1, 1, 1, 1, IsLearner: false, 1, []);
        var view = new ClusterView
        {
            ClusterId = 2,
            IsLinearizable = true,
            Members = [new ObservedMember(info, status, true, null)],
        };
        return new CommandRun(0, EtcdMembersFormatter.ToJson(view).ToJsonString(), line);
    }

    /// <summary>The path of every field, and the path with the type where the field is not null.</summary>
    private static IEnumerable<string> Fields(JsonNode? node, string path) =>
        node switch
        {
            null => [path],
            JsonObject fields => fields.SelectMany(field => Fields(field.Value, $"{path}.{field.Key}")).Append(path),
            JsonArray items => items.SelectMany(item => Fields(item, $"{path}[]")).Append(path),
            _ =>
            [
                path,
                $"{path} as {(node.GetValueKind() is JsonValueKind.True or JsonValueKind.False ? "Boolean" : node.GetValueKind())}",
            ],
        };

    private static (int Code, byte[] Body) Answer(JsonObject objects, string request)
    {
        var path = request.Split('?')[0];
        var slash = path.LastIndexOf('/');
        var found = objects[path]
            ?? objects[path[..slash]]
                ?["items"]!.AsArray()
                .FirstOrDefault(item => (string?)item!["metadata"]!["name"] == path[(slash + 1)..]);
        return found is not null ? (200, Encoding.UTF8.GetBytes(found.ToJsonString()))
            : path == "/metrics" ? (200, [])
            : DamagedApi.NotFound;
    }

    private static string Kubeconfig(string server) =>
        $$"""
            current-context: x
            contexts: [{name: x, context: {cluster: c, user: u} }]
            clusters: [{name: c, cluster: {server: "{{server}}"} }]
            users: [{name: u, user: {token: test} }]
            """;

    /// <summary>A clock whose date stands still but whose timers run, so that requests keep their timeouts.</summary>
    private sealed class StoppedClock(DateTimeOffset now) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => now;
    }
}
