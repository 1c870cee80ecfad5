using Cpctl.KubeClient;
using Cpctl.KubeClient.Access;
using Cpctl.KubeClient.Http;
using Cpctl.NodeLocal;

namespace Cpctl.Agent.Scraping;

/// <summary>Downloads backups from another node's <see cref="BackupFileServer"/> over mutual TLS.</summary>
public sealed class BackupFileClient(NodePaths paths, int port)
{
    private static readonly TimeSpan ConnectLimit = TimeSpan.FromSeconds(5);

    private readonly MetricsPortTls _tls = new(paths);

    /// <param name="address">The other node's address.</param>
    /// <param name="read">Receives the file's content.</param>
    /// <exception cref="IOException">The node does not answer, refuses, or lacks the file.</exception>
    public async Task ReadAsync(string address, string name, Func<Stream, Task> read, CancellationToken cancellationToken)
    {
        var authorities = await File.ReadAllTextAsync(Path.Combine(paths.PkiDirectory, "ca.crt"), cancellationToken);
        var options = TrustAnchors.FromPem(authorities).ClientOptions();
        options.ClientCertificateContext = _tls.Own();
        using var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            AllowAutoRedirect = false,
            ConnectTimeout = ConnectLimit,
            SslOptions = options,
        };
        using var http = Network.Current.Client(handler);
        var url = new UriBuilder(Uri.UriSchemeHttps, address, port, BackupFileServer.Prefix + name).Uri;
        try
        {
            using var answer = await http.GetAsync(url, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
            if (!answer.IsSuccessStatusCode)
                throw new IOException($"{url.Authority} answers {(int)answer.StatusCode} ({answer.ReasonPhrase})");
            await read(await answer.Content.ReadAsStreamAsync(cancellationToken));
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            throw new IOException($"{url.Authority} does not answer: {HttpFailure.Reason(e)}", e);
        }
    }
}
