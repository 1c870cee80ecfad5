using System.Net;
using Cpctl.Recovery.Destinations.S3;

namespace Cpctl.Recovery.Tests.Fuzz;

/// <summary>A store whose every answer is the bytes that it was given, without a network.</summary>
internal sealed class AnsweringStore : HttpMessageHandler
{
    /// <summary>The number of requests for one listing after which the client counts as looping for ever.</summary>
    private const int MostRequests = 50;

    /// <summary>The addresses that were requested since the answer was set.</summary>
    public List<string> Asked { get; private set; } = [];

    public byte[] Answer
    {
        get;
        set => (field, Asked) = (value, []);
    } = [];

    public HttpStatusCode Status { get; set; } = HttpStatusCode.OK;

    public S3Destination Destination =>
        field ??= new S3Destination(
            new S3Location(new Uri("https://store.example"), "bucket", "backups", "us-east-1", PathStyle: true),
            new S3Credentials("key", "secret", "a Secret"),
            this,
            retries: 0,
            TimeProvider.System
        );

    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        Asked.Add(request.RequestUri!.AbsoluteUri);
        Assert.True(Asked.Count < MostRequests, "asks without end");
        var response = new HttpResponseMessage(Status) { Content = new ByteArrayContent(Answer), RequestMessage = request };
        response.Content.Headers.ContentType = new("application/xml");
        return Task.FromResult(response);
    }
}
