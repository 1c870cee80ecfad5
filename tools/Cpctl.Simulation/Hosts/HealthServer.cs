using System.Net;
using System.Security.Cryptography.X509Certificates;
using Cpctl.Simulation.Kernel;

namespace Cpctl.Simulation.Hosts;

/// <summary>A port that serves only health checks and empty metrics.</summary>
/// <param name="certificates">Returns what the port presents now; null without TLS.</param>
internal sealed class HealthServer(Func<X509Certificate2Collection?> certificates) : Server
{
    public override X509Certificate2Collection? Certificates => certificates();

    public override Task<HttpResponseMessage> HandleAsync(ServerRequest request, CancellationToken cancellationToken)
    {
        var path = request.Url.AbsolutePath;
        if (path is "/healthz" or "/livez" or "/readyz" or "/metrics")
            return Task.FromResult(Text(HttpStatusCode.OK, path is "/metrics" ? "" : "ok"));

        request.Caller.Process.World.Violate("not modelled", $"{request.Caller.Process} asks for {request.Url}");
        return base.HandleAsync(request, cancellationToken);
    }
}
