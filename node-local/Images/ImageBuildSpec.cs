using System.Runtime.InteropServices;

namespace Cpctl.NodeLocal.Images;

/// <summary>The description from which an OCI image is built: layers of files, and the default command.</summary>
public sealed record ImageBuildSpec(string Name, IReadOnlyList<IReadOnlyList<ImageFile>> Layers, IReadOnlyList<string> Entrypoint)
{
    public IReadOnlyList<string> Environment { get; init; } = ["PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"];

    public MachineArchitecture Architecture { get; init; } = MachineArchitecture.Host;

    /// <summary>Labels, named like the annotations of the OCI image specification.</summary>
    public IReadOnlyDictionary<string, string> Labels { get; init; } = new Dictionary<string, string>();

    /// <summary>Whether to compress the layers, which pays off for an image that goes over a network.</summary>
    public bool IsCompressed { get; init; }
}

/// <summary>One file or folder on this machine that becomes part of an image.</summary>
/// <param name="Source">A file, or a folder taken with everything below it.</param>
/// <param name="Target">Absolute path in the image.</param>
public sealed record ImageFile(string Source, string Target);

/// <summary>A processor architecture that cpctl supports, with its names in package and image formats.</summary>
/// <param name="Name">The name in Debian packages and OCI images, such as amd64.</param>
/// <param name="Rpm">The name in RPM packages, such as x86_64.</param>
public sealed record MachineArchitecture(string Name, string Rpm)
{
    public static IReadOnlyList<MachineArchitecture> All { get; } = [new("amd64", "x86_64"), new("arm64", "aarch64")];

    public static MachineArchitecture Host { get; } = Of(RuntimeInformation.OSArchitecture == Architecture.Arm64 ? "arm64" : "amd64");

    /// <exception cref="InvalidOperationException">The architecture is not supported.</exception>
    public static MachineArchitecture Of(string name) =>
        All.FirstOrDefault(architecture => architecture.Name == name)
        ?? throw new InvalidOperationException(
            $"cpctl is not made for {name}, only for {string.Join(" and ", All.Select(architecture => architecture.Name))}."
        );
}
