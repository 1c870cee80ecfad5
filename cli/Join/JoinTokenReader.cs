using Cpctl.Api.Contract;
using Cpctl.Cli.Terminal;

namespace Cpctl.Cli.Join;

/// <summary>
/// Reads the join token from the command line, a file or standard input. The last two keep it out of the process list and the shell
/// history.
/// </summary>
internal static class JoinTokenReader
{
    /// <summary>The read limit, far above the length of any token.</summary>
    private const int MaxChars = 4096;

    /// <param name="token">The value of --token; null when the option is absent.</param>
    /// <param name="file">The value of --token-file ("-" for standard input); null when the option is absent.</param>
    /// <returns>The token without white space around it; its form is not checked.</returns>
    /// <exception cref="CpctlException">Exit code 2: none or both given, or the file can't be read or holds no single line.</exception>
    public static async Task<string> ReadAsync(string? token, string? file, CliConsole console, CancellationToken cancellationToken)
    {
        if ((token is null) == (file is null))
        {
            throw new CpctlException(
                ExitCode.BadInput,
                token is null ? "no token was given" : "the token was given twice",
                "a machine needs one token to join",
                "Specify either --token or --token-file (- reads standard input)."
            );
        }

        if (token is not null)
            return token;
        var text = file == "-" ? await ReadAsync(console.In, cancellationToken) : await ReadFileAsync(file!, cancellationToken);
        return text.Contains('\n', StringComparison.Ordinal) || text.Length is 0 or >= MaxChars
            ? throw new CpctlException(
                ExitCode.BadInput,
                file == "-" ? "standard input contains no token" : $"{file} contains no token",
                text.Length == 0 ? "it is empty" : "it has more than one line",
                "Provide the token and nothing else."
            )
            : text;
    }

    private static async Task<string> ReadFileAsync(string file, CancellationToken cancellationToken)
    {
        try
        {
            using var reader = new StreamReader(file);
            return await ReadAsync(reader, cancellationToken);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new CpctlException(
                ExitCode.BadInput,
                $"the token can't be read from {file}",
                e.Message,
                "Specify a file that contains the token, or - for standard input.",
                e
            );
        }
    }

    private static async Task<string> ReadAsync(TextReader reader, CancellationToken cancellationToken)
    {
        var buffer = new char[MaxChars];
        var read = await reader.ReadBlockAsync(buffer, cancellationToken);
        return new string(buffer, 0, read).Trim();
    }
}
