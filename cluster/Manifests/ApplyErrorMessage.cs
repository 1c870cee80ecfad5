using System.Net;
using System.Text.RegularExpressions;
using Cpctl.Api.Contract.Text;
using Cpctl.KubeClient;

namespace Cpctl.Cluster.Manifests;

/// <summary>Explains why the API server rejected an object, and how to fix it.</summary>
internal static partial class ApplyErrorMessage
{
    /// <summary>
    /// Returns the message for an object that the API server rejected. A wrongly typed value is omitted: it may be a password, and the text
    /// goes into the status, an Event and the log.
    /// </summary>
    public static string Explain(KubernetesApiException refusal) => Value().Replace(Quote(refusal), "got another type");

    private static string Quote(KubernetesApiException refusal) =>
        refusal switch
        {
            { Cause.Kind: ApiRejectionKind.WebhookDenied or ApiRejectionKind.AdmissionPolicy } =>
                $"{refusal.ServerMessage}; correct the manifest, or exempt the object from this rule",
            { Cause: not null } => ApiRejectionClassifier.Explain(refusal),
            { IsConflict: true } => $"{refusal.ServerMessage}; remove these fields from the manifest; "
                + $"to overwrite them, remove {ManifestApplyPreparer.HashAnnotation} from the object's annotations",
            { Status: HttpStatusCode.UnprocessableEntity } when Says(refusal, "immutable") || Says(refusal, "may not change once set") =>
                $"{refusal.ServerMessage}; delete the object, and it is created again",
            { Status: HttpStatusCode.UnprocessableEntity } when Says(refusal, "provided IP is already allocated") =>
                $"{refusal.ServerMessage}; `kubectl get services -A` shows which Service has the address: only one of them can keep it",
            { Status: HttpStatusCode.NotFound } => $"{refusal.ServerMessage}; add the missing object to a set",
            { Status: >= HttpStatusCode.BadRequest and < HttpStatusCode.InternalServerError } =>
                $"{refusal.ServerMessage}; correct the manifest",
            _ => refusal.Message,
        };

    private static bool Says(KubernetesApiException refusal, string text) => refusal.ServerMessage.Contains(text, StringComparison.Ordinal);

    [GeneratedRegex(@"got &?value\.\w+\{.*", RegexOptions.Singleline, RegexTimeout.Milliseconds)]
    private static partial Regex Value();
}
