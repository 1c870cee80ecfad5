using Cpctl.Cli.Terminal;

namespace Cpctl.Cli.Services;

/// <summary>The stderr line that tells the user which cluster a command is about to change. It is printed at most once.</summary>
internal sealed class TargetClusterPrinter(TerminalWriter error)
{
    private bool _isDue;
    private bool _isWritten;

    /// <summary>Marks the command as one that must print its target cluster.</summary>
    public void Require() => _isDue = true;

    /// <param name="source">What selected the cluster, such as "context prod".</param>
    public void Write(string server, string source)
    {
        if (_isDue && !Interlocked.Exchange(ref _isWritten, true))
            error.WriteLine($"cluster: {server} ({source})");
    }
}
