using System.Security.Cryptography.X509Certificates;
using Cpctl.Simulation.Kernel;

namespace Cpctl.Simulation.Hosts;

/// <summary>A port that serves only health checks and empty metrics.</summary>
/// <param name="certificates">Returns what the port presents now; null without TLS.</param>
internal sealed class HealthServer(Func<X509Certificate2Collection?> certificates) : Server
{
    public override X509Certificate2Collection? Certificates => certificates();

    public override Task<HttpResponseMessage> HandleAsync(
        HttpRequestMessage request,
        byte[] body,
        Caller caller,
        CancellationToken cancellationToken
    )
    {
        var path = request.RequestUri!.AbsolutePath;
        if (path is "/healthz" or "/livez" or "/readyz" or "/metrics")
            return Task.FromResult(new HttpResponseMessage { Content = new StringContent(path is "/metrics" ? "" : "ok") });

        caller.Process.World.Violate("not modelled", $"{caller.Process} asks for {request.RequestUri}");
        return base.HandleAsync(request, body, caller, cancellationToken);
    }
}
