namespace Cpctl.Pki.Rotation.Hooks;

/// <summary>A resource as the API server's EncryptionConfiguration names it: its plural name, followed by its API group, if any.</summary>
/// <param name="Name">The name, such as "secrets" or "deployments.apps".</param>
internal sealed record StoredResource(string Name)
{
    /// <summary>Resources whose etcd path is not their plural name. Source: kube-apiserver's default_storage_factory_builder.go.</summary>
    private static readonly Dictionary<string, string> Elsewhere = new(StringComparer.Ordinal)
    {
        ["endpoints"] = "services/endpoints",
        ["ingresses.networking.k8s.io"] = "ingress",
        ["nodes"] = "minions",
        ["podsecuritypolicies.policy"] = "podsecuritypolicy",
        ["replicationcontrollers"] = "controllers",
    };

    public string Plural => Name.Split('.', 2)[0];

    /// <summary>The resource's API group; empty for the core group.</summary>
    public string Group => Name.Split('.', 2) is [_, var group] ? group : "";

    /// <summary>The etcd key of the resource's CustomResourceDefinition, which exists only for a custom resource.</summary>
    /// <param name="root">kube-apiserver's --etcd-prefix.</param>
    public string Definition(string root) => $"{root}/apiextensions.k8s.io/customresourcedefinitions/{Name}";

    /// <summary>The etcd key prefix of the resource's objects; [NAMESPACE/]NAME follows.</summary>
    /// <param name="root">kube-apiserver's --etcd-prefix.</param>
    public string Folder(string root, bool isCustom) =>
        isCustom ? $"{root}/{Group}/{Plural}/" : $"{root}/{Elsewhere.GetValueOrDefault(Name, Plural)}/";
}
