using System.Text.Json;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.Planning;
using Cpctl.Recovery.PointsInTime;
using Cpctl.Recovery.Restore;

namespace Cpctl.Workstation.OnNode;

/// <summary>Answers, on a host, the queries of <c>cpctl recover</c> about a backup. Changes nothing.</summary>
public static class BackupInspectionHandler
{
    public static async Task<string> AnswerAsync(BackupOpenDependencies access, string request, CancellationToken cancellationToken)
    {
        var (location, at, cluster, opening) = JsonSerializer.Deserialize(request, WorkstationRequestJson.Default.BackupInspectionRequest)!;
        IReadOnlyList<BackupCandidate> found;
        if (opening is null)
        {
            found = await new NewestBackupFinder(at, cluster, access.Services.Time).OfBucketAsync(
                location,
                settings: null,
                cancellationToken
            );
        }
        else
        {
            var pin = AuthorityPin.ParseOrNull(opening.Pin);
            var source = new BackupSource(location, at, opening.Identities);
            found = [await BackupRestoreCheck.OpenAsync(access, source, pin, cluster, cancellationToken)];
        }

        return JsonSerializer.Serialize(found, WorkstationRequestJson.Default.IReadOnlyListBackupCandidate);
    }
}

/// <param name="Opening">How to open and verify the backup; null to list a bucket instead.</param>
internal sealed record BackupInspectionRequest(string Location, string? At, Guid? Cluster, BackupOpenOptions? Opening);

/// <param name="Identities">Key files on the host.</param>
/// <param name="Pin">The CA that must have made the backup; null for any.</param>
internal sealed record BackupOpenOptions(IReadOnlyList<string> Identities, string? Pin);
