using System.Net;

namespace Cpctl.Updates.Releases.Oci;

/// <summary>A request body with a whole stream. Unlike <see cref="StreamContent"/>, it keeps the stream open for a retry.</summary>
internal sealed class RetryableStreamContent(Stream content) : HttpContent
{
    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
        SerializeToStreamAsync(stream, context, CancellationToken.None);

    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context, CancellationToken cancellationToken)
    {
        content.Position = 0;
        return content.CopyToAsync(stream, cancellationToken);
    }

    protected override bool TryComputeLength(out long length)
    {
        length = content.Length;
        return true;
    }
}
