namespace Cpctl.DevCluster.Nodes;

/// <summary>Thrown when an API server does not respond, or responds with an error.</summary>
public sealed class NodeApiException(string message, Exception? inner = null) : Exception(message, inner);
