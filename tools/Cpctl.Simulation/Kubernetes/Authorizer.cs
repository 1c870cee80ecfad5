using System.Text.Json.Nodes;

namespace Cpctl.Simulation.Kubernetes;

/// <summary>
/// Evaluates the stored RBAC. Kubelets may do everything, as may the subjects of Kubernetes' own roles, whose rules are not modelled.
/// </summary>
internal sealed class Authorizer(ObjectApi api)
{
    private ILookup<string, JsonObject>? _bindings;
    private long _revision;

    public bool Allows(ApiUser user, ApiCall call) =>
        call.Plural is null
            ? Allows(user, call.Verb, call.Path)
            : Grants(user, call.Namespace, rule =>
                Has(rule["resources"], call.Subresource is null ? call.Plural : $"{call.Plural}/{call.Subresource}")
                && Has(rule["verbs"], call.Verb)
                && Has(rule["apiGroups"], call.Group!)
                && (rule["resourceNames"] is not JsonArray { Count: > 0 } names || names.Any(name => (string?)name == call.Name))
            );

    private bool Allows(ApiUser user, string verb, string path) =>
        path is "/healthz" or "/livez" or "/readyz" or "/version"
        || (path.StartsWith("/api", StringComparison.Ordinal) && user != ApiUser.Anonymous)
        || Grants(user, null, rule => Has(rule["verbs"], verb) && Has(rule["nonResourceURLs"], path));

    private static bool Has(JsonNode? patterns, string wanted) =>
        patterns is JsonArray all
        && all.Select(one => (string)one!)
            .Any(pattern => pattern == wanted || (pattern.EndsWith('*') && wanted.StartsWith(pattern[..^1], StringComparison.Ordinal)));

    private static string Subject(JsonNode? subject) =>
        (string?)subject!["kind"] == "ServiceAccount"
            ? $"User system:serviceaccount:{subject["namespace"]}:{subject["name"]}"
            : $"{subject["kind"]} {subject["name"]}";

    private bool Grants(ApiUser user, string? ns, Func<JsonNode, bool> covers)
    {
        if (user.Groups.Any(group => group is "system:masters" or "system:nodes"))
            return true;

        var bindings = Bindings();
        return user
            .Groups.SelectMany(group => bindings[$"Group {group}"])
            .Concat(bindings[$"User {user.Name}"])
            .Any(binding =>
            {
                var (scope, name) = ((string?)binding["metadata"]!["namespace"], (string)binding["roleRef"]!["name"]!);
                var role = api.Objects.Get((string?)binding["roleRef"]!["kind"] == "Role" ? "roles" : "clusterroles", scope, name);
                var isBuiltIn = name == "cluster-admin" || name.StartsWith("system:", StringComparison.Ordinal);
                return (scope is null || scope == ns) && (role?["rules"]?.AsArray().Any(rule => covers(rule!)) ?? isBuiltIn);
            });
    }

    /// <summary>Returns the bindings by subject, and indexes them again only after one has changed.</summary>
    private ILookup<string, JsonObject> Bindings()
    {
        var isStale =
            api.Store.Compacted > _revision
            || api.Store.Since(_revision).Any(change => change.Key.Contains("rolebindings/", StringComparison.Ordinal));
        _revision = api.Store.Revision;
        return _bindings is not null && !isStale
            ? _bindings
            : _bindings = api
                .Objects.List("clusterrolebindings")
                .Concat(api.Objects.List("rolebindings"))
                .SelectMany(binding => (binding["subjects"]?.AsArray() ?? []).Select(one => (Subject: Subject(one), Binding: binding)))
                .ToLookup(pair => pair.Subject, pair => pair.Binding, StringComparer.Ordinal);
    }
}
