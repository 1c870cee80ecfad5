using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>
/// Validates the socket of a node-local program that API servers connect to. Their pods must be able to mount its directory.
/// </summary>
internal static class PluginSocketRules
{
    /// <summary>
    /// Directories in which the socket must not be. cpctl's pods already use these paths, and mounting the socket's directory there would
    /// hide their content.
    /// </summary>
    private static readonly string[] Taken =
    [
        "/bin",
        "/dev",
        "/etc/cpctl",
        "/etc/kubernetes",
        "/lib",
        "/proc",
        "/run/containerd",
        "/run/cpctl",
        "/sbin",
        "/sys",
        "/usr",
        "/var/lib/cpctl",
        "/var/lib/etcd",
        "/var/lib/kubelet",
        "/var/log",
    ];

    /// <param name="field">The path of the spec field, for messages.</param>
    /// <param name="written">The field's value.</param>
    /// <param name="apiServer">The API server's settings, whose extra volumes must not overlap the directory.</param>
    public static IEnumerable<ConfigProblem> Check(string field, string written, string directory, ApiServerSpec apiServer)
    {
        if (written.Split('/').Any(part => part is "." or ".."))
        {
            yield return new(
                field,
                $"{written} contains \".\" or \"..\"",
                "Kubernetes takes plain paths only",
                "Write the path without them."
            );
        }
        else if (IsShared(directory) || Taken.Any(taken => VolumeMountPaths.Overlap(taken, directory)))
        {
            yield return new(
                field,
                $"{directory} can't be the directory of the socket",
                "API servers see all of it, and it would hide files of theirs or show them those of others",
                "Put the socket into a directory of its own, such as /run/kms."
            );
        }
        else if (apiServer.ExtraVolumes.FirstOrDefault(volume => VolumeMountPaths.Overlap(volume.MountPath, directory)) is { } volume)
        {
            yield return new(
                field,
                $"{directory} overlaps volume \"{volume.Name}\" of spec.apiServer.extraVolumes",
                "cpctl gives API servers the directory of the socket itself",
                "Remove that volume."
            );
        }
    }

    /// <summary>Whether many programs share the directory, as with /run, /tmp and /var/run.</summary>
    private static bool IsShared(string directory) =>
        directory.Split('/', StringSplitOptions.RemoveEmptyEntries) is { Length: < 2 } or ["var", _];
}
