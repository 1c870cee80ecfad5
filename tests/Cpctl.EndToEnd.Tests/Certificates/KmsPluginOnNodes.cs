using Cpctl.DevCluster;
using Cpctl.DevCluster.Nodes;
using Cpctl.DevCluster.Processes;

namespace Cpctl.EndToEnd.Tests.Certificates;

/// <summary>The KMS plugin of tools/Cpctl.KmsPlugin as a service of each node. All have one secret, as plugins of one KMS.</summary>
internal sealed class KmsPluginOnNodes(IReadOnlyList<Node> nodes)
{
    public const string Endpoint = "unix:///run/kms/plugin.sock";

    public const string Program = "/usr/local/bin/kms-plugin";

    /// <summary>Installs and starts the KMS plugin on every node.</summary>
    public async Task StartAsync()
    {
        await InstallAsync(nodes);
        await Task.WhenAll(nodes.Select(node => StartAsync(node, "key-1")));
    }

    /// <summary>Publishes the KMS plugin with the .NET runtime, which nodes lack, and copies it to the nodes.</summary>
    public static async Task InstallAsync(IReadOnlyList<Node> nodes)
    {
        var output = Path.Combine(DevPaths.Artifacts, "kms-plugin");
        var publish = new Command(
            "dotnet",
            "publish",
            Path.Combine(DevPaths.Repository, "tools/Cpctl.KmsPlugin"),
            "--configuration=Release",
            "--use-current-runtime",
            "--self-contained",
            "--property:PublishSingleFile=true",
            $"--output={output}"
        );
        await Log.Progress.StepAsync("publishing the KMS plugin", async () => (await publish.RunAsync(Cancellation)).EnsureSuccess());
        await Task.WhenAll(nodes.Select(node => node.CopyInAsync(Path.Combine(output, "kms-plugin"), Program, Cancellation)));
    }

    /// <param name="keyId">The key of the KMS that it encrypts with; it decrypts with all.</param>
    public static Task StartAsync(Node node, string keyId) =>
        node.BashAsync($"systemd-run --quiet --collect --unit=kms-plugin {Program} {KmsSocket} {keyId} a-secret-of-tests");

    public static Task StopAsync(Node node) => node.BashAsync("systemctl stop kms-plugin");

    /// <summary>Removes the KMS plugin from every node.</summary>
    public Task RemoveAsync() =>
        Task.WhenAll(nodes.Select(node => node.BashAsync($"systemctl stop kms-plugin; rm -rf {Program} /run/kms")));

    private static string KmsSocket => Endpoint["unix://".Length..];
}
