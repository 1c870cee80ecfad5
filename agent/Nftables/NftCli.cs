using System.ComponentModel;
using System.Diagnostics;
using System.Text.RegularExpressions;
using Cpctl.Agent.Platform;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Text;

namespace Cpctl.Agent.Nftables;

/// <summary>
/// Runs nft so that it reads only the table that it changes. By default nft first parses the sets of every table, and crashes on sets made
/// by a newer nft, such as the host's or a network plugin's. Since 1.0.1, nft loads only the table that a script's last command lists.
/// </summary>
/// <param name="program">The nft command and its leading arguments. Tests use these to run nft inside a network namespace.</param>
public sealed partial class NftCli(IReadOnlyList<string> program, TimeProvider time)
{
    /// <summary>The exit code of a process that a signal has ended is this plus the signal's number.</summary>
    private const int Signaled = 128;

    /// <summary>The time limit for one run of nft. It answers in milliseconds, and a hung one must not hang the agent.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(10);

    /// <param name="script">Changes one table of the family inet, in one transaction.</param>
    public Task ApplyAsync(string script, CancellationToken cancellationToken) =>
        ChangeAsync($"{script}\nlist {FirstTable().Match(script).Value}\n", script, cancellationToken);

    /// <summary>Deletes the table if it exists.</summary>
    public async Task DeleteAsync(string table, CancellationToken cancellationToken)
    {
        if (await ListAsync(table, cancellationToken) is not { } listing)
            return;

        // Delete by handle: the script ends by listing the table, which nft rejects after a deletion by name.
        await ChangeAsync(
            $"delete table inet {FirstHandle().Match(listing).Value}\nlist table inet {table}\n",
            $"table inet {table}\ndelete table inet {table}\n",
            cancellationToken
        );
    }

    /// <summary>The table as nft prints it, or null when there is none.</summary>
    public async Task<string?> ListAsync(string table, CancellationToken cancellationToken)
    {
        var (exitCode, output, error) = await RunAsync(["-a", "list", "table", "inet", table], input: null, cancellationToken);
        return exitCode == 0 ? output
            : error.Contains("No such file or directory", StringComparison.Ordinal) ? null
            : exitCode > Signaled
                ? throw new NftablesException(
                    $"nft crashed on table {table} (exit code {exitCode}). A newer nft has probably loaded the table from a saved ruleset. "
                        + $"Run `nft delete table inet {table}` on the host, and take the table out of the saved ruleset."
                )
            : throw new NftablesException($"nft could not list table {table} (exit code {exitCode}): {error.Trim()}");
    }

    /// <summary>Another program's chain as nft prints it, with handles; empty if there is none.</summary>
    /// <param name="chain">The family, the table and the name, separated by spaces.</param>
    internal async Task<string> ListChainAsync(string chain, CancellationToken cancellationToken) =>
        (await RunAsync(["-a", "list", "chain", chain], input: null, cancellationToken)).Output;

    internal Task ChangeChainAsync(string chain, IEnumerable<string> commands, CancellationToken cancellationToken)
    {
        var script = string.Concat(commands.Select(command => $"{command}\n"));
        return script.Length == 0 ? Task.CompletedTask : ChangeAsync($"{script}list chain {chain}\n", script, cancellationToken);
    }

    [GeneratedRegex(@"table inet [\w-]+", RegexOptions.None, RegexTimeout.Milliseconds)]
    private static partial Regex FirstTable();

    [GeneratedRegex(@"handle \d+", RegexOptions.None, RegexTimeout.Milliseconds)]
    private static partial Regex FirstHandle();

    /// <param name="confined">The nft script, ending in a "list table" command that makes nft load only that table.</param>
    /// <param name="plain">The same script without that command; the fallback for nft before 1.0.1, which rejects the first.</param>
    private async Task ChangeAsync(string confined, string plain, CancellationToken cancellationToken)
    {
        var first = await RunAsync(["-f", "-"], confined, cancellationToken);
        if (first.ExitCode == 0)
            return;

        var second = await RunAsync(["-f", "-"], plain, cancellationToken);
        if (second.ExitCode == 0)
            return;

        var (exitCode, _, error) = second.ExitCode > Signaled ? first : second;
        throw new NftablesException($"nft rejected cpctl's rules (exit code {exitCode}): {error.Trim()}");
    }

    private Task<(int ExitCode, string Output, string Error)> RunAsync(
        IReadOnlyList<string> arguments,
        string? input,
        CancellationToken cancellationToken
    ) => AgentHost.Current.RunNftAsync(arguments, input, () => RunProcessAsync(arguments, input, cancellationToken));

    private async Task<(int ExitCode, string Output, string Error)> RunProcessAsync(
        IReadOnlyList<string> arguments,
        string? input,
        CancellationToken cancellationToken
    )
    {
        using var limit = new CancellationTokenSource(Limit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, limit.Token);
        using var process = Start([.. program.Skip(1), .. arguments]);
        try
        {
            var output = process.StandardOutput.ReadToEndAsync(either.Token);
            var error = process.StandardError.ReadToEndAsync(either.Token);
            if (input is not null)
                await process.StandardInput.WriteAsync(input.AsMemory(), either.Token);

            process.StandardInput.Close();
            await process.WaitForExitAsync(either.Token);
            return (process.ExitCode, await output, await error);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            process.Kill(entireProcessTree: true);
            throw new NftablesException($"nft did not answer within {Limit.TotalSeconds:0} s");
        }
        catch (IOException e)
        {
            throw new NftablesException($"nft ended before it read its input: {e.Message}", e);
        }
    }

    private Process Start(IReadOnlyList<string> arguments)
    {
        try
        {
            return ExternalPrograms.Start(
                new ProcessStartInfo(ExternalPrograms.FindSystemTool(program[0]) ?? program[0], arguments)
                {
                    UseShellExecute = false,
                    RedirectStandardInput = true,
                    RedirectStandardOutput = true,
                    RedirectStandardError = true,
                }
            );
        }
        catch (Win32Exception e)
        {
            throw new NftablesException($"cannot run {program[0]}: {e.Message}. Install nftables.", e);
        }
    }
}
