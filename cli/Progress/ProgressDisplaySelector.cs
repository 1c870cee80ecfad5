using System.Runtime.CompilerServices;
using Cpctl.Cli.Terminal;
using Cpctl.NodeLocal.Phases;

namespace Cpctl.Cli.Progress;

/// <summary>
/// Chooses how progress is shown: a live list on a terminal, plain lines elsewhere. Both go to stderr; stdout is for results.
/// </summary>
internal static class ProgressDisplaySelector
{
    public static Task RunAsync(
        CliConsole console,
        TimeProvider time,
        IReadOnlyList<string> phases,
        Func<IPhaseProgress, Task> work,
        CancellationToken cancellationToken
    ) =>
        console.ErrorIsTerminal
            ? RunLiveAsync(console, time, phases, work, cancellationToken)
            : work(new PlainTextProgressDisplay(console.Error, time));

    // This method is separate and never inlined, so that the terminal library is loaded only when there is a terminal.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static Task RunLiveAsync(
        CliConsole console,
        TimeProvider time,
        IReadOnlyList<string> phases,
        Func<IPhaseProgress, Task> work,
        CancellationToken cancellationToken
    ) => LiveProgressDisplay.RunAsync(console.Error.Plain, time, phases, work, cancellationToken);
}
