using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Cpctl.Api.Contract.Configuration;
using Cpctl.DevCluster;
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
    /// <summary>Ends a command that hangs. It exceeds cpctl's own limits, whose errors say more.</summary>
    private const string CommandLimit = "8m";

    private static readonly TimeSpan StatusLimit = TimeSpan.FromMinutes(3);

    private readonly HashSet<(string Page, string Heading)> _followed = [];
    private string _file = "";
    private string _exports = "";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    /// <summary>Puts cpctl, kubectl, and an ssh that has the workstation's configuration first in the commands' PATH.</summary>
    public async Task InstallAsync(string kubectl)
    {
        var bin = Directory.CreateDirectory(workstation.PathOf("bin")).FullName;
        File.CreateSymbolicLink(Path.Combine(bin, "cpctl"), workstation.Program);
        File.CreateSymbolicLink(Path.Combine(bin, "kubectl"), kubectl);
        var (ssh, path) = (Path.Combine(bin, "ssh"), Environment.GetEnvironmentVariable("PATH"));
        await File.WriteAllTextAsync(ssh, $"#!/bin/sh\nPATH='{path}'\nexec ssh -F '{workstation.PathOf("ssh_config")}' \"$@\"\n", Cancel);
        File.SetUnixFileMode(ssh, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        workstation.Variables["PATH"] = $"{bin}:{path}";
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
            var (kind, text) = (block.Groups["kind"].Value, Word().Replace(block.Groups["text"].Value, StandIn));
            if (kind == "sh")
            {
                foreach (var line in Lines(text))
                    printed.Add(await RunAsync(line));
            }
            else if (kind == "yaml")
            {
                Assert.All(Lines(text), line => Assert.Contains(line, Lines(_file)));
            }
            else if (kind == "diff")
            {
                _file = Patched(_file, text);
                await WriteFileAsync();
            }
        }

        return string.Concat(printed);
    }

    /// <summary>Returns the headings of the sections that have blocks and were not followed.</summary>
    public async Task<string[]> SkippedAsync(string page) =>
        [.. (await BlocksAsync(page)).Select(section => section.Key).Where(heading => !_followed.Contains((page, heading)))];

    /// <summary>Returns the code blocks of a page by their section's heading. The page's title heads the first section.</summary>
    private static async Task<ILookup<string, Match>> BlocksAsync(string page)
    {
        var text = await File.ReadAllTextAsync(Path.Combine(DevPaths.Repository, "docs", page), Cancel);
        return text.Split("\n## ")
            .SelectMany(section => Block().Matches(section).Select(block => (Heading: Lines(section)[0].TrimStart('#', ' '), Block: block)))
            .ToLookup(one => one.Heading, one => one.Block, StringComparer.Ordinal);
    }

    private static string[] Lines(string text) => text.Split('\n', StringSplitOptions.RemoveEmptyEntries);

    private static string Patched(string file, string diff)
    {
        var (before, after) = (Without('+'), Without('-'));
        Assert.Contains(before, file, StringComparison.Ordinal);
        return file.Replace(before, after, StringComparison.Ordinal);

        string Without(char mark) => string.Concat(Lines(diff).Where(line => line[0] != mark).Select(line => $"{line[1..]}\n"));
    }

    /// <summary>Throws for an address without a stand-in, so that no command reaches a machine outside the test.</summary>
    private string StandIn(Match word) =>
        word.Groups["address"].Success ? standIns[word.Value] : standIns.GetValueOrDefault(word.Value, word.Value);

    /// <summary>Merges the file's settings and hosts over the settings that nodes in containers need.</summary>
    private Task WriteFileAsync()
    {
        var documents = Yaml.ReadAll(_file);
        return workstation.WriteAsync([], (spec, hosts) =>
        {
            spec["rollout"] = new JsonObject { ["minReadySeconds"] = 1 };
            spec.Remove("controlPlaneEndpoint");
            foreach (var (name, value) in SpecPatch.Merge(spec, documents[0]["spec"]!.AsObject()))
                spec[name] = value?.DeepClone();
            hosts["hosts"] = documents[1]["spec"]!["hosts"]!.DeepClone();
        });
    }

    private async Task<string> RunAsync(string line)
    {
        var exitCode = line.EndsWith("# exits with 1", StringComparison.Ordinal) ? 1 : 0;
        var result = await ShellAsync(line);

        // The status follows a change with a delay, so a reader would ask again.
        if (line.StartsWith("cpctl status", StringComparison.Ordinal) && result.ExitCode != exitCode)
        {
            await Eventually.HoldsAsync(line, StatusLimit, async () =>
            {
                result = await ShellAsync(line);
                return result.ExitCode == exitCode ? null : result.Output + result.Error;
            });
        }

        if (line.StartsWith("export ", StringComparison.Ordinal))
            _exports += $"{line}\n";
        result.Says(exitCode);
        if (line.StartsWith("cpctl config init", StringComparison.Ordinal))
        {
            _file = await File.ReadAllTextAsync(workstation.FilePath, Cancel);
            await WriteFileAsync();
        }

        return result.Output + result.Error;
    }

    private Task<CommandResult> ShellAsync(string line)
    {
        Log.Progress.Say($"guide $ {line}");
        return new Command("timeout", CommandLimit, "bash", "-c", _exports + line)
        {
            WorkingDirectory = Path.GetDirectoryName(workstation.FilePath),
            Environment = workstation.Variables,
            OnLine = printed => Log.Progress.Say($"guide | {printed}"),
        }.RunAsync(Cancel);
    }

    [GeneratedRegex(@"^```(?<kind>\w*)\n(?<text>(.*\n)*?)```$", RegexOptions.Multiline | RegexOptions.ExplicitCapture, 5000)]
    private static partial Regex Block();

    [GeneratedRegex(@"(?<address>\d+(\.\d+){3})|[\w.]+", RegexOptions.ExplicitCapture, 5000)]
    private static partial Regex Word();
}
