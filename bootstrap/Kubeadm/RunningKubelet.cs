using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Text;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Kubelets;

namespace Cpctl.Bootstrap.Kubeadm;

/// <summary>The settings with which this machine's kubelet runs, wherever its installer keeps them.</summary>
/// <param name="Configuration">
/// The file of --config, merged with those of --config-dir and with the flags that are fields; null if a file can't be read.
/// </param>
/// <param name="ConfigFiles">The files that make up the configuration, in the order in which the kubelet reads them.</param>
public sealed partial record RunningKubelet(ILookup<string, string> Flags, JsonObject? Configuration, IReadOnlyList<string> ConfigFiles)
{
    /// <summary>The defaults that differ for a kubelet without --config (applyLegacyDefaults in the kubelet's options).</summary>
    private const string WithoutFile = """
        {"authentication": {"anonymous": {"enabled": true}}, "authorization": {"mode": "AlwaysAllow"}, "readOnlyPort": 10255}
        """;

    /// <summary>The kubelet's default thresholds. The kubelet fills them in before it merges the files of --config-dir.</summary>
    private const string Thresholds = """
        {"memory.available": "100Mi", "nodefs.available": "10%", "nodefs.inodesFree": "5%", "imagefs.available": "15%"}
        """;

    /// <summary>Reads the command line of the kubelet's process, or else of its unit, or else from kubeadm's files.</summary>
    /// <returns>Null if the machine has none of these.</returns>
    public static RunningKubelet? TryRead(NodePaths paths, IHost host)
    {
        var process = host.FindProcesses("kubelet")
            .Where(one => (one.Flag("config") ?? one.Flag("kubeconfig")) is not null)
            .MaxBy(one => one.Unit == KubeletUnits.Kubelet);
        return (process?.Arguments ?? OfUnit(paths) ?? OfKubeadm(paths)) is { } words ? Of(paths, words) : null;
    }

    private static RunningKubelet Of(NodePaths paths, IReadOnlyList<string> words)
    {
        var flags = ComponentPod.FlagsOf(words);
        List<string> files = [.. flags["config"].TakeLast(1).Select(paths.At)];
        var hasFile = files.Count > 0;
        try
        {
            if (flags["config-dir"].LastOrDefault() is { Length: > 0 } directory && Directory.Exists(paths.At(directory)))
            {
                files.AddRange(
                    Directory.EnumerateFiles(paths.At(directory), "*.conf", SearchOption.AllDirectories).Order(StringComparer.Ordinal)
                );
            }

            var fields = hasFile ? Document(files[0]) : JsonNode.Parse(WithoutFile)!.AsObject();
            foreach (var dropIn in files.Skip(hasFile ? 1 : 0).Select(Document))
            {
                if (dropIn["evictionHard"] is not null)
                    fields["evictionHard"] ??= JsonNode.Parse(Thresholds);
                fields = SpecPatch.Merge(fields, dropIn);
            }

            return new(flags, KubeletFlagFields.Apply(fields, flags), files);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or YamlFormatException)
        {
            return new(flags, null, files);
        }

        static JsonObject Document(string file) => KubectlDocumentReader.FirstDocument(File.ReadAllText(file)) as JsonObject ?? [];
    }

    /// <summary>Expands ExecStart of kubelet.service as systemd does: variables from files override those in the unit.</summary>
    private static string[]? OfUnit(NodePaths paths)
    {
        string[] units = [.. KubeletUnits.Folders.Select(folder => paths.At(folder + KubeletUnits.Kubelet))];
        var dropIns = units
            .Where(unit => Directory.Exists($"{unit}.d"))
            .SelectMany(unit => Directory.EnumerateFiles($"{unit}.d", "*.conf"))
            .DistinctBy(file => Path.GetFileName(file), StringComparer.Ordinal)
            .OrderBy(file => Path.GetFileName(file), StringComparer.Ordinal);
        var settings = Assignments(units.Where(File.Exists).Take(1).Concat(dropIns));
        var inUnit = Values("Environment")
            .SelectMany(line => Word().Matches(line))
            .Select(word => word.Value.Replace("\"", "", StringComparison.Ordinal).Split('=', 2))
            .ToLookup(pair => pair[0], pair => pair[^1], StringComparer.Ordinal);
        var inFiles = Assignments(Values("EnvironmentFile").Select(file => paths.At(file.TrimStart('-'))));
        return Values("ExecStart").LastOrDefault() is { } command ? Words(Variable().Replace(command, Expand)) : null;

        // An empty assignment resets a list.
        IEnumerable<string> Values(string name) => settings[name].Reverse().TakeWhile(value => value.Length > 0).Reverse();

        string Expand(Match use) => inUnit[use.Groups["name"].Value].Concat(inFiles[use.Groups["name"].Value]).LastOrDefault("");
    }

    private static string[]? OfKubeadm(NodePaths paths)
    {
        string[] words = [.. Assignments(KubeadmNode.KubeletFlagFiles(paths)).SelectMany(values => values).SelectMany(Words)];
        return words.Length > 0 || File.Exists(paths.KubeletConfigFile)
            ? [$"--config={paths.OnNode(paths.KubeletConfigFile)}", .. words]
            : null;
    }

    /// <summary>Reads the NAME=VALUE lines of units and environment files, in which a backslash continues a line.</summary>
    private static ILookup<string, string> Assignments(IEnumerable<string> files) =>
        files
            .Where(StaticPodManifestFile.IsConfiguration)
            .SelectMany(file => File.ReadAllText(file).Replace("\\\n", " ", StringComparison.Ordinal).Split('\n'))
            .Select(line => line.Split('=', 2, StringSplitOptions.TrimEntries))
            .Where(pair => pair is [not ['#' or ';', ..], _])
            .ToLookup(pair => pair[0], pair => pair[1], StringComparer.Ordinal);

    private static string[] Words(string text) =>
        text.Replace("\"", "", StringComparison.Ordinal)
            .Replace("'", "", StringComparison.Ordinal)
            .Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries);

    [GeneratedRegex("""(?:"[^"]*"|[^\s"])+""", RegexOptions.None, RegexTimeout.Milliseconds)]
    private static partial Regex Word();

    [GeneratedRegex(@"\$\{?(?<name>\w+)\}?", RegexOptions.ExplicitCapture, RegexTimeout.Milliseconds)]
    private static partial Regex Variable();
}
