using Cpctl.NodeLocal;

namespace Cpctl.Pki.Tests;

/// <summary>The openssl program, as a second opinion on what we issue.</summary>
internal static class OpenSsl
{
    internal static async Task<string> RunAsync(params string[] arguments)
    {
        var run = await ProgramRunResult.RunAsync("openssl", arguments, TestContext.Current.CancellationToken);
        var text = run.Output + run.Error;
        Assert.True(run.ExitCode == 0, $"openssl {string.Join(' ', arguments)}: {text}");
        return text;
    }

    /// <summary>Verifies a certificate strictly, at the time of the given clock.</summary>
    internal static Task<string> VerifyAsync(TimeProvider time, string purpose, params string[] arguments) =>
        RunAsync(["verify", "-x509_strict", "-attime", time.GetUtcNow().ToUnixTimeSeconds().ToString(), "-purpose", purpose, .. arguments]);
}
