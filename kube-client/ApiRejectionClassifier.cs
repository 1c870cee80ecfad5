using System.Net;
using System.Text.RegularExpressions;
using Cpctl.Api.Contract.Text;

namespace Cpctl.KubeClient;

/// <summary>
/// Classifies a refusal by kube-apiserver's message. Supported versions differ only in the text after the name of what refused. Sources:
/// apiserver/pkg/admission/plugin/{namespace,webhook,policy,resourcequota}, plugin/pkg/admission/limitranger, apiserver/pkg/server/filters,
/// kube-aggregator/pkg/apiserver/handler_proxy.go and apiserver/pkg/storage.
/// </summary>
public static partial class ApiRejectionClassifier
{
    private const int Timeout = RegexTimeout.Milliseconds;
    private const string Throttled = "Too many requests, please try again later";

    /// <summary>Returns the error's message, preceded by the cause and remedy if they are known.</summary>
    public static string Explain(Exception error) =>
        error is KubernetesApiException { Cause: { } cause } ? $"{cause.What} ({cause.Remedy}): {error.Message}" : error.Message;

    /// <param name="message">The server's message, or its body when that is plain text.</param>
    /// <param name="path">The request's path, which names the aggregated API; null when it is not known.</param>
    /// <returns>Null for any other failure, such as missing permissions, conflicts, invalid objects or a starting server.</returns>
    public static ApiRejectionCause? Classify(HttpStatusCode status, string message, string? path) =>
        Webhook(message)
        ?? Policy(message)
        ?? Encryption(status, message)
        ?? status switch
        {
            HttpStatusCode.Forbidden => Terminating(message) ?? QuotaOrLimit(message, path),
            HttpStatusCode.TooManyRequests => FlowControl(message),
            HttpStatusCode.ServiceUnavailable => Aggregated(message, path),
            _ => null,
        };

    /// <summary>
    /// Searches free text, such as a log line, for the cause of a refused API request; null if there is none. It detects only webhooks,
    /// admission policies and flow control, which are the causes that can block a lease renewal.
    /// </summary>
    public static ApiRejectionCause? InText(string text)
    {
        var unescaped = text.Replace("\\\"", "\"", StringComparison.Ordinal);
        return Webhook(unescaped)
            ?? Policy(unescaped)
            ?? (unescaped.IndexOf(Throttled, StringComparison.Ordinal) is >= 0 and var at ? FlowControl(unescaped[at..]) : null);
    }

    private static ApiRejectionCause? Webhook(string message)
    {
        const string Find = "`kubectl get validatingwebhookconfigurations,mutatingwebhookconfigurations -o yaml` shows its configuration";
        if (NotCalled().Match(message) is { Success: true } failed)
        {
            var name = failed.Groups["name"].Value;
            return new(
                ApiRejectionKind.WebhookNotCalled,
                name,
                $"the API server can't call the admission webhook \"{name}\" and refuses the requests that it must check",
                $"restore its server or delete its configuration, which no webhook can prevent; {Find}"
            );
        }

        if (Denied().Match(message) is { Success: true } denied)
        {
            var name = denied.Groups["name"].Value;
            return new(
                ApiRejectionKind.WebhookDenied,
                name,
                $"the admission webhook \"{name}\" denies it",
                $"exclude the namespace cpctl-system and the group cpctl.dev from it; {Find}"
            );
        }

        return null;
    }

    private static ApiRejectionCause? Policy(string message)
    {
        if (PolicyDenied().Match(message) is not { Success: true } match)
            return null;

        var (name, binding) = (match.Groups["name"].Value, match.Groups["binding"]);
        var by = binding.Success ? $" with binding \"{binding.Value}\"" : "";
        var kind = match.Groups["kind"].Success ? match.Groups["kind"].Value : "admission policy";
        return new(
            ApiRejectionKind.AdmissionPolicy,
            name,
            $"the {kind} \"{name}\"{by} denies it",
            "exclude the namespace cpctl-system and the group cpctl.dev from it or its binding, or delete the binding"
        );
    }

    private static ApiRejectionCause? Terminating(string message) =>
        NoNewContent().Match(message).Groups["name"] is { Success: true, Value: var name }
            ? new(
                ApiRejectionKind.NamespaceTerminating,
                name,
                $"the namespace {name} is being deleted",
                $"if it does not go away, `kubectl describe namespace {name}` shows the finalizers or APIs that hold it"
            )
            : null;

    private static ApiRejectionCause? QuotaOrLimit(string message, string? path)
    {
        var ns = path is not null && OfNamespace().Match(path) is { Success: true } match ? match.Groups["name"].Value : null;
        var there = ns is null ? "" : $" of namespace {ns}";
        if (Quota().Match(message) is { Success: true } quota)
        {
            var name = quota.Groups["name"].Value;
            return new(
                ApiRejectionKind.Quota,
                name,
                $"the ResourceQuota \"{name}\"{there} does not allow it",
                ns is null ? "raise or delete it" : $"raise or delete it: `kubectl -n {ns} describe resourcequota {name}`"
            );
        }

        return Limit().IsMatch(message)
            ? new(
                ApiRejectionKind.LimitRange,
                null,
                $"a LimitRange{there} does not allow it",
                ns is null
                    ? "change or delete it: `kubectl get limitranges -A`"
                    : $"change or delete it: `kubectl -n {ns} describe limitranges`"
            )
            : null;
    }

    /// <summary>
    /// Detects a refusal by API Priority and Fairness from its message, because evictions, a filling watch cache and aggregated servers
    /// return 429 too.
    /// </summary>
    private static ApiRejectionCause? FlowControl(string message) =>
        message.StartsWith(Throttled, StringComparison.Ordinal)
            ? new(
                ApiRejectionKind.FlowControl,
                null,
                "the API server has too many requests and rejected this one (priority and fairness)",
                "find out who sends them: `kubectl get --raw /debug/api_priority_and_fairness/dump_priority_levels`; "
                    + "check whether a FlowSchema assigns cpctl's requests to an overloaded priority level"
            )
            : null;

    private static ApiRejectionCause? Aggregated(string message, string? path)
    {
        if (!Unavailable().IsMatch(message))
            return null;

        // Derive the APIService's name, VERSION.GROUP, from the path. The core group is always served by kube-apiserver itself.
        var name =
            path is not null && OfGroup().Match(path) is { Success: true } match
                ? $"{match.Groups["version"].Value}.{match.Groups["group"].Value}"
                : null;
        return new(
            ApiRejectionKind.AggregatedApi,
            name,
            name is null ? "the server behind an APIService is not available" : $"the server behind APIService \"{name}\" is not available",
            $"restore its Service or delete the APIService: `kubectl get apiservices{(name is null ? "" : $" {name}")}`"
        );
    }

    private static ApiRejectionCause? Encryption(HttpStatusCode status, string message)
    {
        if (status != HttpStatusCode.InternalServerError || NoKeyOpens().Match(message) is not { Success: true } match)
            return null;

        var key = match.Groups["key"] is { Success: true, Length: > 0 } group ? group.Value : null;
        return new(
            ApiRejectionKind.Encryption,
            key,
            $"{(key is null ? "a value in etcd" : $"etcd's value of {key}")} is encrypted with a key that the API server does not have, "
                + "so objects of its kind can't be listed",
            "check that every node has the same encryption keys (`cpctl certs list`); "
                + "a value whose key is lost exists only in an earlier backup"
        );
    }

    [GeneratedRegex("failed calling webhook \"(?<name>[^\"]+)\"", RegexOptions.ExplicitCapture, Timeout)]
    private static partial Regex NotCalled();

    [GeneratedRegex("""admission webhook "(?<name>[^"]+)" denied the request""", RegexOptions.ExplicitCapture, Timeout)]
    private static partial Regex Denied();

    [GeneratedRegex(
        """((?<kind>(Validating|Mutating)AdmissionPolicy)|policy) (?<quote>['"])(?<name>[^'"]+)\k<quote>( with binding '(?<binding>[^']+)')? denied request""",
        RegexOptions.ExplicitCapture,
        Timeout
    )]
    private static partial Regex PolicyDenied();

    [GeneratedRegex(
        @"(exceeded quota|failed quota|status unknown for quota): (?<name>[^,:\s]+)[,:]",
        RegexOptions.ExplicitCapture,
        Timeout
    )]
    private static partial Regex Quota();

    [GeneratedRegex(
        @"(minimum|maximum) \S+ usage per \w+ is |\S+ max limit to request ratio per \w+ is ",
        RegexOptions.ExplicitCapture,
        Timeout
    )]
    private static partial Regex Limit();

    [GeneratedRegex(
        @"^(service unavailable$|error trying to reach service: )",
        RegexOptions.ExplicitCapture | RegexOptions.IgnoreCase,
        Timeout
    )]
    private static partial Regex Unavailable();

    [GeneratedRegex(
        """unable to transform key "(?<key>[^"]+)"|no matching prefix found|no matching key was found for the provided \w+ transformer|identity transformer tried to read encrypted data|cipher: message authentication failed|invalid padding on input""",
        RegexOptions.ExplicitCapture,
        Timeout
    )]
    private static partial Regex NoKeyOpens();

    [GeneratedRegex(@"new content in namespace (?<name>\S+) because it is being terminated", RegexOptions.ExplicitCapture, Timeout)]
    private static partial Regex NoNewContent();

    [GeneratedRegex("^/apis/(?<group>[^/?]+)/(?<version>[^/?]+)", RegexOptions.ExplicitCapture, Timeout)]
    private static partial Regex OfGroup();

    [GeneratedRegex("/namespaces/(?<name>[^/?]+)/", RegexOptions.ExplicitCapture, Timeout)]
    private static partial Regex OfNamespace();
}
