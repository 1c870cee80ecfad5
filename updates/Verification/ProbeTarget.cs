using System.Net;

namespace Cpctl.Updates.Verification;

/// <summary>What a test pod probes, written on the probe's command line as in <c>answer=10.0.0.5:8080</c>.</summary>
/// <param name="Kind">The probe's success criterion.</param>
/// <param name="Name">HOST:PORT, or a host name for <see cref="ProbeKind.Resolve"/>.</param>
internal sealed record ProbeTarget(ProbeKind Kind, string Name)
{
    public static ProbeTarget Of(ProbeKind kind, string address, int port) =>
        new(kind, new IPEndPoint(IPAddress.Parse(address), port).ToString());

    public static ProbeTarget Parse(string text) =>
        text.Split('=', 2) is [var kind, { Length: > 0 } name] && Enum.TryParse<ProbeKind>(kind, ignoreCase: true, out var known)
            ? new ProbeTarget(known, name)
            : throw new FormatException($"\"{text}\" is no target");

    public override string ToString() => $"{Kind.ToString().ToLowerInvariant()}={Name}";
}

internal enum ProbeKind
{
    /// <summary>The probe succeeds when a TCP connection can be opened.</summary>
    Connect,

    /// <summary>The probe succeeds when a test pod of the same verification run answers.</summary>
    Answer,

    /// <summary>The probe succeeds when the host name resolves.</summary>
    Resolve,
}
