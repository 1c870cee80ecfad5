using System.CommandLine;
using System.CommandLine.Invocation;
using Cpctl.Api.Contract;
using Cpctl.Bootstrap.Nodes;
using Cpctl.Cli.Options;
using Cpctl.Cli.Services;
using Cpctl.Cli.Terminal;
using Cpctl.NodeLocal.Phases;

namespace Cpctl.Cli;

/// <summary>Parses and runs one command line; every error ends as text on stderr and one of the stable exit codes.</summary>
internal static class CommandLineRunner
{
    /// <summary>How long a command may take to stop after SIGTERM or Ctrl-C before the process ends anyway.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(10);

    /// <summary>The exit code that a shell reports for a program ended by Ctrl-C.</summary>
    private const int Interrupted = 130;

    public static Task<int> RunAsync(IReadOnlyList<string> arguments, CliServices services, CancellationToken cancellationToken) =>
        RunAsync(FormerOptionNames.Parse(CommandTree.Build(services), arguments), services, cancellationToken);

    internal static async Task<int> RunAsync(ParseResult parsed, CliServices services, CancellationToken cancellationToken)
    {
        if (parsed.Action is ParseErrorAction)
            return UsageErrorWriter.Write(parsed, services.Console.Error);
        var configuration = new InvocationConfiguration
        {
            Output = services.Console.Out,
            Error = services.Console.Error,
            EnableDefaultExceptionHandler = false,
            ProcessTerminationTimeout = Grace,
        };

        // Keep the command's cancellation token to tell Ctrl-C from a timeout: both throw the same exception.
        var (command, interruption) = (parsed.CommandResult.Command, cancellationToken);
        if (command.Action is AsynchronousCommandLineAction action)
            command.SetAction((result, token) => action.InvokeAsync(result, interruption = token));
        try
        {
            await TargetClusterNoticeHook.NameAsync(parsed, services, cancellationToken);
            return await parsed.InvokeAsync(configuration, cancellationToken);
        }
        catch (Exception e) when ((e as CpctlException ?? Timeout(e) ?? NodeErrorExplainer.Explain(e)) is { } error)
        {
            CliErrorWriter.Write(services.Console.Error, error);
            return (int)error.Code;
        }
        catch (OperationCanceledException)
        {
            await services.Console.Error.WriteLineAsync(
                "interrupted: completed steps are recorded; run the same command again to continue"
            );
            return Interrupted;
        }
        catch (Exception e)
        {
            CliErrorWriter.WriteUnexpected(services.Console.Error, e);
            return (int)ExitCode.Failed;
        }

        CpctlException? Timeout(Exception e) =>
            interruption.IsCancellationRequested ? null : TimeoutErrorTranslator.Explain(e, $"the command {command.Name}");
    }
}
