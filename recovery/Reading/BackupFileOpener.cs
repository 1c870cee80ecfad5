using Cpctl.Api.Contract;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Destinations;

namespace Cpctl.Recovery.Reading;

/// <summary>Opens a bundle that a user has named, and reports what is missing to read it or that it is a plain etcd snapshot.</summary>
internal static class BackupFileOpener
{
    /// <param name="bundle">A path, "-" (standard input), or s3://BUCKET/NAME.</param>
    /// <exception cref="CpctlException">Exit code 2: the file is unreadable, or no key was given. 1: it is damaged.</exception>
    public static async Task<OpenedBundle> OpenAsync(
        BackupOpenDependencies access,
        string bundle,
        IReadOnlyList<string> identities,
        CancellationToken cancellationToken
    )
    {
        // A temporary copy of the bundle is deleted when this method returns, but stays readable through the open handle.
        using var local = await LocalBundle.OpenAsync(access, bundle, cancellationToken);
        return await OpenAsync(local.Path, identities, cancellationToken, bundle);
    }

    /// <summary>Opens and verifies a bundle of any cluster.</summary>
    /// <exception cref="CpctlException">Exit code 2: the file is unreadable, or no key was given. 1: it is damaged.</exception>
    public static async Task<OpenedBundle> OpenAsync(
        string path,
        IReadOnlyList<string> identities,
        CancellationToken cancellationToken,
        string? name = null
    )
    {
        if (!await IsBundleAsync(path, identities))
        {
            if (new FileInfo(path).Length == 0)
                throw new CpctlException(ExitCode.BadInput, $"{name ?? path} is no backup", "it is empty", "Copy or download it again.");

            throw new CpctlException(
                ExitCode.BadInput,
                $"{name ?? path} is a plain etcd snapshot",
                "it does not contain the private keys of the CAs or the keys that decrypt the Secrets",
                "Use a bundle from `cpctl backup create`. "
                    + "For a cluster that cpctl did not create, specify its PKI directory with --pki and its settings with --config."
            );
        }

        var keys = AgeKeyReader.ReadAny(identities);
        return await BackupErrorTranslator.ExplainAsync(name ?? path, () => OpenedBundle.OpenAsync(path, keys, cancellationToken));
    }

    /// <exception cref="CpctlException">Exit code 2: the file is unreadable, is ASCII-armored age, or needs a key.</exception>
    public static Task<bool> IsBundleAsync(string path, IReadOnlyList<string> identities) =>
        BackupErrorTranslator.ExplainAsync(path, () => Task.FromResult(
                BackupFileReader.KindOf(path) switch
                {
                    BackupFileKind.Armored => throw new CpctlException(
                        ExitCode.BadInput,
                        $"{path} can't be read directly",
                        "it is in age's armored format",
                        $"Decrypt it first: age -d -i KEYFILE {path}"
                    ),
                    BackupFileKind.EncryptedBundle when identities.Count == 0 => throw new CpctlException(
                        ExitCode.BadInput,
                        $"{path} can't be opened",
                        "it is encrypted and no key was given",
                        "Specify the key file of a recipient with --identity."
                    ),
                    var kind => kind != BackupFileKind.Snapshot,
                }
            ));
}
