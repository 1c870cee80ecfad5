using Cpctl.Api.Contract;
using Cpctl.Recovery.Bundles;

namespace Cpctl.Recovery.Destinations;

/// <summary>
/// <c>cpctl backup copy</c>: copies a backup bundle and its metadata file to another destination, and verifies them there.
/// </summary>
public sealed class BundleCopyCommand(BackupOpenDependencies access)
{
    /// <param name="file">A bundle with its metadata file beside it.</param>
    /// <param name="place">Where the copy goes.</param>
    /// <param name="dryRun">Copies nothing.</param>
    /// <returns>The bundle's name, and where the copy is.</returns>
    /// <exception cref="CpctlException">
    /// Exit code 2: the bundle does not exist; 3: the destination already has a file of that name; 4: the destination is unreachable.
    /// </exception>
    public Task<(string Name, string Location)> RunAsync(string file, string place, bool dryRun, CancellationToken cancellationToken) =>
        BackupErrorTranslator.ExplainAsync(file, () => CopyAsync(file, place, dryRun, cancellationToken));

    private async Task<(string Name, string Location)> CopyAsync(
        string file,
        string place,
        bool dryRun,
        CancellationToken cancellationToken
    )
    {
        var places = new BundleStoreOpener(access);
        var (from, name) = BundleStoreOpener.Split(file);
        using var source = await places.OpenAsync(from, cancellationToken);
        using var target = await places.OpenAsync(place, cancellationToken);
        var bundle = (await source.ListAsync(cancellationToken)).FirstOrDefault(bundle => bundle.Name == name)
            ?? throw new CpctlException(
                ExitCode.BadInput,
                $"{file} can't be copied",
                "it does not exist, or it has no record beside it",
                "`cpctl backup list PLACE` lists the bundles that can be copied."
            );
        if (await target.HasAsync(bundle.Name, cancellationToken))
        {
            throw new CpctlException(
                ExitCode.Refused,
                $"{bundle.Name} already exists in {target.Location}",
                "cpctl does not overwrite bundles",
                "If it is a different bundle, remove it first."
            );
        }

        try
        {
            if (!dryRun)
                await source.CopyToAsync(bundle, target, cancellationToken);
            return (bundle.Name, target.Location);
        }
        catch (BundleException e)
        {
            const string Remedy = "Nothing was copied. Use another copy of it, or an earlier backup.";
            throw new CpctlException(ExitCode.BadInput, $"{file} is damaged", e.Message, Remedy, e);
        }
    }
}
