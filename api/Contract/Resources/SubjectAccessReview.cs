namespace Cpctl.Api.Contract.Resources;

/// <summary>
/// authorization.k8s.io/v1 SubjectAccessReview: asks the API server whether a user may perform an action. It is not stored.
/// </summary>
public sealed record SubjectAccessReview : IKubeObject
{
    public string? ApiVersion { get; set; } = "authorization.k8s.io/v1";

    public string? Kind { get; set; } = "SubjectAccessReview";

    public ObjectMeta Metadata { get; set; } = new();

    public SubjectAccessReviewSpec Spec { get; set; } = new();

    public SubjectAccessReviewStatus? Status { get; set; }
}

public sealed record SubjectAccessReviewSpec
{
    public string? User { get; set; }

    public string? Uid { get; set; }

    public IReadOnlyList<string>? Groups { get; set; }

    public IReadOnlyDictionary<string, IReadOnlyList<string>>? Extra { get; set; }

    public NonResourceAttributes? NonResourceAttributes { get; set; }
}

public sealed record NonResourceAttributes
{
    public string? Path { get; set; }

    public string? Verb { get; set; }
}

public sealed record SubjectAccessReviewStatus
{
    public bool Allowed { get; set; }
}
