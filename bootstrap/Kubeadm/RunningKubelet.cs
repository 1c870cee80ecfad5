using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Kubelets;

namespace Cpctl.Bootstrap.Kubeadm;

/// <summary>The effective settings of this machine's kubelet, wherever its installer stores them.</summary>
/// <param name="Configuration">The --config file, merged with the --config-dir files and with the flags that set configuration fields; null
/// if a file can't be read.</param>
/// <param name="ConfigFiles">The files that make up the configuration, in the order in which the kubelet reads them.</param>
public sealed record RunningKubelet(ILookup<string, string> Flags, JsonObject? Configuration, IReadOnlyList<string> ConfigFiles)
{
    /// <summary>The defaults that differ for a kubelet without --config (applyLegacyDefaults in the kubelet's options).</summary>
    private const string WithoutFile = """
        {"authentication": {"anonymous": {"enabled": true}}, "authorization": {"mode": "AlwaysAllow"}, "readOnlyPort": 10255}
        """;

    /// <summary>The kubelet's default evictionHard thresholds, which it fills in before it merges the files of --config-dir.</summary>
    private const string Thresholds = """
        {"memory.available": "100Mi", "nodefs.available": "10%", "nodefs.inodesFree": "5%", "imagefs.available": "15%"}
        """;

    /// <summary>Reads the kubelet's settings. Its flags come from its process, or else its systemd unit, or else kubeadm's files.</summary>
    /// <returns>Null if the machine has none of these.</returns>
    public static RunningKubelet? TryRead(NodePaths paths, IHost host)
    {
        var process = host.FindProcesses("kubelet")
            .Where(one => (one.Flag("config") ?? one.Flag("kubeconfig")) is not null)
            .MaxBy(one => one.Unit == KubeletUnits.Kubelet);
        var ofUnit = SystemdService.TryRead(paths, KubeletUnits.Kubelet, host.HostName)?.Command is [_, ..] command ? command : null;
        return (process?.Arguments ?? ofUnit ?? OfKubeadm(paths)) is { } words ? Of(paths, words) : null;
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

            var fields = hasFile ? Document(files[0]) : StrictJson.Parse(WithoutFile)!.AsObject();
            foreach (var dropIn in files.Skip(hasFile ? 1 : 0).Select(Document))
            {
                if (dropIn["evictionHard"] is not null)
                    fields["evictionHard"] ??= StrictJson.Parse(Thresholds);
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

    private static string[]? OfKubeadm(NodePaths paths)
    {
        var variables = SystemdService.Assignments(KubeadmNode.KubeletFlagFiles(paths).SelectMany(SystemdService.Lines));
        string[] words = [.. variables.Values.SelectMany(SystemdService.Words)];
        return words.Length > 0 || File.Exists(paths.KubeletConfigFile)
            ? [$"--config={paths.OnNode(paths.KubeletConfigFile)}", .. words]
            : null;
    }
}
