using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>
/// Validates the resources to encrypt besides Secrets. An API server accepts an unknown name and silently encrypts nothing.
/// </summary>
internal static class EncryptionRules
{
    private const string Field = "spec.encryption.resources";
    private const int FirstMinorWithCustomResources = 26;

    /// <summary>The resources of the core group that are stored in etcd.</summary>
    private static readonly string[] Core =
    [
        "configmaps",
        "endpoints",
        "events",
        "limitranges",
        "namespaces",
        "nodes",
        "persistentvolumeclaims",
        "persistentvolumes",
        "pods",
        "podtemplates",
        "replicationcontrollers",
        "resourcequotas",
        "secrets",
        "serviceaccounts",
    ];

    /// <summary>API groups that backup, restore and recovery access directly in etcd, so they must stay unencrypted.</summary>
    private static readonly string[] ReadInEtcd = ["apiextensions.k8s.io", "apiregistration.k8s.io", "cpctl.dev"];

    /// <summary>
    /// The built-in API groups besides core. Any other group contains custom resources, which old Kubernetes releases can't encrypt.
    /// </summary>
    private static readonly string[] BuiltIn =
    [
        "admissionregistration.k8s.io",
        "apps",
        "autoscaling",
        "batch",
        "certificates.k8s.io",
        "coordination.k8s.io",
        "discovery.k8s.io",
        "events.k8s.io",
        "flowcontrol.apiserver.k8s.io",
        "internal.apiserver.k8s.io",
        "networking.k8s.io",
        "node.k8s.io",
        "policy",
        "rbac.authorization.k8s.io",
        "scheduling.k8s.io",
        "storage.k8s.io",
    ];

    public static IEnumerable<ConfigProblem> Check(ControlPlaneSpec spec)
    {
        var names = spec.Encryption.Resources;
        return names.Select((name, index) => Problem($"{Field}[{index}]", name, names.Take(index), spec.Version)).OfType<ConfigProblem>();
    }

    private static ConfigProblem? Problem(string field, string name, IEnumerable<string> before, string version)
    {
        var group = name.Split('.', 2) is [_, var rest] ? rest : "";
        return name switch
        {
            "secrets" => new(field, $"\"{name}\" need not be listed", "Secrets are always encrypted", "Remove it."),
            "services" => new(
                field,
                $"\"{name}\" can't be encrypted",
                "API servers encrypt the allocated addresses and ports with them, which a rotation of the key can't store again",
                "Remove it."
            ),
            _ when group == "events.k8s.io" => new(
                field,
                $"\"{name}\" has no storage of its own",
                "the API server stores these objects as events",
                "Write events."
            ),
            _ when before.Contains(name, StringComparer.Ordinal) => new(
                field,
                $"\"{name}\" is given twice",
                "a resource is encrypted or not",
                "Remove one."
            ),
            _ when group.Length == 0 && !Core.Contains(name, StringComparer.Ordinal) => new(
                field,
                $"\"{name}\" is not a resource of the core API group",
                "the API server would encrypt nothing",
                "Write the plural, and the group if it has one, such as configmaps or deployments.apps."
            ),
            _ when ReadInEtcd.Contains(group, StringComparer.Ordinal) => new(
                field,
                $"\"{name}\" can't be encrypted",
                $"cpctl reads objects of {group} in etcd when there is no API server",
                "Remove it."
            ),
            _ when group == "extensions" => new(
                field,
                $"\"{name}\" is in a group that Kubernetes has removed",
                "the API server does not start with it",
                "Write the present group, such as ingresses.networking.k8s.io."
            ),
            _ when group.Length > 0 && !BuiltIn.Contains(group, StringComparer.Ordinal) && !EncryptsCustomResources(version) => new(
                field,
                $"\"{name}\" is a custom resource",
                $"{version} can't encrypt those; v1.{FirstMinorWithCustomResources}.0 and later can",
                "Remove it, or upgrade first."
            ),
            _ => null,
        };
    }

    private static bool EncryptsCustomResources(string version) =>
        ReleaseVersion.TryParse(version) is not { Major: 1, Minor: < FirstMinorWithCustomResources };
}
