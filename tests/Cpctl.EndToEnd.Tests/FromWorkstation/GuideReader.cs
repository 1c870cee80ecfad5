using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Cpctl.DevCluster;
using Cpctl.DevCluster.Installation;
using Cpctl.DevCluster.Processes;
using Cpctl.DevCluster.Workstations;

namespace Cpctl.EndToEnd.Tests.FromWorkstation;

/// <summary>
/// Follows pages of the manual on a workstation. Each line of an <c>sh</c> block is a command. A <c>yaml</c> block is an excerpt of
/// the cluster.yaml that <c>cpctl config init</c> wrote, and a <c>diff</c> block edits that file. Other blocks are ignored.
/// </summary>
/// <param name="standIns">The test's replacement for each address, version and image of the pages.</param>
internal sealed partial class GuideReader(SshWorkstation workstation, IReadOnlyDictionary<string, string> standIns)
{
    /// <summary>Ends a command that hangs. It leaves time for the upgrade of five nodes on two cores.</summary>
    private const string CommandLimit = "25m";

    private const string Init = "cpctl config init";
    private const string Patch = "containers.json";

    private static readonly TimeSpan StatusLimit = TimeSpan.FromMinutes(3);

    private readonly HashSet<(string Page, string Heading)> _followed = [];
    private readonly HashSet<string> _ran = new(StringComparer.Ordinal);
    private string _exports = "";

    /// <summary>Further arguments for the commands that begin with a key.</summary>
    public Dictionary<string, string> Additions { get; } = new(StringComparer.Ordinal);

    /// <summary>Puts cpctl, kubectl, and an ssh that has the workstation's configuration first in the commands' PATH.</summary>
    /// <param name="change">Changes the settings for nodes in containers, which <c>cpctl config init</c> gets as its patch.</param>
    public async Task InstallAsync(string cpctl, Toolchain toolchain, Action<JsonObject>? change = null)
    {
        var bin = Directory.CreateDirectory(workstation.PathOf("bin")).FullName;
        File.CreateSymbolicLink(Path.Combine(bin, "cpctl"), cpctl);
        File.CreateSymbolicLink(Path.Combine(bin, "kubectl"), toolchain.Kubernetes.Binary("kubectl"));
        var (ssh, path) = (Path.Combine(bin, "ssh"), Environment.GetEnvironmentVariable("PATH"));
        await File.WriteAllTextAsync(
            ssh,
            $"#!/bin/sh\nPATH='{path}'\nexec ssh -F '{workstation.PathOf("ssh_config")}' \"$@\"\n",
            Cancellation
        );
        File.SetUnixFileMode(ssh, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        workstation.Variables["PATH"] = $"{bin}:{path}";

        var patch = ControlPlaneFile.Create(toolchain, endpoint: "");
        var spec = patch["spec"]!.AsObject();
        patch.Remove("metadata");
        foreach (var name in new[] { "controlPlaneEndpoint", "certSANs", "podNetwork", "dns" })
            spec.Remove(name);
        spec["rollout"] = new JsonObject { ["minReadySeconds"] = 1 };
        change?.Invoke(spec);
        await File.WriteAllTextAsync(workstation.PathOf(Patch), ControlPlaneFile.Text(patch), Cancellation);
    }

    /// <summary>Does what a section says, and asserts the exit code of each command.</summary>
    /// <returns>All that the commands printed.</returns>
    public async Task<string> FollowAsync(string page, string heading)
    {
        Log.Progress.Say($"guide: {heading}");
        _followed.Add((page, heading));
        var blocks = (await BlocksAsync(page))[heading].ToList();
        Assert.NotEmpty(blocks);
        var printed = new List<string>();
        foreach (var block in blocks)
        {
            var (kind, text) = (block.Groups["kind"].Value, TextOf(block));
            if (kind == "sh")
            {
                foreach (var line in Lines(text))
                    printed.Add(await RunAsync(line));
            }
            else if (kind == "yaml")
            {
                var file = await File.ReadAllTextAsync(workstation.FilePath, Cancellation);
                Log.Progress.Say($"guide: cluster.yaml is\n{file}");
                Assert.All(Lines(text), line => Assert.Contains(line, Lines(file)));
            }
            else if (kind == "diff")
            {
                await EditAsync(text);
            }
        }

        return string.Concat(printed);
    }

    /// <summary>Runs those commands of a section's first block that no other page has run.</summary>
    public async Task FollowTheRestAsync(string page, string heading)
    {
        var rest = Lines(TextOf((await BlocksAsync(page))[heading].First())).Where(line => !_ran.Contains(WithoutComment(line))).ToList();
        Assert.NotEmpty(rest);
        foreach (var line in rest)
            await RunAsync(line);
    }

    /// <summary>Changes cluster.yaml by a diff, whose lines begin with a space, + or -.</summary>
    public async Task EditAsync(string diff)
    {
        var (file, before, after) = (await File.ReadAllTextAsync(workstation.FilePath, Cancellation), Without('+'), Without('-'));
        Assert.Contains(before, file, StringComparison.Ordinal);
        await File.WriteAllTextAsync(workstation.FilePath, file.Replace(before, after, StringComparison.Ordinal), Cancellation);

        string Without(char mark) => string.Concat(Lines(diff).Where(line => line[0] != mark).Select(line => $"{line[1..]}\n"));
    }

    /// <summary>Runs a command, and asserts its exit code.</summary>
    /// <returns>All that it printed.</returns>
    public async Task<string> RunAsync(string line)
    {
        var (command, exitCode) = (WithoutComment(line), line.EndsWith("# exits with 1", StringComparison.Ordinal) ? 1 : 0);
        _ran.Add(command);
        command += string.Concat(Additions.Where(addition => Begins(addition.Key)).Select(addition => $" {addition.Value}"));
        if (Begins(Init))
            command += $" --patch {Patch}";
        var result = await ShellAsync(command);

        // The status follows a change with a delay, so a reader would ask again.
        if (Begins("cpctl status") && result.ExitCode != exitCode)
        {
            await Eventually.HoldsAsync(command, StatusLimit, async () =>
            {
                result = await ShellAsync(command);
                return result.ExitCode == exitCode ? null : result.Output + result.Error;
            });
        }

        if (Begins("export "))
            _exports += $"{command}\n";
        result.Says(exitCode);
        return result.Output + result.Error;

        bool Begins(string words) => line.StartsWith(words, StringComparison.Ordinal);
    }

    /// <summary>Returns the headings of the sections that have blocks and were not followed.</summary>
    public async Task<string[]> SkippedAsync(string page) =>
        [.. (await BlocksAsync(page)).Select(section => section.Key).Where(heading => !_followed.Contains((page, heading)))];

    /// <summary>Returns the code blocks of a page by their section's heading. The page's title heads the first section.</summary>
    private static async Task<ILookup<string, Match>> BlocksAsync(string page)
    {
        var text = await File.ReadAllTextAsync(Path.Combine(DevPaths.Repository, "docs", page), Cancellation);
        return text.Split("\n## ")
            .SelectMany(section => Block().Matches(section).Select(block => (Heading: Lines(section)[0].TrimStart('#', ' '), Block: block)))
            .ToLookup(one => one.Heading, one => one.Block, StringComparer.Ordinal);
    }

    private static string[] Lines(string text) => text.Split('\n', StringSplitOptions.RemoveEmptyEntries);

    private static string WithoutComment(string line) => line.Split(" #")[0].TrimEnd();

    private string TextOf(Match block) => Word().Replace(block.Groups["text"].Value, StandIn);

    /// <summary>Throws for an address without a stand-in, so that no command reaches a machine outside the test.</summary>
    private string StandIn(Match word) =>
        word.Groups["address"].Success ? standIns[word.Value] : standIns.GetValueOrDefault(word.Value, word.Value);

    private Task<CommandResult> ShellAsync(string line)
    {
        Log.Progress.Say($"guide $ {line}");
        return new Command("timeout", CommandLimit, "bash", "-c", _exports + line)
        {
            WorkingDirectory = Path.GetDirectoryName(workstation.FilePath),
            Environment = workstation.Variables,
            OnLine = printed => Log.Progress.Say($"guide | {printed}"),
        }.RunAsync(Cancellation);
    }

    [GeneratedRegex(@"^```(?<kind>\w*)\n(?<text>(.*\n)*?)```$", RegexOptions.Multiline | RegexOptions.ExplicitCapture, 5000)]
    private static partial Regex Block();

    [GeneratedRegex(@"(?<address>\d+(\.\d+){3})|[\w.]+", RegexOptions.ExplicitCapture, 5000)]
    private static partial Regex Word();
}
