using Cpctl.Api.Contract.Checks;
using Cpctl.NodeLocal;

namespace Cpctl.Bootstrap.Preflight.Checks;

/// <summary>
/// Finds static pods, certificates and kubeconfigs of an earlier installation, which would run beside cpctl's or be mistaken for them.
/// </summary>
internal static class PreviousInstallFilesCheck
{
    public static PreflightCheck Definition { get; } =
        new("leftovers", Severity.Harm, "`/etc/kubernetes` has no manifests, certificates or kubeconfigs, such as those of kubeadm", Run)
        {
            AppliesTo = subject => !subject.IsResumed,
            CanBeIgnored = false,
        };

    private static IEnumerable<Finding> Run(PreflightInput subject, PreflightMachine machine)
    {
        // Skip this check on a machine that is already a node: its files are not leftovers, and ExistingClusterMembershipCheck reports it.
        if (File.Exists(subject.Paths.NodeIdentityFile))
            return [];
        var found = StaticPodManifestDirectory
            .Files(subject.Paths)
            .Concat(Entries(subject.Paths.PkiDirectory, "*"))
            .Concat(Entries(subject.Paths.KubernetesDirectory, "*.conf"))
            .Order(StringComparer.Ordinal)
            .ToList();
        if (found.Count == 0)
            return [];
        var shown = string.Join(", ", found.Take(4)) + (found.Count > 4 ? $" and {found.Count - 4} more" : "");
        return
        [
            Finding.Harm(
                $"{subject.Paths.KubernetesDirectory} contains files of another installation: {shown}",
                "Remove that installation with its own tool (kubeadm reset), or move the directory away if nothing needs it."
            ),
        ];
    }

    /// <summary>Lists a folder's matching entries without hidden files, which packages use as placeholders in empty folders.</summary>
    private static IEnumerable<string> Entries(string folder, string pattern) =>
        Directory.Exists(folder)
            ? Directory.EnumerateFileSystemEntries(folder, pattern).Where(entry => !Path.GetFileName(entry).StartsWith('.'))
            : [];
}
