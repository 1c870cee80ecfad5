namespace Cpctl.NodeLocal.Jobs;

/// <summary>The standard streams of a cpctl command, whether it runs on the user's workstation or remotely on a node.</summary>
/// <param name="IsTerminal">Whether somebody can answer questions on <paramref name="In"/>.</param>
/// <param name="OpenInput">Standard input as bytes.</param>
/// <param name="OpenOutput">Standard output as bytes.</param>
public sealed record CommandStdStreams(
    TextReader In,
    TextWriter Out,
    TextWriter Error,
    bool IsTerminal,
    Func<Stream> OpenInput,
    Func<Stream> OpenOutput
)
{
    /// <summary>Whether stdout is a terminal. If so, print remote output via <see cref="Out"/>, which strips control characters.</summary>
    public bool OutIsTerminal { get; init; }
}
