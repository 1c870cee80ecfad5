using System.Text.Json;
using Cpctl.Api.Contract.Resources;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.Handover;
using Cpctl.Recovery.Planning;
using Cpctl.Recovery.PointsInTime;
using Cpctl.Workstation.Apply;
using Cpctl.Workstation.Files;
using Cpctl.Workstation.Hosts;
using Cpctl.Workstation.OnNode;
using Cpctl.Workstation.Ssh;

namespace Cpctl.Workstation.Recover;

/// <summary>Runs cpctl on a host to list, verify or restore a backup. The host gets, on a pipe, the keys of only that backup.</summary>
/// <param name="host">A host whose role in the cluster file is control-plane.</param>
internal sealed class RemoteRestore(ClusterFile file, RestoreSource source, RemoteHost host, BackupCandidate backup, TimeProvider time)
{
    /// <summary>
    /// The script that runs cpctl with environment variables, keeping them out of all command lines. Its arguments are an uploaded bundle
    /// to delete afterwards, the bucket's CA, the variables, <c>--</c> and cpctl's arguments.
    /// </summary>
    private const string WithEnvironment = """
        upload=$1 authority=$(mktemp)
        trap 'rm -f "$upload" "$authority"' EXIT
        [ -z "$2" ] || { printf %s "$2" >"$authority"; export AWS_CA_BUNDLE="$authority"; }
        shift 2
        while [ "$1" != -- ]; do export "$1"; shift; done
        shift
        cpctl "$@"
        """;

    private const string KeyPipe = "/dev/stdin";

    private static readonly string[] StoreVariables =
    [
        "AWS_ACCESS_KEY_ID",
        "AWS_SECRET_ACCESS_KEY",
        "AWS_SESSION_TOKEN",
        "AWS_REGION",
        "AWS_ENDPOINT_URL",
        "AWS_ENDPOINT_URL_S3",
    ];

    /// <summary>Whether the backup is a file of the workstation.</summary>
    private bool IsLocal => backup.Host is null && !BundleStoreOpener.IsBucket(backup.Location);

    /// <summary>The cluster file's settings for the bucket of a location; null if the file has none.</summary>
    public static S3Settings? StoreOf(ClusterFile file, string location) =>
        file
            .Spec.Backup?.Destinations()
            .Select(one => one.S3)
            .FirstOrDefault(s3 => $"{location}/".StartsWith($"s3://{s3?.Bucket}/", StringComparison.Ordinal));

    /// <summary>Lists the backup's bucket with the host's credentials. The host gets no key.</summary>
    public Task<IReadOnlyList<BackupCandidate>> ListAsync(Guid? cluster, CancellationToken cancellationToken) =>
        AskAsync("listing the backups", new BackupInspectionRequest(backup.Location, backup.At, cluster, null), "", cancellationToken);

    /// <summary>Opens the backup on the host, as the restore will. A backup on the workstation was already verified when found.</summary>
    /// <returns>The backup, with its version, its nodes and the verified time of its last write.</returns>
    public async Task<BackupCandidate> VerifyAsync(Guid? cluster, CancellationToken cancellationToken)
    {
        if (IsLocal)
            return backup;
        var opening = new BackupOpenOptions(source.Identity is null ? [] : [KeyPipe], source.AuthorityPin);
        var request = new BackupInspectionRequest(backup.Location, backup.At, cluster, opening);
        var keys = await FileKeysAsync(backup.At, resumes: false, cancellationToken);
        var opened = await AskAsync("verifying the backup", request, keys, cancellationToken);
        var facts = opened[0];
        return backup with { LastWrite = facts.LastWrite, Version = facts.Version, Nodes = facts.Nodes, Warnings = facts.Warnings };
    }

    public async Task RunAsync(ApplyAndRecoverSteps run, CancellationToken cancellationToken)
    {
        var location = IsLocal ? $"{HostSetup.Inbox}/{Path.GetFileName(backup.Location)}" : backup.Location;
        if (IsLocal)
            await host.DoAsync("copying the backup", run.Uploads.Copy(backup.Location, location, "600"), cancellationToken);

        // When resuming a restore, pass a relative time such as "10m ago" as written, so that it keeps its original point in time.
        var at = host.Facts!.IsBootstrapping && NewestBackupFinder.IsAge(source.At) ? source.At : backup.At;
        var keys = await FileKeysAsync(at, resumes: true, cancellationToken);
        string[] arguments =
        [
            "restore",
            location,
            "--yes",
            .. Option("identity", source.Identity is null ? null : KeyPipe),
            .. Option("at", at),
            .. Option("authority-pin", source.AuthorityPin),
            .. host.Naming,
            .. run.Setup.Ignored,
        ];

        // Collect what the restore prints before its first phase: the point in time that it reached, and what it restores and skips.
        var said = new List<string>();
        var script = Script(IsLocal ? location : "", arguments).With(keys) with { OnError = said.Add };
        await host.DoAsync("restore", script, cancellationToken);
        run.Notes.AddRange(said.TakeWhile(line => !line.StartsWith('[')).Select(line => $"{host.Name}: {line}"));
        if (source.AuthorityPin is null)
            run.Notes.Add("Nothing showed that the backup is of your cluster: there was neither a kubeconfig nor --ca-cert-hash.");
        run.Notes.Add("The cluster has the backup's settings, such as its backup recipients. `cpctl apply` gives it those of the file.");
        run.Notes.Add("A restore pauses the backup schedule. To continue it after that, run `cpctl backup resume`.");
    }

    private static string[] Option(string name, string? value) => value is null ? [] : [$"--{name}={value}"];

    /// <returns>The age identity (decryption keys) to send to the host; empty if the backups are not encrypted.</returns>
    private async Task<string> FileKeysAsync(string? at, bool resumes, CancellationToken cancellationToken)
    {
        OpenBucket openBucket = (place, token) => NewestBackupFinder.OpenBucketAsync(place, StoreOf(file, place), time, token);
        var request = new FileKeyRequest([new BackupSource(backup.Location, at, source.Identity is { } key ? [key] : [])])
        {
            Resumes = resumes,
            LocalFiles = IsLocal ? [backup.Location] : [],
            OpenBucket = NewestBackupFinder.HasAccessKey ? openBucket : null,
        };
        return await FileKeyExport.IdentityAsync(request, RunCpctlAsync, time, cancellationToken) ?? "";
    }

    private Task<string> RunCpctlAsync(IReadOnlyList<string> arguments, string input, CancellationToken cancellationToken) =>
        host.DoAsync("finding the backup's files", Script("", [.. arguments]).With(input), cancellationToken);

    private async Task<IReadOnlyList<BackupCandidate>> AskAsync(
        string work,
        BackupInspectionRequest request,
        string keys,
        CancellationToken cancellationToken
    )
    {
        var script = Script(
            "",
            ["for-workstation", "backup", JsonSerializer.Serialize(request, WorkstationRequestJson.Default.BackupInspectionRequest)]
        );
        var answer = await host.DoAsync(work, script.With(keys), cancellationToken);
        return JsonSerializer.Deserialize(answer, WorkstationRequestJson.Default.IReadOnlyListBackupCandidate)!;
    }

    private RemoteScript Script(string upload, string[] arguments)
    {
        var store = StoreOf(file, backup.Location);
        return new(
            WithEnvironment,
            [
                upload,
                store?.CaBundle ?? "",
                .. from name in StoreVariables
                let value = Environment.GetEnvironmentVariable(name)
                where value is not null && BundleStoreOpener.IsBucket(backup.Location)
                select $"{name}={value}",
                .. store is null ? Array.Empty<string>() : [$"AWS_ENDPOINT_URL_S3={store.Endpoint}", $"AWS_REGION={store.Region}"],
                "--",
                .. arguments,
            ]
        );
    }
}

/// <summary>The backup that the user named, and the key that opens it. A null value selects the default.</summary>
/// <param name="Backup">A bundle on the workstation, or a bundle or location in a bucket.</param>
/// <param name="At">The point in time of a continuous backup.</param>
/// <param name="Identity">The file with the recovery key.</param>
/// <param name="AuthorityPin">The CA that must have signed the bundle.</param>
public sealed record RestoreSource(string? Backup, string? At, string? Identity, string? AuthorityPin);
