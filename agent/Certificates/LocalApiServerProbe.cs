using System.Net;
using Cpctl.Api.Contract.Configuration;
using Cpctl.NodeLocal;
using Cpctl.Pki.Signers;

namespace Cpctl.Agent.Certificates;

/// <summary>
/// Distinguishes this node's API server from another one that answers on a local port through a proxy. Both are valid servers of the
/// cluster, but each node has its own serving certificate.
/// </summary>
internal sealed class LocalApiServerProbe(NodePaths paths, TimeProvider time)
{
    private const string Leaf = "apiserver";

    /// <summary>Whether the server on the port presents this node's certificate; false if none answers.</summary>
    public async Task<bool> AnswersAsync(int port, CancellationToken cancellationToken)
    {
        var served = await new ServedCertificateReader(IPAddress.Loopback.ToString(), _ => port, time).FingerprintAsync(
            Leaf,
            cancellationToken
        );

        // Accept the certificate in either directory: during a renewal, the API server's copy is updated later than the PKI directory.
        string[] directories = [Path.Combine(paths.Credentials(ComponentNames.ApiServer), "pki"), paths.PkiDirectory];
        return directories
            .Select(directory => Path.Combine(directory, $"{Leaf}.crt"))
            .Where(File.Exists)
            .Any(file => FileRepair.TryLoad(() => AuthorityBundle.Fingerprints(File.ReadAllText(file))) is [var own, ..] && own == served);
    }
}
