using System.Runtime.InteropServices;

namespace Cpctl.Api.Node.Images;

/// <summary>What an image is made of: layers of files, and what runs by default.</summary>
public sealed record ImageRecipe(string Name, IReadOnlyList<IReadOnlyList<ImageFile>> Layers, IReadOnlyList<string> Entrypoint)
{
    public IReadOnlyList<string> Environment { get; init; } = ["PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"];

    public MachineArchitecture Architecture { get; init; } = MachineArchitecture.Host;

    /// <summary>Names as in the OCI image specification's annotations.</summary>
    public IReadOnlyDictionary<string, string> Labels { get; init; } = new Dictionary<string, string>();

    /// <summary>Layers are compressed: for an image that goes over a network, and not just from one disk to another.</summary>
    public bool IsCompressed { get; init; }
}

/// <summary>One file or folder on this machine that becomes part of an image.</summary>
/// <param name="Source">A file, or a folder taken with everything below it.</param>
/// <param name="Target">Absolute path in the image.</param>
public sealed record ImageFile(string Source, string Target);

/// <summary>A kind of processor that cpctl runs on, by the names that others have for it.</summary>
/// <param name="Name">In Debian's packages and in OCI images, which agree.</param>
/// <param name="Rpm">In RPM packages.</param>
public sealed record MachineArchitecture(string Name, string Rpm)
{
    public static IReadOnlyList<MachineArchitecture> All { get; } = [new("amd64", "x86_64"), new("arm64", "aarch64")];

    /// <summary>This machine's.</summary>
    public static MachineArchitecture Host { get; } = Of(RuntimeInformation.OSArchitecture == Architecture.Arm64 ? "arm64" : "amd64");

    /// <exception cref="InvalidOperationException">cpctl is not made for it.</exception>
    public static MachineArchitecture Of(string name) =>
        All.FirstOrDefault(architecture => architecture.Name == name)
        ?? throw new InvalidOperationException(
            $"cpctl is not made for {name}, only for {string.Join(" and ", All.Select(architecture => architecture.Name))}."
        );
}
