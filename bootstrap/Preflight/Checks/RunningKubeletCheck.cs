using Cpctl.Api.Contract.Checks;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Kubelets;

namespace Cpctl.Bootstrap.Preflight.Checks;

/// <summary>
/// Checks that a kubelet that is already running can be taken over. cpctl can reconfigure an idle kubelet under kubelet.service. A kubelet
/// that serves another cluster, runs pods or has another supervisor is reported, because it would start none of cpctl's pods.
/// </summary>
internal static class RunningKubeletCheck
{
    private static readonly string[] ClusterFlags = ["kubeconfig", "bootstrap-kubeconfig"];

    public static PreflightCheck Definition { get; } =
        new(
            "running-kubelet",
            Severity.Harm,
            "a kubelet that runs already serves no other cluster, has no pods, and is started by `kubelet.service`",
            RunAsync
        );

    private static async Task<IReadOnlyList<Finding>> RunAsync(PreflightInput subject, PreflightMachine machine, CancellationToken token)
    {
        // Ignore a `kubelet --version` process, which another preflight check may be running right now.
        var foreign = machine
            .Host.FindProcesses("kubelet")
            .Where(process => !process.Arguments.Contains("--version") && process.Flag("config") != subject.Paths.KubeletConfigFile)
            .ToList();
        if (foreign.Count == 0)
            return [];
        var pods = await PodsAsync(machine.Cri, token);
        return [.. foreign.Select(kubelet => Judge(kubelet, subject, pods)).OfType<Finding>()];
    }

    private static Finding? Judge(RunningProcess kubelet, PreflightInput subject, IReadOnlyList<string> pods)
    {
        var who = $"a kubelet (pid {kubelet.Id}) is already running";
        if (
            ClusterFlags.Select(kubelet.Flag).FirstOrDefault(file => file is not null && File.Exists(subject.Paths.At(file))) is
            { } kubeconfig
        )
        {
            return Finding.Harm(
                $"{who} for another cluster, that of {kubeconfig}",
                "First remove this machine from that cluster, with the tool that joined it."
            );
        }

        if (pods.Count > 0)
        {
            return Finding.Harm(
                $"{who} with pods of its own: {string.Join(", ", pods)}",
                "Move them to another machine, then stop the kubelet (systemctl disable --now kubelet)."
            );
        }

        if (kubelet.Unit == KubeletUnits.Kubelet)
            return null;
        return Finding.Error(
            $"{who} with {kubelet.Flag("config") ?? "no configuration file"}, and not as {KubeletUnits.Kubelet}",
            "Stop and disable whatever starts it. cpctl starts the kubelet with its own configuration."
        );
    }

    private static async Task<IReadOnlyList<string>> PodsAsync(ICri cri, CancellationToken cancellationToken)
    {
        try
        {
            return [.. (await cri.ListSandboxesAsync(null, cancellationToken)).Select(pod => pod.Name)];
        }
        catch (CriException)
        {
            // Assume that no pods run if the container runtime does not answer. ContainerRuntimeCheck reports that problem.
            return [];
        }
    }
}
