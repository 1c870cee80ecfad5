using Cpctl.Api.Contract;
using Cpctl.Bootstrap.Install;
using Cpctl.Cli.Backup;
using Cpctl.Cli.Progress;
using Cpctl.Cli.Services;
using Cpctl.Cli.Terminal;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;
using Cpctl.Recovery.Age;
using Cpctl.Workstation.Ssh;
using Cpctl.Workstation.Starter;

namespace Cpctl.Cli.Config;

/// <summary>
/// <c>cpctl config init</c>: creates a configuration file and the key that encrypts backups. A failure leaves neither file.
/// </summary>
internal sealed class ConfigInitHandler(CliServices services)
{
    private const string StandardOutput = "-";

    /// <summary>
    /// The text that a dry run prints in place of the public key for backups. It is invalid on purpose: a dry run saves no private key, so
    /// backups made with its configuration could never be decrypted.
    /// </summary>
    private const string Placeholder = "RECIPIENT-OF-THE-NEW-KEY";

    public async Task RunAsync(ConfigInitRequest request, CancellationToken cancellationToken)
    {
        var (file, isPrinted) = (request.File, request.File == StandardOutput);
        var identity = AgeIdentity.Create();
        var recipient = identity.Recipient.ToString();
        var (settings, note) = await CompleteAsync(request, recipient, cancellationToken);
        var text = settings.Render();

        // Save the new backup key only if the configuration uses it: the options or the patch may set other keys or disable backups.
        var key = text.Contains(recipient, StringComparison.Ordinal)
            ? request.KeyFile ?? Path.Combine(Path.GetDirectoryName(file) ?? "", "recovery.key")
            : null;
        Check(request, key);
        if (note is not null)
            await services.Console.Error.WriteLineAsync(note);
        if (request.IsDryRun)
        {
            await services.Console.Out.WriteAsync(text.Replace(recipient, Placeholder, StringComparison.Ordinal));
            await services.Console.Error.WriteLineAsync("Nothing was written.");
            return;
        }

        if (key is not null)
            NoOverwriteFile.Write(key, identity.ToKeyFile(services.Time.GetUtcNow()), FileModes.Secret);
        try
        {
            if (isPrinted)
                await services.Console.Out.WriteAsync(text);
            else
                NoOverwriteFile.Write(file, text, request.PatchFile is null ? FileModes.Public : FileModes.Secret); // May hold passwords.
        }
        catch (CpctlException) when (key is not null)
        {
            // Delete the new backup key: nothing is encrypted to it yet, and a leftover key file would block the next attempt.
            File.Delete(key);
            throw;
        }

        if (!isPrinted)
            await services.Console.Out.WriteLineAsync($"{file} is written. Read it, then run: {settings.NextCommand} {file}");
        if (key is not null)
        {
            await services.Console.Error.WriteLineAsync(
                $"The recovery key is in {key}. Store it outside the cluster: without it, nobody can open the backups."
            );
        }
    }

    private static void Check(ConfigInitRequest request, string? key)
    {
        if (key is null && request.KeyFile is not null)
            throw Bad("--recovery-key has no effect", "the configuration has other recipients, or no backups", "Omit it.");
        if (request.File.Length == 0 || key is "" or StandardOutput || (key is not null && IsSameFile(key, request.File)))
            throw Bad("the files can't be created", "configuration and key need a file name each", "Give two different names.");
        if (request.File != StandardOutput)
        {
            NoOverwriteFile.RequireAbsent(
                request.File,
                "the file exists and may describe a running cluster",
                "Edit it, or give another name."
            );
        }
        if (key is not null)
        {
            NoOverwriteFile.RequireAbsent(
                key,
                BackupKeygenHandler.MayBeTheOnlyKey,
                "To use that key, pass its line \"public key\" to --recipient. For a new key, give another name with --recovery-key."
            );
        }
    }

    private async Task<(StarterConfigGenerator Settings, string? Note)> CompleteAsync(
        ConfigInitRequest request,
        string recipient,
        CancellationToken cancellationToken
    )
    {
        var patch = request.PatchFile is null ? null : await ConfigFile.ReadPatchAsync(request.PatchFile, cancellationToken);
        var given = request.Settings with
        {
            Version = request.Settings.Version ?? patch?.Fields["version"]?.ToString(),
            Patch = patch,
            Recipients = request.Settings.Recipients.Count > 0 ? request.Settings.Recipients : [recipient],
        };
        if (request.Hosts.Count > 0)
        {
            var lines = new MultiHostProgressDisplay(services.Console, services.Time);
            var survey = new InitialConfigHostInspector(request.Ssh, services.Time, lines);
            return await lines.ShowAsync(survey.ProposeAsync(given, request.Hosts, cancellationToken), cancellationToken);
        }

        var version = given.Version
            ?? await KubeletVersionReader.ReadAsync(services.Host, cancellationToken)
            ?? throw Bad(
                "the version of Kubernetes is not known",
                "this machine has no kubelet that tells it",
                "Give it with --version vX.Y.Z, or name the cluster's machines with --hosts."
            );
        return (given with { Version = version }, null);
    }

    private static bool IsSameFile(string one, string other) => Path.GetFullPath(one) == Path.GetFullPath(other);

    private static CpctlException Bad(string what, string why, string remedy) => new(ExitCode.BadInput, what, why, remedy);
}

/// <summary>The command line of <c>cpctl config init</c>.</summary>
internal sealed record ConfigInitRequest(
    string File,
    StarterConfigGenerator Settings,
    string? KeyFile,
    string? PatchFile,
    bool IsDryRun,
    IReadOnlyList<string> Hosts,
    SshOptions Ssh
);
