using Cpctl.Api.Contract.Configuration;
using Cpctl.Recovery.Objects;

namespace Cpctl.Recovery.Tests.Objects;

/// <summary>Builds objects from short YAML.</summary>
internal static class Sample
{
    public static IReadOnlyList<ObjectKind> Kinds { get; } =
    [
        .. Of("", isNamespaced: false, "Namespace", "Node", "PersistentVolume"),
        .. Of(
            "",
            isNamespaced: true,
            "ConfigMap",
            "Secret",
            "Service",
            "ServiceAccount",
            "PersistentVolumeClaim",
            "Pod",
            "Endpoint",
            "Event"
        ),
        .. Of("apps", isNamespaced: true, "Deployment", "ReplicaSet", "StatefulSet"),
        .. Of("batch", isNamespaced: true, "Job"),
        .. Of("rbac.authorization.k8s.io", isNamespaced: true, "RoleBinding"),
        .. Of("rbac.authorization.k8s.io", isNamespaced: false, "ClusterRole"),
        .. Of("apiextensions.k8s.io", isNamespaced: false, "CustomResourceDefinition"),
        .. Of("apiregistration.k8s.io", isNamespaced: false, "APIService"),
        new("example.com", "v1", "Widget", "widgets", IsNamespaced: true) { IsCustom = true },
        new("cpctl.dev", "v1", "NodePool", "nodepools", IsNamespaced: false) { IsCustom = true },
    ];

    public static ApiObject WidgetDefinition =>
        Object(
            "CustomResourceDefinition widgets.example.com",
            "spec: {group: example.com, scope: Namespaced, names: {kind: Widget, plural: widgets, shortNames: [wd]}, "
                + "versions: [{name: v2, served: true, storage: false}, {name: v1, served: true, storage: true}]}"
        );

    /// <param name="name">Such as "Secret shop/key" or "Node cp1".</param>
    /// <param name="fields">The object's fields besides its metadata, in flow style.</param>
    /// <param name="metadata">The metadata besides name and namespace, in flow style.</param>
    public static ApiObject Object(string name, string fields = "", string metadata = "")
    {
        var parts = name.Split(' ', '/');
        var obj = new ApiObject(
            Kinds.Single(kind => kind.Kind == parts[0]),
            Yaml.Read($"{{metadata: {{{metadata}}}, {fields}}}")!.AsObject()
        );
        obj.Metadata["name"] = parts[^1];
        if (parts.Length == 3)
            obj.Metadata["namespace"] = parts[1];
        (obj.Json["apiVersion"], obj.Json["kind"]) = (obj.Kind.ApiVersion, obj.Kind.Kind);
        return obj;
    }

    public static ObjectSelection Selection(string namespaces = "", string kinds = "", string names = "", string? selector = null) =>
        new(Words(namespaces), Words(kinds), Words(names), selector);

    private static string[] Words(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries);

    private static IEnumerable<ObjectKind> Of(string group, bool isNamespaced, params string[] kinds) =>
        kinds.Select(kind => new ObjectKind(group, "v1", kind, $"{kind.ToLowerInvariant()}s", isNamespaced) { HasStatus = true });
}
