using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Recovery.Objects;

namespace Cpctl.Recovery.ObjectRestore;

/// <summary>Turns an object of a backup into the body of a request to the running cluster. Pure.</summary>
internal static class RestoreRequestBody
{
    private const string NameLabel = "kubernetes.io/metadata.name";

    /// <summary>
    /// Returns a copy of the object for another namespace. The copy shares no address, volume or owner with the original. Access that the
    /// original grants to its own namespace is granted to the new namespace instead.
    /// </summary>
    /// <param name="kinds">The kinds in the backup, used to recognize cluster-scoped owners.</param>
    public static ApiObject Into(ApiObject past, string ns, IReadOnlyList<ObjectKind>? kinds = null)
    {
        var (copy, old) = (past.Copy(), past.Name.Namespace);
        if (past.Kind.Id != ObjectKind.Namespaces && !past.Kind.IsNamespaced)
            return copy;
        copy.Metadata[past.Kind.IsNamespaced ? "namespace" : "name"] = ns;
        foreach (var (owner, name) in copy.Owners.Zip(OwnershipPatch.OwnerNames(past, kinds ?? [])).ToList())
        {
            if (old is null || name is { Namespace: null })
                owner.Parent!.AsArray().Remove(owner);
        }

        var spec = copy.Json["spec"];
        switch (past.Kind.Id)
        {
            case ObjectKind.Services:
                ServiceAddressEditor.Release(copy.Json);
                if (past.Text("spec", "externalName") is { } host)
                    spec!["externalName"] = host.Replace($".{old}.svc", $".{ns}.svc", StringComparison.Ordinal);
                break;
            case ObjectKind.Claims:
                ObjectJson.Set(copy.Json, ["spec", "volumeName"], null);
                break;
            case "rolebindings.rbac.authorization.k8s.io":
                foreach (var subject in ObjectJson.Items(copy.Json["subjects"]))
                {
                    Rename(subject["namespace"]);
                    var parts = $"{subject["name"]}".Split(':');
                    if (parts is ["system", "serviceaccount" or "serviceaccounts", _, ..] && parts[2] == old)
                        subject["name"] = string.Join(':', parts.Select((part, index) => index == 2 ? ns : part));
                }
                break;
            case "referencegrants.gateway.networking.k8s.io":
                foreach (var source in Items(spec, "from"))
                    Rename(source["namespace"]);
                break;
            case "networkpolicies.networking.k8s.io":
                var sources = Items(spec, "ingress").SelectMany(rule => Items(rule, "from"));
                foreach (var peer in sources.Concat(Items(spec, "egress").SelectMany(rule => Items(rule, "to"))))
                {
                    Rename(ObjectJson.At(peer, "namespaceSelector", "matchLabels", NameLabel));
                    var terms = Items(peer["namespaceSelector"], "matchExpressions").Where(term => (string?)term["key"] == NameLabel);
                    terms.SelectMany(term => term["values"] as JsonArray ?? []).ToList().ForEach(Rename);
                }
                break;
        }

        return copy;

        void Rename(JsonNode? name)
        {
            if (name?.ToString() != old)
                return;
            if (name!.Parent is JsonArray list)
                list[name.GetElementIndex()] = ns;
            else
                name.Parent![name.GetPropertyName()] = ns;
        }
    }

    /// <summary>Returns the object without the fields that the cluster assigns, such as its uid or a pod's nodeName.</summary>
    public static ApiObject ToCreate(ApiObject past)
    {
        // Drop a Job's labels if they equal its pod template's: the API server then copies them again, with the Job's new uid.
        var body = ExplainedFields.Align(past, null);
        var podLabels = ObjectJson.At(past.Json, "spec", "template", "metadata", "labels");
        if (past.Kind.Id == "jobs.batch" && JsonNode.DeepEquals(past.Metadata["labels"], podLabels))
            body.Metadata.Remove("labels");
        return body;
    }

    /// <summary>Returns the backup's object with the live object's values in all cluster-assigned and immutable fields.</summary>
    public static ApiObject ToReplace(ApiObject past, ApiObject live) => ExplainedFields.Align(past, live);

    /// <summary>
    /// Returns the merge patch that restores a custom resource's status. If the status was up to date in the backup, its observedGeneration
    /// becomes the object's new generation; otherwise it becomes the generation before that.
    /// </summary>
    public static JsonObject ToStatus(ApiObject past, ApiObject stored)
    {
        var status = past.Json["status"]!.DeepClone();
        var generation = (long?)stored.Metadata["generation"] ?? 1;
        foreach (var part in Items(status, "conditions").Prepend(status as JsonObject ?? []))
        {
            if (part["observedGeneration"] is { } seen && seen.GetValueKind() == JsonValueKind.Number)
                part["observedGeneration"] = seen.ToString() == past.Text("metadata", "generation") ? generation : generation - 1;
        }

        return new() { ["status"] = status };
    }

    private static IEnumerable<JsonObject> Items(JsonNode? parent, string field) => ObjectJson.Items(ObjectJson.At(parent, field));
}
