using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Cpctl.Api.Kubernetes.Access;

namespace Cpctl.DevCluster.Load;

/// <summary>
/// The authorities that the load's clients trust. They are read again now and then, as pods are given theirs: the cluster's may be rotated.
/// </summary>
public sealed class LoadTrust(string authorityPem)
{
    private string _authorityPem = authorityPem;
    private volatile TrustAnchors _anchors = TrustAnchors.FromPem(authorityPem);

    /// <summary>What new connections are judged by.</summary>
    public void Replace(string authorityPem)
    {
        if (authorityPem != _authorityPem)
            (_authorityPem, _anchors) = (authorityPem, TrustAnchors.FromPem(authorityPem));
    }

    /// <summary>TLS builds a chain to the authorities of this moment; a second one is built only when they have been replaced.</summary>
    internal SslClientAuthenticationOptions ClientOptions()
    {
        var first = _anchors;
        var options = first.ClientOptions();
        options.RemoteCertificateValidationCallback = (_, certificate, presented, errors) =>
            certificate is X509Certificate2 server
            && (errors & ~SslPolicyErrors.RemoteCertificateChainErrors) == SslPolicyErrors.None
            && ((errors == SslPolicyErrors.None && first == _anchors) || _anchors.Vouch(server, presented?.ChainPolicy.ExtraStore));
        return options;
    }
}
