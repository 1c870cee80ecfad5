using System.ComponentModel;
using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.KubeClient;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Registries;

namespace Cpctl.Updates.Releases.Oci;

/// <summary>
/// Finds registry credentials as Docker does: from the registry's credential helper, or else in the file. If the helper fails, the error is
/// returned and not thrown, because the registry may be public and need no credentials.
/// </summary>
/// <param name="file">The credentials file; null for none.</param>
internal sealed class RegistryCredentialProvider(DockerConfigCredentials? file, TimeProvider time)
{
    private const int LongestQuote = 300;

    /// <summary>The time limit for a credential helper. A person may have to unlock a key ring.</summary>
    private static readonly TimeSpan HelperLimit = TimeSpan.FromMinutes(2);

    private readonly Dictionary<(string Helper, string Server), (RegistryCredentials? Credentials, string? Failure)> _answers = [];

    public async Task<(RegistryCredentials? Credentials, string? HelperFailure)> FindAsync(
        string image,
        CancellationToken cancellationToken
    )
    {
        if (file?.HelperFor(image) is not { } key)
            return (file?.For(image), null);
        if (!_answers.TryGetValue(key, out var answer))
            _answers[key] = answer = await AskAsync($"docker-credential-{key.Helper}", key.Server, cancellationToken);
        return (answer.Credentials ?? file.For(image), answer.Failure);
    }

    /// <summary>Parses a credential helper's output. Messages never quote it, because it holds the secret.</summary>
    private static RegistryCredentials Parse(string output)
    {
        try
        {
            if (StrictJson.Parse(output) is JsonObject json && Field(json, "Secret") is { Length: > 0 } secret)
            {
                var user = Field(json, "Username") ?? "";
                return user == "<token>" ? new() { IdentityToken = secret } : new() { Username = user, Password = secret };
            }
        }
        catch (JsonException e)
        {
            throw new InvalidDataException("its output is not JSON", e);
        }

        throw new InvalidDataException("its output has no Secret");

        static string? Field(JsonObject json, string name) =>
            json.FirstOrDefault(pair => pair.Key.Equals(name, StringComparison.OrdinalIgnoreCase)).Value?.ToString();
    }

    private static async Task<string> RunAsync(string program, string server, CancellationToken cancellationToken)
    {
        if (program.Contains('/', StringComparison.Ordinal))
            throw new InvalidDataException("a helper is named without a path");
        using var process = ExternalPrograms.Start(
            new ProcessStartInfo(program, ["get"])
            {
                UseShellExecute = false,
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            }
        );
        try
        {
            var errors = process.StandardError.ReadToEndAsync(cancellationToken);
            try
            {
                await using var input = process.StandardInput;
                await input.WriteAsync(server.AsMemory(), cancellationToken);
            }
            catch (IOException)
            {
                // Ignore the broken pipe: the credential helper exited without reading. Its exit code says whether it worked.
            }

            var output = await process.StandardOutput.ReadToEndAsync(cancellationToken);
            await process.WaitForExitAsync(cancellationToken);
            if (process.ExitCode == 0)
                return output;

            // Quote the credential helper's standard output, where helpers print errors, unless it may contain credentials.
            var said = $"{(output.Contains('{', StringComparison.Ordinal) ? "" : output.Trim())} {await errors}".Trim();
            throw new InvalidDataException($"it exited with {process.ExitCode}: {said[..Math.Min(said.Length, LongestQuote)]}");
        }
        finally
        {
            if (!process.HasExited)
                process.Kill(entireProcessTree: true);
        }
    }

    private async Task<(RegistryCredentials? Credentials, string? Failure)> AskAsync(
        string program,
        string server,
        CancellationToken cancellationToken
    )
    {
        using var limit = new TimeoutToken(HelperLimit, time, cancellationToken);
        try
        {
            return (Parse(await RunAsync(program, server, limit.Token)), null);
        }
        catch (Exception e) when (e is Win32Exception or InvalidDataException || (e is OperationCanceledException && limit.TimedOut))
        {
            var why = e is OperationCanceledException ? $"it did not finish within {HelperLimit.TotalSeconds} s" : e.Message;
            return (null, EscapedText.OfLine($"the credential helper {program} gave no credentials for {server}: {why}"));
        }
    }
}
