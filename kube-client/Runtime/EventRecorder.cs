using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Microsoft.Extensions.Logging;

namespace Cpctl.KubeClient.Runtime;

/// <summary>
/// Records Kubernetes Events on an object; a repeated event increments the count of the first. Throws only on cancellation, so that work
/// never fails because of an event.
/// </summary>
/// <param name="component">The reporting component, such as cpctl-operator.</param>
/// <param name="host">The reporting node.</param>
/// <param name="logger">Logs events that could not be written.</param>
public sealed partial class EventRecorder(IKubernetesClient client, string component, string? host, TimeProvider time, ILogger logger)
{
    // The maximum length of an Event's message; the API server refuses longer ones.
    private const int LongestMessage = 1024;

    private const string Activity = "recording Events";

    private readonly EventSource _source = new() { Component = component, Host = host };

    /// <param name="about">The involved object.</param>
    /// <param name="reason">One word in CamelCase.</param>
    /// <param name="message">A sentence.</param>
    public async Task RecordAsync(
        IKubeObject about,
        EventSeverity severity,
        string reason,
        string message,
        CancellationToken cancellationToken
    )
    {
        await TryWriteAsync(new PendingEvent(about, severity, reason, message, time.GetUtcNow()), cancellationToken);
    }

    /// <returns>False if the Event could not be written.</returns>
    internal async Task<bool> TryWriteAsync(PendingEvent progress, CancellationToken cancellationToken)
    {
        try
        {
            await WriteAsync(NewEvent(progress), cancellationToken);
            FailureTracker.Current?.Succeeded(Activity);
            return true;
        }
        catch (Exception ex) when (!cancellationToken.IsCancellationRequested)
        {
            LogFailed(logger, progress.Reason, ex.Message);

            // Report a 400 or 403 at once, as the next Event will get it too. Other errors are normal in API restarts: report only repeats.
            var isRefused = ex is KubernetesApiException { Status: HttpStatusCode.Forbidden or HttpStatusCode.BadRequest };
            FailureTracker.Current?.Notice(Activity, ex, isRefused ? null : FailureTracker.ReportAfter);
            return false;
        }
    }

    private async Task WriteAsync(KubeEvent happened, CancellationToken cancellationToken)
    {
        var ns = happened.Metadata.Namespace;
        var name = happened.Metadata.Name!;
        var existing = await client.TryGetAsync(ResourceTypes.Events, ns, name, cancellationToken);
        if (existing is null && await client.TryCreateAsync(ResourceTypes.Events, happened, cancellationToken))
            return;

        var patch = new JsonObject
        {
            ["count"] = (existing?.Count ?? 1) + happened.Count,
            ["message"] = happened.Message,
            ["lastTimestamp"] = Rfc3339.Seconds(happened.LastTimestamp!.Value),
        };
        await client.MergePatchAsync(ResourceTypes.Events, ns, name, patch, cancellationToken);
    }

    private KubeEvent NewEvent(PendingEvent progress)
    {
        var about = progress.About;
        var text = progress.Message.Length <= LongestMessage ? progress.Message : progress.Message[..(LongestMessage - 1)] + "…";
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes($"{_source.Component}\n{_source.Host}\n{progress.Key}"));
        return new KubeEvent
        {
            // Choose the Event's namespace: the API server requires "default" for Events about cluster-scoped objects.
            Metadata = new ObjectMeta
            {
                Namespace = about.Metadata.Namespace ?? "default",
                Name = $"{about.Metadata.Name}.{Convert.ToHexStringLower(hash.AsSpan(0, 8))}",
            },
            InvolvedObject = new ObjectReference
            {
                ApiVersion = about.ApiVersion,
                Kind = about.Kind,
                Name = about.Metadata.Name,
                Namespace = about.Metadata.Namespace,
                Uid = about.Metadata.Uid,
            },
            Type = progress.Severity.ToString(),
            Reason = progress.Reason,
            Message = text,
            Source = _source,
            Count = progress.Count,
            FirstTimestamp = progress.First,
            LastTimestamp = progress.Last,
        };
    }

    [LoggerMessage(1240, LogLevel.Debug, "The event {Reason} could not be written: {Problem}")]
    private static partial void LogFailed(ILogger logger, string reason, string problem);
}
