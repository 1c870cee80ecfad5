using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cpctl.KubeClient.Access;

namespace Cpctl.Etcd.Client;

/// <summary>The trusted etcd CAs and the certificate that this process presents.</summary>
public sealed class EtcdCredentials(X509Certificate2Collection authorities, X509Certificate2 client) : IDisposable
{
    /// <summary>Reads PEM files; the CA file may hold several certificates (while a CA is rotated).</summary>
    /// <exception cref="IOException">A file is missing or unreadable.</exception>
    /// <exception cref="InvalidDataException">A file does not contain the expected certificate or key.</exception>
    public static EtcdCredentials Load(string authorityFile, string certificateFile, string keyFile)
    {
        try
        {
            var authorities = File.ReadAllText(authorityFile);
            return FromPem(authorities, File.ReadAllText(certificateFile), File.ReadAllText(keyFile))
                ?? throw new InvalidDataException($"{authorityFile} holds no certificate");
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            throw new InvalidDataException($"{authorityFile}, {certificateFile} or {keyFile} cannot be used: {e.Message}", e);
        }
    }

    /// <returns>Null when the PEM text contains no CA certificate.</returns>
    /// <exception cref="CryptographicException">A certificate or the key is invalid.</exception>
    public static EtcdCredentials? FromPem(string authorities, string certificate, string key)
    {
        var collection = new X509Certificate2Collection();
        collection.ImportFromPem(authorities);
        return collection.Count == 0 ? null : new EtcdCredentials(collection, X509Certificate2.CreateFromPem(certificate, key));
    }

    public void Dispose()
    {
        client.Dispose();
        foreach (var authority in authorities)
            authority.Dispose();
    }

    /// <summary>TLS client options: the server's certificate must be signed by a trusted CA and match the requested host name.</summary>
    public SslClientAuthenticationOptions ToClientOptions()
    {
        var options = new TrustAnchors(authorities).ClientOptions();
        options.ClientCertificateContext = SslStreamCertificateContext.Create(client, additionalCertificates: null, offline: true);
        return options;
    }

    /// <summary>TLS server options: clients must present a certificate signed by a trusted CA.</summary>
    public SslServerAuthenticationOptions ToServerOptions()
    {
        var options = new TrustAnchors(authorities).ServerOptions();
        options.ServerCertificateContext = SslStreamCertificateContext.Create(client, additionalCertificates: null, offline: true);
        return options;
    }
}
