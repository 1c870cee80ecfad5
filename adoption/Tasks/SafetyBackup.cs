using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Phases;
using Cpctl.Recovery.Creation;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.Drills;
using Cpctl.Recovery.PointsInTime;

namespace Cpctl.Adoption.Tasks;

/// <summary>
/// The backup that is taken before an adoption or an ejection. It is stored unencrypted in the node's archive, because anybody who can read
/// the archive can also read the keys and etcd's data.
/// </summary>
internal static class SafetyBackup
{
    /// <param name="adopted">The spec of the adoption; null in an ejection.</param>
    /// <returns>The path of the backup bundle, which has passed a test restore.</returns>
    public static async Task<string> MakeAsync(
        BackupOpenDependencies access,
        ControlPlaneSpec? adopted,
        IPhaseProgress progress,
        CancellationToken cancellationToken
    )
    {
        var (paths, time) = (access.Services.Paths, access.Services.Time);
        DirectoryCreator.Ensure(paths.ArchiveDirectory, FileModes.SecretDirectory);
        var occasion = adopted is null ? "ejection" : "adoption";
        var file = Path.Combine(paths.ArchiveDirectory, $"{CompactTime.Seconds(time.GetUtcNow())}-before-{occasion}.tar");
        progress.Report($"writing {file}");
        await new BackupCreateCommand(access.Services, TextWriter.Null, access.Connect) { Adopted = adopted }.RunAsync(
            file,
            [],
            plaintext: true,
            dryRun: false,
            cancellationToken
        );
        progress.Report("restoring it on trial");
        await new BackupDrillCommand(access, TextWriter.Null, TextWriter.Null).RunAsync(
            new BackupSource(file, null, []),
            cancellationToken
        );
        return file;
    }
}
