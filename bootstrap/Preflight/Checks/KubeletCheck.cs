using Cpctl.Api.Contract.Checks;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal.Host;

namespace Cpctl.Bootstrap.Preflight.Checks;

/// <summary>Checks that the kubelet is installed and is not newer than the API server (Kubernetes' version skew policy).</summary>
internal static class KubeletCheck
{
    public static PreflightCheck Definition { get; } =
        new("kubelet", Severity.Error, "a kubelet is installed, and it is not newer than `spec.version`", RunAsync);

    private static async Task<IReadOnlyList<Finding>> RunAsync(PreflightInput subject, PreflightMachine machine, CancellationToken token)
    {
        var kubelet = machine.Host.FindProgram("kubelet");
        if (kubelet is null)
        {
            return
            [
                Finding.Error(
                    "the kubelet is not installed",
                    $"Install kubelet {subject.KubernetesVersion ?? "of the cluster's version"} in a directory on PATH."
                ),
            ];
        }
        var installed = await machine.KubeletVersionAsync(token);
        if (installed is null)
            return [Finding.Error($"{kubelet} --version does not print a version", "Install a kubelet that is built for this machine.")];
        return
            ReleaseVersion.TryParse(installed) is { } has
            && ReleaseVersion.TryParse(subject.KubernetesVersion) is { } server
            && has.IsNewerMinorThan(server)
            ?
            [
                Finding.Error(
                    $"the kubelet ({installed}) is newer than the Kubernetes version to install ({subject.KubernetesVersion})",
                    subject.Spec?.TrialVersion() is { } trial
                        ? $"Install kubelet {subject.KubernetesVersion}: {trial} is on trial and emulates it until `cpctl upgrade commit`."
                        : $"Install kubelet {subject.KubernetesVersion}"
                            + $"{(subject.IsRestore ? "" : $", or set spec.version to {installed}")}."
                ),
            ]
            : [];
    }
}
