using Cpctl.Api.Contract;
using Cpctl.Cli.Services;
using Cpctl.Cli.Terminal;
using Cpctl.NodeLocal;
using Cpctl.Recovery.Age;

namespace Cpctl.Cli.Backup;

/// <summary><c>cpctl backup keygen</c>: creates a recovery key, to which backups are encrypted.</summary>
internal sealed class BackupKeygenHandler(CliServices services)
{
    public const string MayBeTheOnlyKey = "the file exists and may be the only key to existing backups";

    /// <param name="file">The key file to create, with mode 0600. It must not exist.</param>
    /// <returns>Exit code 0. Standard output holds only the recipient (the public key).</returns>
    /// <exception cref="CpctlException">Exit code 3: the file exists. Replacing a key would make the backups encrypted to it
    /// unreadable.</exception>
    public async Task<int> RunAsync(string file, bool dryRun)
    {
        NoOverwriteFile.RequireAbsent(file, MayBeTheOnlyKey, "Choose another name, or move the file first.");
        if (dryRun)
        {
            await services.Console.Error.WriteLineAsync($"A new key would be written to {file}.");
            return (int)ExitCode.Done;
        }

        var identity = AgeIdentity.Create();
        NoOverwriteFile.Write(file, identity.ToKeyFile(services.Time.GetUtcNow()), FileModes.Secret);
        await services.Console.Error.WriteLineAsync(
            $"The key is in {file}. Store it outside the cluster: without it, nobody can open backups for this recipient."
        );
        await services.Console.Out.WriteLineAsync(identity.Recipient.ToString());
        return (int)ExitCode.Done;
    }
}
