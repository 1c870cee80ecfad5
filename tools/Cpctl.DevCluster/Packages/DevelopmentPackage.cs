using Cpctl.DevCluster.Images;
using Cpctl.NodeLocal.Images;

namespace Cpctl.DevCluster.Packages;

/// <summary>The .deb that development nodes install: a development build, packaged like a release.</summary>
internal static class DevelopmentPackage
{
    private static readonly SourceCommit Source = new("none", DateTimeOffset.UnixEpoch.AddYears(50), "cpctl <development@cpctl.invalid>");

    /// <summary>How long cached packages are kept. Each build leaves one of about 50 MB.</summary>
    private static readonly TimeSpan KeptFor = TimeSpan.FromDays(7);

    /// <returns>The package in the cache.</returns>
    public static async Task<string> OfAsync(CpctlBinary cpctl, CancellationToken cancellationToken)
    {
        var folder = Directory.CreateDirectory(Path.Combine(DevPaths.Cache, "packages"));
        var path = Path.Combine(folder.FullName, $"cpctl-{cpctl.Version}-{cpctl.Hash}.deb");
        if (File.Exists(path))
            return path;
        var oldest = TimeProvider.System.GetUtcNow().UtcDateTime - KeptFor;
        foreach (var old in folder.EnumerateFiles().Where(file => file.LastWriteTimeUtc < oldest))
            old.Delete();
        var work = folder.CreateSubdirectory(Guid.NewGuid().ToString("N"));
        try
        {
            File.Move(await DebianPackage.WriteAsync(ContentOf(cpctl), work.FullName, cancellationToken), path, overwrite: true);
            return path;
        }
        finally
        {
            work.Delete(recursive: true);
        }
    }

    /// <summary>Writes a package that carries cpctl's image, like that of a release without a registry.</summary>
    /// <returns>The package in the folder.</returns>
    public static async Task<string> WithImageAsync(CpctlBinary cpctl, string folder, Progress progress, CancellationToken token)
    {
        var root = await new ImageFactory(progress, token).ProgramRootAsync();
        var recipe = ImageFactory.CpctlRecipe($"{ImageNames.WithoutRegistry}:{cpctl.Version}", root, cpctl.Path);
        var image = Path.Combine(folder, "image.tar");
        var digest = await OciArchiveWriter.WriteAsync(recipe, image, token);
        return await DebianPackage.WriteAsync(ContentOf(cpctl) with { Image = (image, digest) }, folder, token);
    }

    private static PackageContent ContentOf(CpctlBinary cpctl) =>
        new(cpctl.Version, MachineArchitecture.Host, cpctl.Path, DevPaths.Repository, Source) { IsCompressed = false };
}
