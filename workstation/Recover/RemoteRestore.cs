using System.Collections.Concurrent;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Install;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Bundles;
using Cpctl.Workstation.Apply;
using Cpctl.Workstation.Files;
using Cpctl.Workstation.Hosts;
using Cpctl.Workstation.Ssh;

namespace Cpctl.Workstation.Recover;

/// <summary>Restores a backup on a host with <c>cpctl restore</c>. The recovery key reaches that command on a pipe, and no disk.</summary>
internal sealed class RemoteRestore
{
    /// <summary>
    /// Takes an uploaded bundle to delete afterwards, the store's CA, variables, <c>--</c> and cpctl's arguments. No process has the
    /// variables in its command line.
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

    private const string Latest = "latest";

    private const string NewestBundle =
        """for file in "$1"/cpctl-*.tar "$1"/cpctl-*.age "$1"/cpctl-*.zst; do [ ! -f "$file" ] || echo "$file"; done""";

    private static readonly string[] StoreVariables =
    [
        "AWS_ACCESS_KEY_ID",
        "AWS_SECRET_ACCESS_KEY",
        "AWS_SESSION_TOKEN",
        "AWS_REGION",
        "AWS_ENDPOINT_URL",
        "AWS_ENDPOINT_URL_S3",
    ];

    private readonly RestoreSource _source;
    private readonly string _location;
    private readonly string? _upload;

    private RemoteRestore(RemoteHost host, RestoreSource source, string location, string? upload) =>
        (Host, _source, _location, _upload) = (host, source, location, upload);

    public RemoteHost Host { get; }

    /// <summary>A newer bundle on a host that can't restore it; null if there is none.</summary>
    public string? Newer { get; private init; }

    /// <summary>The file's store, if it has the backup.</summary>
    private S3Settings? Store { get; init; }

    /// <summary>The backup, as the plan names it.</summary>
    public string Backup => (_upload ?? _location) + (_source.At is { } at ? $" at {at}" : "");

    /// <summary>Chooses the backup and the host. By default that is the last stored moment in the file's bucket, or on any host.</summary>
    /// <param name="hosts">The control-plane hosts that could restore; at least one.</param>
    /// <param name="all">All hosts that answer.</param>
    /// <exception cref="CpctlException">Bad input (2): there is no backup, or no key.</exception>
    public static async Task<RemoteRestore> PlanAsync(
        ClusterFile file,
        RestoreSource source,
        IReadOnlyList<RemoteHost> hosts,
        IEnumerable<RemoteHost> all,
        CancellationToken cancellationToken
    )
    {
        source = source with
        {
            Identity = source.Identity ?? (File.Exists(file.RecoveryKey) ? file.RecoveryKey : null),
            AuthorityPin = source.AuthorityPin ?? KubeconfigFile.AuthorityOf(file.Kubeconfig),
        };
        if (source.Identity is { } key)
            _ = IdentityFiles.Read([key]);
        else if (file.Spec.Backup?.Plaintext != true)
            throw Missing("the recovery key", $"there is no {file.RecoveryKey}", "Name it with --identity.");
        var destinations = file.Spec.Backup?.Destinations().ToList() ?? [];
        if (source.Backup is null && destinations.Find(one => one.S3 is not null) is { } bucket)
            source = source with { Backup = bucket.Location(), At = source.At ?? Latest };
        if (source.Backup is { } given)
        {
            var store = destinations
                .Select(one => one.S3)
                .FirstOrDefault(s3 => $"{given}/".StartsWith($"s3://{s3?.Bucket}/", StringComparison.Ordinal));
            return given.StartsWith("s3://", StringComparison.Ordinal) ? new(hosts[0], source, given, upload: null) { Store = store }
                : File.Exists(given) ? new(hosts[0], source, $"{HostSetup.Inbox}/{Path.GetFileName(given)}", Path.GetFullPath(given))
                : throw Missing("a backup", $"there is no file {given}", "Name a bundle on this machine, or s3://BUCKET/NAME.");
        }

        var folder = file.Spec.Backup?.Destination?.Directory ?? StartingConfig.BackupFolder;
        var bundles = new ConcurrentBag<(RemoteHost Host, string Path)>();
        await Fleet.EachAsync(
            all,
            async host =>
            {
                var listed = (await host.RunAsync(new RemoteScript(NewestBundle, folder), cancellationToken)).Output;
                foreach (var bundle in listed.Split('\n', StringSplitOptions.RemoveEmptyEntries))
                    bundles.Add((host, bundle));
            },
            cancellationToken
        );

        // A bundle's name begins with its time.
        var sorted = bundles
            .OrderByDescending(bundle => bundle.Path, StringComparer.Ordinal)
            .ThenBy(bundle => bundle.Host.Label, StringComparer.Ordinal)
            .ToList();
        var best = sorted.Find(bundle => hosts.Contains(bundle.Host));
        var newer = sorted is [var first, ..] && first.Path != best.Path ? $"{first.Path} on {first.Host.Label}" : null;
        if (best.Host is null)
        {
            throw newer is null
                ? Missing("a backup", $"no control-plane node is left, and no host has a bundle in {folder}", "Name one with --backup.")
                : Missing(
                    "a backup",
                    $"no bare control-plane host has a bundle in {folder}",
                    $"Copy {newer} here, and name it with --backup."
                );
        }

        source = source with { At = source.At ?? (file.Spec.Backup?.Continuous is null ? null : Latest) };
        return new(best.Host, source, source.At is null ? best.Path : folder, upload: null) { Newer = newer };
    }

    public async Task RunAsync(Convergence run, CancellationToken cancellationToken)
    {
        if (_upload is not null)
            await Host.DoAsync("copying the backup", run.Uploads.Copy(_upload, _location, "600"), cancellationToken);
        string[] arguments =
        [
            _upload is null ? "" : _location,
            Store?.CaBundle ?? "",
            .. from name in StoreVariables
            let value = Environment.GetEnvironmentVariable(name)
            where value is not null && _location.StartsWith("s3://", StringComparison.Ordinal)
            select $"{name}={value}",
            .. Store is null ? Array.Empty<string>() : [$"AWS_ENDPOINT_URL_S3={Store.Endpoint}", $"AWS_REGION={Store.Region}"],
            "--",
            "restore",
            _location,
            "--yes",
            .. Option("identity", _source.Identity is null ? null : "/dev/stdin"),
            .. Option("at", _source.At),
            .. Option("authority-pin", _source.AuthorityPin),
            .. Host.Naming,
            .. run.Setup.Ignored,
        ];
        var key = _source.Identity is { } path ? await File.ReadAllTextAsync(path, cancellationToken) : "";
        await Host.DoAsync("restore", new RemoteScript(WithEnvironment, arguments).With(key), cancellationToken);
        if (_source.AuthorityPin is null)
            run.Notes.Add("Nothing showed that the backup is of your cluster: there was neither a kubeconfig nor --authority-pin.");
        run.Notes.Add("A restore pauses the backup schedule. To continue it, run `cpctl backup resume`.");
    }

    private static string[] Option(string name, string? value) => value is null ? [] : [$"--{name}={value}"];

    private static CpctlException Missing(string what, string why, string remedy) =>
        new(ExitCode.BadInput, $"the cluster can only be restored, which needs {what}", why, remedy);
}

/// <summary>What to restore if no etcd data is left. Each null has a default.</summary>
/// <param name="Backup">A bundle on the workstation, or a bundle or location in a bucket.</param>
/// <param name="At">The moment of a continuous backup.</param>
/// <param name="Identity">The file with the recovery key.</param>
/// <param name="AuthorityPin">The authority that must have signed the bundle.</param>
public sealed record RestoreSource(string? Backup, string? At, string? Identity, string? AuthorityPin);
