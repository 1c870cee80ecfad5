using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Cpctl.TestSupport;

/// <summary>A web server that says what a test wants, also what no real one would. Each character of a message is one byte.</summary>
internal sealed class TestServer : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly X509Certificate2? _certificate;
    private readonly Func<string, string?> _answer;

    /// <param name="answer">From a request to all of the response; null is silence.</param>
    /// <param name="certificate">Null for http.</param>
    public TestServer(Func<string, string?> answer, X509Certificate2? certificate = null)
    {
        (_answer, _certificate) = (answer, certificate);
        _listener.Start();
        Host = _listener.LocalEndpoint.ToString()!;
        _ = Task.Run(async () =>
        {
            while (true)
                _ = ServeAsync(await _listener.AcceptTcpClientAsync());
        });
    }

    public string Host { get; }

    public static string Response(int status, string body = "", string headers = "") =>
        Response(status, Encoding.UTF8.GetBytes(body), headers);

    public static string Response(int status, byte[] body, string headers) =>
        $"HTTP/1.1 {status} X\r\nConnection: close\r\nContent-Length: {body.Length}\r\n{headers}\r\n{Encoding.Latin1.GetString(body)}";

    public void Dispose() => _listener.Dispose();

    private async Task ServeAsync(TcpClient client)
    {
        await using var stream = _certificate is null ? client.GetStream() : (Stream)new SslStream(client.GetStream());
        using var owned = client;
        if (stream is SslStream tls)
            await tls.AuthenticateAsServerAsync(_certificate!);
        using var reader = new StreamReader(stream, Encoding.Latin1, leaveOpen: true);
        var head = new StringBuilder();
        while (await reader.ReadLineAsync() is { Length: > 0 } line)
            head.AppendLine(line);
        if (head.ToString().Split("Content-Length: ") is [_, var rest] && int.Parse(rest.Split('\n')[0]) is > 0 and var length)
        {
            var body = new char[length];
            await reader.ReadBlockAsync(body);
            head.AppendLine().Append(body);
        }

        if (_answer(head.ToString()) is { } response)
            await stream.WriteAsync(Encoding.Latin1.GetBytes(response));
        else
            await reader.ReadToEndAsync();
    }
}
