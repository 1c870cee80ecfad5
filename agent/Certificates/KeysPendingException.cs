namespace Cpctl.Agent.Certificates;

/// <summary>Thrown when a revision needs keys that have not reached the node yet.</summary>
internal sealed class KeysPendingException(string message) : IOException(message);
