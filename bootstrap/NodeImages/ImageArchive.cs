using System.Formats.Tar;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Registries;

namespace Cpctl.Bootstrap.NodeImages;

/// <summary>
/// Saves containerd's images to a tar with an OCI layout, and loads them from one. The CRI offers neither, so this runs ctr, which ships
/// with containerd and matches it, whereas containerd's own API differs between releases.
/// </summary>
public sealed class ImageArchive(IHost host, ICri cri, NodePaths paths)
{
    /// <summary>The containerd namespace that holds the kubelet's images.</summary>
    private const string Namespace = "k8s.io";

    /// <summary>The size limit of index.json, which needs only a few hundred bytes per image.</summary>
    private const int LargestIndex = 16 << 20;

    /// <summary>The paths of OS packages and a kubelet binary to add to the image archive; see <see cref="AirGapHostPackages"/>.</summary>
    public IReadOnlyList<string> With { get; init; } = [];

    /// <summary>Whether to only check the images, the archive and the runtime, without running ctr.</summary>
    public bool IsDryRun { get; init; }

    /// <param name="images">The images to save; each must be present on this node.</param>
    /// <param name="file">The archive. It appears only when complete, and replaces an existing file.</param>
    /// <exception cref="CpctlException">Exit code 1: an image or ctr is missing, or ctr failed.</exception>
    public async Task SaveAsync(IReadOnlyList<NeededImage> images, string file, CancellationToken cancellationToken)
    {
        AirGapHostPackages.Check(With);
        if (images.Where(image => image.IsPresent is not true).Select(image => image.Name).ToList() is { Count: > 0 } missing)
        {
            throw new CpctlException(
                ExitCode.Failed,
                "the archive would not be complete",
                $"not on this machine: {string.Join(", ", missing)}",
                "Run `cpctl images pull` with the same options first."
            );
        }

        if (IsDryRun)
        {
            await CtrAsync([], $"{file} can't be written", cancellationToken);
            return;
        }

        var partial = $"{file}.partial";
        try
        {
            var names = images.Select(image => ImageName.Canonical(image.Name)).Distinct(StringComparer.Ordinal);
            await CtrAsync(["images", "export", partial, .. names], $"{file} can't be written", cancellationToken);
            if (With.Count > 0)
                AirGapHostPackages.Append(partial, With);
            File.Move(partial, file, overwrite: true);
        }
        finally
        {
            File.Delete(partial);
        }
    }

    /// <returns>The names of the loaded images.</returns>
    /// <exception cref="CpctlException">Exit code 2: the file is not an image archive. Failed (1): ctr is missing or failed.</exception>
    public async Task<IReadOnlyList<string>> LoadAsync(string file, CancellationToken cancellationToken)
    {
        var images = ImagesIn(file);
        await CtrAsync(["images", "import", file], $"{file} can't be loaded", cancellationToken);

        // Also tag each image with its digest, because pods may refer to it; a pull does this, but an import does not. Skip a tag that has
        // several digests in the archive, because containerd keeps only one of those images.
        foreach (var named in images.GroupBy(image => image.Name, StringComparer.Ordinal))
        {
            if (named.Distinct().ToList() is not [(var name, { } digest)])
                continue;
            var pinned = $"{ImageName.Repository(name)}@{digest}";
            if (pinned != name)
                await CtrAsync(["images", "tag", "--force", "--", name, pinned], $"{name} of {file} can't be loaded", cancellationToken);
        }

        return [.. images.Select(image => image.Name)];
    }

    /// <exception cref="CpctlException">Exit code 2: the file can't be read, or is not an archive of named images.</exception>
    public static IReadOnlyList<(string Name, string? Digest)> ImagesIn(string file)
    {
        try
        {
            using var stream = File.OpenRead(file);
            using var tar = new TarReader(stream);
            while (TarEntryReader.NextEntry(tar) is { } entry)
            {
                if (entry is not { Name: "index.json", DataStream: { Length: <= LargestIndex } index })
                    continue;
                using var text = new MemoryStream();
                index.CopyTo(text);
                return Images(StrictJson.Parse(text.ToArray()));
            }

            throw new InvalidDataException("it has no index.json");
        }
        catch (Exception e)
            when (e is IOException or UnauthorizedAccessException or ArgumentException or InvalidDataException or JsonException)
        {
            throw new CpctlException(
                ExitCode.BadInput,
                $"{file} is no archive of images",
                e.Message,
                "Give a file that `cpctl images save` wrote, or the image of a release; a compressed one unpacked.",
                e
            );
        }
    }

    private static List<(string Name, string? Digest)> Images(JsonNode? index)
    {
        var images =
            from image in ((index as JsonObject)?["manifests"] as JsonArray ?? []).OfType<JsonObject>()
            let name = Text((image["annotations"] as JsonObject)?["io.containerd.image.name"])
            where name is not null
            select (name, Text(image["digest"]));
        return images.ToList() is { Count: > 0 } found ? found : throw new InvalidDataException("its index.json names no image");
    }

    private static string? Text(JsonNode? node) => node?.GetValueKind() == JsonValueKind.String ? node.GetValue<string>() : null;

    private async Task CtrAsync(IReadOnlyList<string> arguments, string failure, CancellationToken cancellationToken)
    {
        if (await cri.VersionAsync(cancellationToken) is { RuntimeName: not "containerd" } other)
        {
            throw new CpctlException(
                ExitCode.Failed,
                failure,
                $"this machine's container runtime is {other.RuntimeName}, and cpctl can do this only with containerd",
                "Use the runtime's own commands for archives of images. `cpctl images pull` works with every runtime."
            );
        }

        var ctr = host.FindProgram("ctr")
            ?? throw new CpctlException(
                ExitCode.Failed,
                failure,
                "there is no program ctr, which comes with containerd",
                "Install containerd's package."
            );
        if (IsDryRun)
            return;
        var run = await ProgramRunResult.RunAsync(
            ctr,
            ["--address", paths.RuntimeSocket, "--namespace", Namespace, .. arguments],
            cancellationToken
        );
        if (run.ExitCode == 0)
            return;
        throw new CpctlException(ExitCode.Failed, failure, run.Error.Trim(), "Remedy what ctr says, and run the same command again.");
    }
}
