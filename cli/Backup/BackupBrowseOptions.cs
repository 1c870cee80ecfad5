using System.CommandLine;
using Cpctl.Cli.Services;
using Cpctl.KubeClient.Http;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Browsing;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.PointsInTime;

namespace Cpctl.Cli.Backup;

/// <summary>The arguments of every command that reads a backup's objects by starting a temporary API server on it.</summary>
internal sealed class BackupBrowseOptions
{
    private readonly Argument<string?> _location = PointInTimeOptions.Location();
    private readonly Option<string?> _at = PointInTimeOptions.At();
    private readonly Option<string[]> _identity = PointInTimeOptions.Identity();
    private readonly Option<bool> _unsigned = new("--allow-unsigned") { Description = "Accept an unsigned bundle." };
    private readonly Option<string?> _pin = new("--ca-cert-hash")
    {
        Description = "Pin of the CA that signed the backup, if that is a former CA of this cluster or the CA of another cluster.",
        HelpName = "sha256:HEX",
    };

    private readonly Option<string?>? _from;

    /// <param name="findsMoment">Whether the command picks the point in time itself, and so takes --from LOCATION and no --at.</param>
    public BackupBrowseOptions(Command command, bool findsMoment = false)
    {
        _pin.Validators.Add(result =>
        {
            if (result.Tokens is [var token] && !AuthorityPin.TryParse(token.Value, out _))
                result.AddError("--ca-cert-hash must be sha256: followed by 64 hexadecimal digits.");
        });
        if (findsMoment)
            _from = new("--from") { Description = _location.Description, HelpName = "LOCATION" };
        else
            command.Add(_location);
        foreach (var option in (Option[])[_from ?? _at, _identity, _pin, _unsigned])
            command.Add(option);
    }

    /// <summary>Connects to this node's live cluster. Ignores $KUBECONFIG, which may point to a backup's temporary API server.</summary>
    public static Func<KubernetesClient> Live(CliServices services) =>
        () => ClusterConnection.Open(services, new ClusterTarget(services.Paths.AdminKubeconfig));

    /// <summary>Returns the backup location that the user gave, or else the backup destination of this node's cluster.</summary>
    public static Task<string> LocationAsync(CliServices services, string? given, string? at, CancellationToken cancellationToken) =>
        BackupLocation.OrDefaultAsync(Access(services), given, at, isBundle: false, services.Console.Error, cancellationToken);

    public async Task<BackupSource> SourceAsync(CliServices services, ParseResult parsed, CancellationToken cancellationToken)
    {
        var (given, at) = _from is null ? (parsed.GetValue(_location), parsed.GetValue(_at)) : (parsed.GetValue(_from), null);
        return new(await LocationAsync(services, given, at, cancellationToken), at, parsed.GetValue(_identity) ?? []);
    }

    public BackupApiServer Cluster(CliServices services, ParseResult parsed) =>
        new(
            Access(services),
            new BackupTrustPolicy(AuthorityPin.ParseOrNull(parsed.GetValue(_pin)), parsed.GetValue(_unsigned)),
            services.Console.Error
        );

    public static BackupOpenDependencies Access(CliServices services) => services.Backups with { Connect = Live(services) };
}
