using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Images;

namespace Cpctl.Bootstrap.NodeImages;

/// <summary>Builds a container image with only a kubelet binary, for spec.kubelet.source. Kubernetes publishes no such image.</summary>
public static class KubeletImageBuilder
{
    private const string Place = "/usr/local/bin/kubelet";

    /// <summary>The length of an ELF header up to and including its e_machine field (elf(5)).</summary>
    private const int HeaderLength = 20;

    /// <summary>Writes the image as an OCI layout in a tar.</summary>
    /// <param name="program">The path of the kubelet binary.</param>
    /// <param name="image">The image's name; null for the one that a cluster with the default repository looks for.</param>
    /// <param name="file">The archive. It appears only when complete, and replaces an existing file.</param>
    /// <exception cref="CpctlException">Exit code 2: the program is not a kubelet, or its version differs from the tag. Failed (1): the
    /// archive can't be written.</exception>
    public static async Task<(string Name, string Digest)> BuildAsync(
        string program,
        string? image,
        string file,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var (name, architecture) = await IdentifyAsync(program, image, cancellationToken);
            var recipe = new ImageBuildSpec(
                name,
                [
                    [new ImageFile(Path.GetFullPath(program), Place)],
                ],
                [Place]
            )
            {
                Architecture = architecture,
                IsCompressed = true,
            };
            return (name, await OciArchiveWriter.WriteAsync(recipe, Path.GetFullPath(file), cancellationToken));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new CpctlException(
                ExitCode.Failed,
                $"{file} can't be written",
                e.Message,
                "Remedy the cause, and run the command again.",
                e
            );
        }
    }

    /// <summary>Checks the program, and returns the name that its image gets. Writes nothing.</summary>
    /// <exception cref="CpctlException">Exit code 2, as for <see cref="BuildAsync"/>.</exception>
    public static async Task<string> CheckAsync(string program, string? image, CancellationToken cancellationToken) =>
        (await IdentifyAsync(program, image, cancellationToken)).Name;

    /// <summary>The architecture in an ELF header; null unless the program is for amd64 or arm64.</summary>
    internal static MachineArchitecture? Architecture(ReadOnlySpan<byte> header) =>
        header is not [0x7f, (byte)'E', (byte)'L', (byte)'F', 2, 1, ..] || header.Length < HeaderLength
            ? null
            : (header[18], header[19]) switch
            {
                (62, 0) => MachineArchitecture.Of("amd64"),
                (183, 0) => MachineArchitecture.Of("arm64"),
                _ => null,
            };

    /// <summary>Returns the kubelet image's name, and checks that its tag matches the kubelet's version.</summary>
    /// <param name="program">The kubelet's path, for error messages.</param>
    /// <param name="image">The requested name; null for the default.</param>
    /// <param name="version">The kubelet's version, such as v1.20.2; null when it is built for another architecture.</param>
    /// <exception cref="CpctlException">Exit code 2: bad input.</exception>
    internal static string Name(string program, string? image, string? version)
    {
        var name = image
            ?? (
                version is null
                    ? throw new CpctlException(
                        ExitCode.BadInput,
                        $"the version of {program} is not known",
                        "it is for machines of another architecture",
                        "Name the image with --image NAME:VERSION."
                    )
                    : $"{new ControlPlaneSpec().ImageRepository}/kubelet:{version}"
            );
        if (ImageTag.Version(name) is { } tagged && (version is null || ReleaseVersion.TryParse(version) == tagged))
            return name;
        throw new CpctlException(
            ExitCode.BadInput,
            $"{name} does not name the version of the kubelet",
            "nodes render the kubelet's settings for the version in the tag",
            $"Use a tag such as {version ?? "v1.36.2"}."
        );
    }

    private static async Task<(string Name, MachineArchitecture Architecture)> IdentifyAsync(
        string program,
        string? image,
        CancellationToken cancellationToken
    )
    {
        var architecture = Architecture(program);
        var version = architecture == MachineArchitecture.Host ? await VersionAsync(program, cancellationToken) : null;
        return (Name(program, image, version), architecture);
    }

    private static MachineArchitecture Architecture(string program)
    {
        try
        {
            using var file = File.OpenRead(program);
            var header = new byte[HeaderLength];
            if (
                file.ReadAtLeast(header, header.Length, throwOnEndOfStream: false) == header.Length
                && Architecture(header) is { } architecture
            )
            {
                return architecture;
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new CpctlException(ExitCode.BadInput, $"{program} can't be read", e.Message, "Give the path of a kubelet.", e);
        }

        throw new CpctlException(
            ExitCode.BadInput,
            $"{program} is no program for Linux on amd64 or arm64",
            "its first bytes say so",
            "Give the path of a kubelet."
        );
    }

    private static async Task<string> VersionAsync(string program, CancellationToken cancellationToken)
    {
        var run = await ProgramRunResult.RunAsync(Path.GetFullPath(program), ["--version"], cancellationToken);
        return run.ExitCode == 0 && ReleaseVersion.InKubeletOutput(run.Output) is { } version
            ? version
            : throw new CpctlException(
                ExitCode.BadInput,
                $"{program} is no kubelet that runs",
                $"it answers to --version: {(run.Output + run.Error).Trim()}",
                "Give the path of a kubelet that may be executed."
            );
    }
}
