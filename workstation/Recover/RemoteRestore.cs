using Cpctl.Api.Contract;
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
    /// <summary>Exports the arguments before the first <c>--</c>. No process has them in its command line.</summary>
    private const string WithEnvironment = """
        while [ "$1" != -- ]; do export "$1"; shift; done
        shift
        cpctl "$@"
        """;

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

    /// <summary>The backup, as the plan names it.</summary>
    public string Backup => (_upload ?? _location) + (_source.At is { } at ? $" at {at}" : "");

    /// <summary>Chooses the backup and the host: the given backup on the first host, or else the newest bundle that any host still has.</summary>
    /// <param name="hosts">The control-plane hosts that could restore; at least one.</param>
    /// <exception cref="CpctlException">Bad input (2): there is no backup, or no key.</exception>
    public static async Task<RemoteRestore> PlanAsync(
        ClusterFile file,
        RestoreSource source,
        IReadOnlyList<RemoteHost> hosts,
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
        if (source.Backup is { } given)
        {
            return given.StartsWith("s3://", StringComparison.Ordinal) ? new(hosts[0], source, given, upload: null)
                : File.Exists(given) ? new(hosts[0], source, $"{HostSetup.Inbox}/{Path.GetFileName(given)}", Path.GetFullPath(given))
                : throw Missing("a backup", $"there is no file {given}", "Name a bundle on this machine, or s3://BUCKET/NAME.");
        }

        var folder = file.Spec.Backup?.Destination?.Directory ?? StartingConfig.BackupFolder;
        var bundles = new List<(RemoteHost Host, string Path)>();
        foreach (var host in hosts)
        {
            var listed = (await host.RunAsync(new RemoteScript(NewestBundle, folder), cancellationToken)).Output;
            bundles.AddRange(listed.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(path => (host, path)));
        }

        // A bundle's name begins with its time.
        return bundles.Count > 0 && bundles.MaxBy(bundle => bundle.Path, StringComparer.Ordinal) is var newest
            ? new(newest.Host, source, source.At is null ? newest.Path : folder, upload: null)
            : throw Missing("a backup", $"no control-plane node is left, and no host has a bundle in {folder}", "Name one with --backup.");
    }

    public async Task RunAsync(Convergence run, CancellationToken cancellationToken)
    {
        if (_upload is not null)
            await Host.DoAsync("copying the backup", run.Uploads.Copy(_upload, _location, "600"), cancellationToken);
        string[] arguments =
        [
            .. from name in StoreVariables
            let value = Environment.GetEnvironmentVariable(name)
            where value is not null && _location.StartsWith("s3://", StringComparison.Ordinal)
            select $"{name}={value}",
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
        if (_upload is not null)
            await Host.RunAsync(new RemoteScript("rm -f \"$1\"", _location), cancellationToken);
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
