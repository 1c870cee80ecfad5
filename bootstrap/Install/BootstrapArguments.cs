namespace Cpctl.Bootstrap.Install;

/// <summary>The arguments of <c>cpctl bootstrap</c>; an omitted option is null.</summary>
public sealed record BootstrapArguments(string? Config, string? NodeName, string? NodeIp, bool DryRun, string? Authorities = null)
{
    /// <summary>The image of the agent and the operator; overrides the one in the configuration.</summary>
    public string? Image { get; init; }

    /// <summary>
    /// Whether to run only the preflight checks, without installing. A missing cpctl image is then a finding instead of an exception, and
    /// the user need not repeat the file arguments of an unfinished installation.
    /// </summary>
    public bool ChecksOnly { get; init; }

    /// <summary>Preflight checks whose errors are downgraded to warnings.</summary>
    public IReadOnlyList<string> Ignored { get; init; } = [];

    public string? RegistryCredentials { get; init; }

    /// <summary>Files with manifests, in the order in which they are applied.</summary>
    public IReadOnlyList<string> Manifests { get; init; } = [];

    /// <summary>Paths of the files with Secrets and ConfigMaps that supply extra files to control-plane components.</summary>
    public IReadOnlyList<string> Objects { get; init; } = [];
}
