namespace Cpctl.Api.Node.Cri;

/// <summary>The container runtime could not be reached, or returned an error.</summary>
/// <param name="message">The request and the runtime's response.</param>
/// <param name="isUnreachable">True if there was no response: the runtime is down or restarting, so a retry makes sense.</param>
public sealed class CriException(string message, bool isUnreachable, Exception? inner = null) : Exception(message, inner)
{
    public bool IsUnreachable { get; } = isUnreachable;
}
