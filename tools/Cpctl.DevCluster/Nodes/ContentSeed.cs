using Cpctl.DevCluster.Engine;
using Cpctl.DevCluster.Images;
using Cpctl.DevCluster.Processes;
using DotNet.Testcontainers.Configurations;

namespace Cpctl.DevCluster.Nodes;

/// <summary>
/// A containerd folder that has every image of a release imported and unpacked, made once. A new node gets it by hard links, because
/// containerd never changes the content and the layers it has stored: half a second instead of ten, one copy on disk and in the page cache.
/// </summary>
internal sealed class ContentSeed(string folder)
{
    private const int Kept = 6;

    /// <summary>Serializes the creation of the prepared containerd folder, which clusters that start at the same time share.</summary>
    private static readonly SemaphoreSlim Making = new(1, 1);

    private static string Root => Path.Combine(DevPaths.State, "seeds");

    public static async Task<ContentSeed> PrepareAsync(Toolchain toolchain, Progress progress, CancellationToken cancellationToken)
    {
        // Use the oldest containerd to write the seed, so that every node system can read it.
        toolchain = await toolchain.OnAsync(NodeSystem.Default, progress, cancellationToken);
        await Making.WaitAsync(cancellationToken);
        try
        {
            return await FindOrMakeAsync(toolchain, progress, cancellationToken);
        }
        finally
        {
            Making.Release();
        }
    }

    private static async Task<ContentSeed> FindOrMakeAsync(Toolchain toolchain, Progress progress, CancellationToken cancellationToken)
    {
        var hash = Fingerprint.OfText(toolchain.NodeImage + Fingerprint.OfFiles(toolchain.Images.Select(image => image.Path)));
        var seed = Path.Combine(Root, hash);
        if (Directory.Exists(seed))
        {
            Directory.SetLastAccessTimeUtc(seed, TimeProvider.System.GetUtcNow().UtcDateTime);
            return new ContentSeed(seed);
        }
        await progress.StepAsync("importing images into a disk that nodes start from", () => MakeAsync(toolchain, seed, cancellationToken));
        await RemoveOldAsync(cancellationToken);
        return new ContentSeed(seed);
    }

    public async Task LinkIntoAsync(string target, CancellationToken cancellationToken)
    {
        await new Command("cp", "-al", folder, target).OutputAsync(cancellationToken);
        // containerd modifies its databases, so replace their hard links with copies.
        foreach (
            var database in Directory.EnumerateFiles(
                target,
                "*.db",
                new EnumerationOptions { RecurseSubdirectories = true, MaxRecursionDepth = 1 }
            )
        )
        {
            var copy = database + ".copy";
            File.Copy(database, copy);
            File.Move(copy, database, overwrite: true);
        }
    }

    private static async Task MakeAsync(Toolchain toolchain, string seed, CancellationToken cancellationToken)
    {
        var work = $"{seed}.{Environment.ProcessId}";
        Directory.CreateDirectory(work);
        try
        {
            await ImportAsync(toolchain, work, cancellationToken);
            Directory.Move(work, seed);
        }
        catch (IOException) when (Directory.Exists(seed))
        {
            // The test program of another lane was faster.
        }
        finally
        {
            await new Command("rm", "-rf", work).RunAsync(CancellationToken.None);
        }
    }

    private static async Task ImportAsync(Toolchain toolchain, string target, CancellationToken cancellationToken)
    {
        var archives = Path.GetDirectoryName(toolchain.Images[0].Path)!;
        var name = "cpctl-seed-" + Path.GetFileName(target);
        var container = NodeContainer
            .WithPrivileges(ContainerEngine.NewContainer(toolchain.NodeImage))
            .WithName(name)
            .WithCreateParameterModifier(parameters => (parameters.HostConfig!.NetworkMode, parameters.StopSignal) = ("none", "SIGTERM"))
            .WithEntrypoint("containerd")
            .WithBindMount(target, "/var/lib/containerd")
            .WithBindMount(archives, archives, AccessMode.ReadOnly)
            .Build();
        try
        {
            await container.StartAsync(cancellationToken);
            await new ContainerExec(
                container.Id,
                [
                    "bash",
                    "-c",
                    "for i in $(seq 100); do ctr version >/dev/null 2>&1 && break; sleep 0.1; done; "
                        + "for f in \"$@\"; do ctr -n k8s.io images import \"$f\" || exit 1; done",
                    "import",
                    .. toolchain.Images.Select(image => image.Path),
                ]
            ).OutputAsync(cancellationToken);
            await container.StopAsync(cancellationToken);
        }
        finally
        {
            await ContainerEngine.RemoveAsync(name, CancellationToken.None);
        }
    }

    private static async Task RemoveOldAsync(CancellationToken cancellationToken)
    {
        var old = new DirectoryInfo(Root).EnumerateDirectories().OrderByDescending(seed => seed.LastAccessTimeUtc).Skip(Kept);
        foreach (var seed in old)
            await new Command("rm", "-rf", seed.FullName).RunAsync(cancellationToken);
    }
}
