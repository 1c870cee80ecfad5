namespace Cpctl.Api.Contract.Resources;

/// <summary>rbac.authorization.k8s.io/v1 RoleBinding, or ClusterRoleBinding, which has the same fields but no namespace.</summary>
public sealed record RoleBinding : IKubeObject
{
    public string? ApiVersion { get; set; } = "rbac.authorization.k8s.io/v1";

    public string? Kind { get; set; } = "RoleBinding";

    public ObjectMeta Metadata { get; set; } = new();

    public RoleReference? RoleRef { get; set; }

    public IReadOnlyList<RoleSubject>? Subjects { get; set; }
}

public sealed record RoleReference
{
    /// <summary>Role or ClusterRole.</summary>
    public string Kind { get; set; } = "";

    public string Name { get; set; } = "";
}

/// <summary>A user, group or ServiceAccount that a binding grants its role to.</summary>
public sealed record RoleSubject
{
    /// <summary>User, Group or ServiceAccount.</summary>
    public string Kind { get; set; } = "";

    public string Name { get; set; } = "";
}
