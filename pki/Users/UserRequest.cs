namespace Cpctl.Pki.Users;

/// <summary>A request for a user's kubeconfig.</summary>
/// <param name="Name">The Kubernetes user name.</param>
/// <param name="Groups">The user's Kubernetes groups.</param>
/// <param name="Life">The requested lifetime of the certificate.</param>
public sealed record UserRequest(string Name, IReadOnlyList<string> Groups, TimeSpan Life)
{
    /// <summary>A ClusterRole to bind to the user cluster-wide; null for none.</summary>
    public string? ClusterRole { get; init; }
}
