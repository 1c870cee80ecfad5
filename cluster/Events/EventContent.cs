using Cpctl.Api.Contract.Status;
using Cpctl.KubeClient.Runtime;

namespace Cpctl.Cluster.Events;

/// <param name="Severity">Whether the Event needs attention.</param>
/// <param name="Reason">One of <see cref="EventReasons"/>.</param>
/// <param name="Message">A sentence.</param>
public sealed record EventContent(EventSeverity Severity, string Reason, string Message)
{
    public static EventContent Normal(string reason, string message) => new(EventSeverity.Normal, reason, message);

    public static EventContent Warning(string reason, string message) => new(EventSeverity.Warning, reason, message);
}
