using System.Globalization;
using System.Net;
using System.Text;
using Cpctl.Simulation.Kernel;

namespace Cpctl.Simulation.Programs;

/// <summary>Passes each request to the product's own HTTP server, which runs with the ambient state of the process that listens.</summary>
/// <param name="serve">Reads a request from the stream, and appends its reply.</param>
internal sealed class StreamServer(Func<Stream, Task> serve) : Server
{
    private readonly ExecutionContext _context = ExecutionContext.Capture()!;

    public override async Task<HttpResponseMessage> HandleAsync(ServerRequest request, CancellationToken cancellationToken)
    {
        var head = Encoding.ASCII.GetBytes($"{request.Message.Method} {request.Url.PathAndQuery} HTTP/1.1\r\n\r\n");
        var connection = new MemoryStream();
        await connection.WriteAsync(head, cancellationToken);
        connection.Position = 0;
        var serving = Task.CompletedTask;
        ExecutionContext.Run(_context, _ => serving = serve(connection), state: null);
        await serving.WaitAsync(cancellationToken);

        var reply = Encoding.UTF8.GetString(connection.ToArray().AsSpan(head.Length));
        return reply.Split("\r\n\r\n", 2) is [var headers, var text]
            ? Text((HttpStatusCode)int.Parse(headers.Split(' ')[1], CultureInfo.InvariantCulture), text)
            : throw new HttpRequestException(HttpRequestError.ResponseEnded, "The response ended prematurely.");
    }
}
