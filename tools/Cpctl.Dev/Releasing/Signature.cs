using Cpctl.DevCluster.Processes;

namespace Cpctl.Dev.Releasing;

/// <summary>Signs with minisign, which asks for the key's password on the terminal when it has one.</summary>
internal static class Signature
{
    /// <summary>Writes FILE.minisig.</summary>
    /// <param name="secretKey">The file of minisign's secret key.</param>
    /// <param name="comment">
    /// The trusted comment, which is signed too. By default minisign uses the time, which makes signatures irreproducible.
    /// </param>
    /// <exception cref="InvalidOperationException">minisign failed, and has printed the reason.</exception>
    public static async Task SignAsync(string file, string secretKey, string comment, CancellationToken cancellationToken)
    {
        var sign = new Command(
            "minisign",
            "-S",
            "-s",
            secretKey,
            "-m",
            file,
            "-x",
            file + ".minisig",
            "-c",
            "signature of cpctl's release",
            "-t",
            comment
        );
        if (await sign.RunAttachedAsync(cancellationToken) != 0)
            throw new InvalidOperationException($"minisign did not sign {Path.GetFileName(file)} with {secretKey}.");
    }
}
