using Cpctl.NodeLocal.Images;

namespace Cpctl.DevCluster.Packages;

/// <summary>What the tarball and the packages of one architecture are made from.</summary>
/// <param name="Version">The cpctl version, such as 0.1.0.</param>
/// <param name="Program">The published program.</param>
/// <param name="Documents">A checkout: its licence, changelog, man page and completions are packed.</param>
/// <param name="Source">The commit that the program was built from.</param>
internal sealed record PackageContent(
    string Version,
    MachineArchitecture Architecture,
    string Program,
    string Documents,
    SourceCommit Source
)
{
    /// <summary>The archive and the digest of the program's image; null in a development build.</summary>
    public (string Archive, string Digest)? Image { get; init; }

    /// <summary>Licences of what is compiled into the program.</summary>
    public string Notices { get; init; } = "";

    /// <summary>
    /// Whether the .deb is compressed. One that stays on this machine is not: xz takes half a minute here, and seconds on every node.
    /// </summary>
    public bool IsCompressed { get; init; } = true;
}
