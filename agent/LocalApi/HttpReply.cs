using System.Text;

namespace Cpctl.Agent.LocalApi;

public sealed record HttpReply(int Status, string ContentType, byte[] Body)
{
    public static HttpReply Text(int status, string text) => new(status, "text/plain; charset=utf-8", Encoding.UTF8.GetBytes(text + "\n"));

    public static HttpReply Json(byte[] body) => new(200, "application/json", body);

    public static HttpReply NotFound { get; } = Text(404, "not found");

    /// <summary>Writes the reply as the only response on its connection.</summary>
    internal async Task WriteAsync(Stream stream, CancellationToken cancellationToken)
    {
        var reason = Status switch
        {
            200 => "OK",
            403 => "Forbidden",
            404 => "Not Found",
            503 => "Service Unavailable",
            _ => "Status",
        };
        var head = Encoding.ASCII.GetBytes(
            $"HTTP/1.1 {Status} {reason}\r\nContent-Type: {ContentType}\r\nContent-Length: {Body.Length}\r\nConnection: close\r\n\r\n"
        );
        await stream.WriteAsync((byte[])[.. head, .. Body], cancellationToken);
    }
}
