namespace Cpctl.Api.Kubernetes.Access;

/// <summary>Obtains credentials that a kubeconfig does not simply contain: a plugin, or an OpenID Connect provider.</summary>
internal interface ICredentialSource
{
    /// <exception cref="KubernetesTransportException">No credentials could be obtained.</exception>
    Task<ExecCredential> GetAsync(KubernetesClientOptions options, TimeProvider time, CancellationToken cancellationToken);
}
