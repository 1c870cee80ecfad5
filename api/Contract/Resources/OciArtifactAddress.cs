using System.Text.RegularExpressions;
using Cpctl.Api.Contract.Text;

namespace Cpctl.Api.Contract.Resources;

/// <summary>Where an OCI registry stores the signed list of releases for automatic updates: oci://REGISTRY/REPOSITORY:TAG.</summary>
public sealed partial record OciArtifactAddress(string Registry, string Repository, string Tag)
{
    /// <summary>Explains the required format of an oci:// address, for use in error messages.</summary>
    public const string Form = "an artifact needs a registry with a dot or a port in its name, a repository in lower case, and a tag";

    /// <summary>Whether a text starts with oci://, even if the rest is invalid.</summary>
    public static bool HasOciScheme(string text) => text.StartsWith("oci://", StringComparison.Ordinal);

    /// <returns>The parsed oci:// address; null if the text is not a valid one.</returns>
    public static OciArtifactAddress? TryParse(string text) =>
        Pattern().Match(text) is { Success: true, Groups: var parts } && IsRegistry(parts["registry"].Value)
            ? new(parts["registry"].Value, parts["repository"].Value, parts["tag"].Value)
            : null;

    /// <summary>
    /// Whether the host is a valid registry host: localhost, or a name with a dot or a port. Any other name would be read as a Docker Hub
    /// user, and would be sent Docker Hub's credentials.
    /// </summary>
    private static bool IsRegistry(string host) =>
        (host.AsSpan().ContainsAny('.', ':') || host == "localhost") && Uri.TryCreate($"https://{host}", UriKind.Absolute, out _);

    [GeneratedRegex(
        @"^oci://(?<registry>[A-Za-z0-9.:\[\]-]+)/(?<repository>[a-z0-9][a-z0-9._-]*(/[a-z0-9][a-z0-9._-]*)*):(?<tag>[A-Za-z0-9_][A-Za-z0-9._-]{0,127})\z",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture,
        RegexTimeout.Milliseconds
    )]
    private static partial Regex Pattern();
}
