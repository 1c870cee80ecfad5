using Cpctl.DevCluster.Nodes;

namespace Cpctl.EndToEnd.Tests.Adoption;

/// <summary>Shell conditions on a node, each of which begins to hold at one step of its adoption.</summary>
internal static class AdoptionSteps
{
    public const string ManifestFolder = "/etc/kubernetes/manifests";

    public const string BeforeAnyNode = "grep -q \"cpctl's objects\" /root/adopt.log";

    public static readonly string[] Steps =
    [
        "test -d /var/lib/cpctl/kubeadm",
        $"ls {ManifestFolder}/cpctl-agent-r*",
        $"ls {ManifestFolder}/etcd-r*",
        $"test ! -e {ManifestFolder}/etcd.yaml && ! systemctl is-active etcd",
        $"ls {ManifestFolder}/kube-apiserver-r*",
        $"test ! -e {ManifestFolder}/kube-apiserver.yaml",
        $"grep -q cpctl.dev/ {ManifestFolder}/kube-scheduler.yaml",
    ];

    /// <summary>Starts the adoption, and kills the command as soon as a condition holds on a node.</summary>
    /// <param name="cutsPower">Whether that node loses its power at the same time.</param>
    public static async Task KillAtAsync(Node commander, Node watched, string condition, bool cutsPower = false)
    {
        Log.Progress.Say($"{watched.Name}: until {condition}");
        await commander.BashAsync("setsid cpctl adopt start --yes &> /root/adopt.log & echo $! > /root/pid");
        var seen = await watched.ExecAsync(
            ["timeout", "300", "bash", "-c", $"until {condition} &> /dev/null; do sleep 0.05; done"],
            cancellationToken: TestContext.Current.CancellationToken
        );
        if (cutsPower)
            await watched.KillAsync(TestContext.Current.CancellationToken);
        var log = await commander.BashAsync("kill -9 $(cat /root/pid); cat /root/adopt.log");
        Assert.True(seen.ExitCode == 0, log);
    }
}
