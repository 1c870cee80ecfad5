using System.Security.Cryptography;
using Cpctl.Api.Kubernetes;
using Cpctl.Api.Kubernetes.Runtime;
using Microsoft.Extensions.Logging;

namespace Cpctl.Agent.LostObjects;

/// <summary>Runs each restorer periodically in a control-plane node's agent, so that deleted objects return within a minute.</summary>
public sealed partial class ObjectRestoration(
    IReadOnlyList<IObjectRestorer> restorers,
    TimeProvider time,
    ILogger<ObjectRestoration> logger
) : IController
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(30);

    public string Name => "own-objects-of-node";

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            foreach (var restorer in restorers)
                await EnsureAsync(restorer, cancellationToken);
            await Task.Delay(PollInterval, time, cancellationToken);
        }
    }

    /// <summary>Runs one restorer and logs its expected errors, so that they do not block the others.</summary>
    internal async Task EnsureAsync(IObjectRestorer restorer, CancellationToken cancellationToken)
    {
        try
        {
            await restorer.EnsureAsync(cancellationToken);
        }
        catch (Exception e)
            when (e
                    is KubernetesApiException
                        or KubernetesTransportException
                        or IOException
                        or InvalidDataException
                        or InvalidOperationException
                        or CryptographicException
            )
        {
            // The API is down, or the CRD, the namespace or this agent's role has not been restored yet.
            LogUnknown(logger, restorer.Kept, e.Message);
        }
    }

    [LoggerMessage(6321, LogLevel.Debug, "Could not check {Kept}: {Reason}")]
    private static partial void LogUnknown(ILogger logger, string kept, string reason);
}
