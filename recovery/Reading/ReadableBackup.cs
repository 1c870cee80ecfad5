using Cpctl.Api.Contract;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Destinations;

namespace Cpctl.Recovery.Reading;

/// <summary>Distinguishes a cpctl backup bundle from a plain etcd snapshot, and reports what is missing to read the file.</summary>
internal static class ReadableBackup
{
    /// <exception cref="CpctlException">Bad input (2): the file is unreadable or armored, or it needs a key.</exception>
    public static Task<bool> IsBundleAsync(string path, IReadOnlyList<string> identities) =>
        BackupErrors.ExplainAsync(path, () => Task.FromResult(
                BackupFile.KindOf(path) switch
                {
                    BackupKind.Armored => throw new CpctlException(
                        ExitCode.BadInput,
                        $"{path} can't be read directly",
                        "it is in age's armored format",
                        $"Decrypt it first: age -d -i KEYFILE {path}"
                    ),
                    BackupKind.EncryptedBundle when identities.Count == 0 => throw new CpctlException(
                        ExitCode.BadInput,
                        $"{path} can't be opened",
                        "it is encrypted and no key was given",
                        "Specify the key file of a recipient with --identity."
                    ),
                    var kind => kind != BackupKind.Snapshot,
                }
            ));
}
