namespace Cpctl.KubeClient;

/// <summary>No API server answered: connection refused or reset, TLS failure, or time-out. The request may have taken effect.</summary>
public sealed class KubernetesTransportException(string message, Exception? inner) : Exception(message, inner);
