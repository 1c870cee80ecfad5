namespace Cpctl.Cli.Services;

/// <summary>The cluster that a command line selects with --kubeconfig and --context; each is null if it is not given.</summary>
internal sealed record ClusterTarget(string? Kubeconfig = null, string? Context = null)
{
    /// <summary>The selection for a command that acts on this machine, and so must ignore the current context of ~/.kube/config.</summary>
    public static ClusterTarget WithoutHome { get; } = new() { MayUseHome = false };

    /// <summary>Whether ~/.kube/config is used when no other kubeconfig is found.</summary>
    public bool MayUseHome { get; init; } = true;

    /// <summary>Whether the API server checks the command's writes without storing them.</summary>
    public bool IsDryRun { get; init; }

    public bool IsDefault => Kubeconfig is null && Context is null;
}
