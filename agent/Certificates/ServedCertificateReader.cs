using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using Cpctl.Api.Contract.Configuration;
using Cpctl.KubeClient;

namespace Cpctl.Agent.Certificates;

/// <summary>Reads the certificate that a server presents, which may differ from the one in its file.</summary>
public sealed class ServedCertificateReader(string address, Func<string, int?> portOf, TimeProvider time)
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(3);

    /// <summary>The port on which the named certificate is served; null if it is not a serving certificate.</summary>
    public static int? PortOf(string name) =>
        name switch
        {
            "apiserver" => ComponentPorts.ApiServer,
            "kubelet" => ComponentPorts.Kubelet,
            "etcd/server" => ComponentPorts.EtcdClients,
            "etcd/peer" => ComponentPorts.EtcdPeers,
            "agent" => ComponentPorts.NodeMetrics,
            _ => null,
        };

    /// <inheritdoc cref="ServedFingerprint"/>
    public async Task<string?> FingerprintAsync(string name, CancellationToken cancellationToken) =>
        portOf(name) is { } port && await ReadAsync(address, port, time, cancellationToken) is { } certificate
            ? Convert.ToHexStringLower(SHA256.HashData(certificate))
            : null;

    /// <summary>Returns the certificate that a port serves, in DER; null if it serves none.</summary>
    public static async Task<byte[]?> ReadAsync(string address, int port, TimeProvider time, CancellationToken cancellationToken)
    {
        using var limit = new TimeoutToken(Limit, time, cancellationToken);
        byte[]? certificate = null;
        try
        {
            await Network.Current.ProbeAsync(
                address,
                port,
                new SslClientAuthenticationOptions
                {
                    TargetHost = address,

                    // The certificate is only compared and no data is sent, so it need not be trusted.
                    RemoteCertificateValidationCallback = (_, served, _, _) =>
                    {
                        certificate = served?.GetRawCertData();
                        return true;
                    },
                },
                limit.Token
            );
        }
        catch (Exception e)
            when (e is SocketException or IOException or AuthenticationException or OperationCanceledException
                && !cancellationToken.IsCancellationRequested
            )
        {
            // Ignore the failed handshake: etcd aborts it for lack of a client certificate, but has already sent the server certificate.
        }

        return certificate;
    }
}
