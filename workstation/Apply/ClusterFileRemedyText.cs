using System.Text;

namespace Cpctl.Workstation.Apply;

/// <summary>Rewords a node's error advice for <c>cpctl apply</c>, whose user sets cluster file fields instead of options. Pure.</summary>
internal static class ClusterFileRemedyText
{
    private static readonly (string OnNode, string InFile)[] Phrases =
    [
        ("--node-ip", "hosts[].nodeIP"),
        ("--node-name", "hosts[].name"),
        ("--registry-credentials", "registryCredentials"),
        ("--ignore kms-plugin", "ignore: [kms-plugin]"),
        ("--ignore old-etcd", "ignore: [old-etcd]"),
        ("Join with another name, or remove the existing node first.", "Set another hosts[].name."),
        ("Join with another address of this machine.", "Set another hosts[].nodeIP."),
        ("cpctl images load FILE", "images: [FILE]"),
        (" (for a new cluster: --image)", ""),
        (" (for a new or adopted cluster: --image)", ""),
        (" If the runtime listens elsewhere, add --cri-socket.", ""),
        ("Choose one, for example: --cri-socket unix://", "Stop the one that Kubernetes must not use, for example that at "),
        (
            "Specify a file with the Secrets and ConfigMaps that extraFilesFrom names with --objects, and run the same command again.",
            "Leave extraFilesFrom out until the cluster runs and has the objects that it names."
        ),
    ];

    /// <param name="hasChanged">Whether <c>cpctl apply</c> has changed something, which the command on the node can't know.</param>
    public static string Of(string text, bool hasChanged)
    {
        var reworded = new StringBuilder(text);
        foreach (var (onNode, inFile) in Phrases)
            reworded.Replace(onNode, inFile);
        return (hasChanged ? reworded.Replace(" Nothing was changed.", "") : reworded).ToString();
    }
}
