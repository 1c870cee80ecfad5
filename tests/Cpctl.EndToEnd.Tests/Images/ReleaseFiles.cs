using Cpctl.DevCluster;
using Cpctl.DevCluster.Images;
using Cpctl.DevCluster.Nodes;
using Cpctl.DevCluster.Processes;

namespace Cpctl.EndToEnd.Tests.Images;

/// <summary>The files of `tools/dev release` for the checked-out commit, made once for all tests.</summary>
internal sealed class ReleaseFiles
{
    public const string Repository = $"{ImageNames.Repository}/cpctl";

    private static readonly string Folder = Path.Combine(DevPaths.Artifacts, "release-of-tests");
    private static readonly Lazy<Task<ReleaseFiles>> Made = new(MakeAsync);

    private ReleaseFiles() { }

    public string Version { get; } = Path.GetFileName(Find("cpctl-*-image.tar"))["cpctl-".Length..^"-image.tar".Length];

    public string Image { get; } = Find("cpctl-*-image.tar");

    public string Package { get; } = Find("*.deb");

    public string Rpm { get; } = Find("*.rpm");

    public string Tarball { get; } = Find("*.tar.gz");

    public static Task<ReleaseFiles> GetAsync() => Made.Value;

    /// <summary>Replaces the development build with the .deb.</summary>
    public Task InstallPackageAsync(Node node) => InstallAsync(node, Package, "dpkg --install {0}");

    /// <summary>Replaces the development build with the .rpm. Nodes have no rpm, so this machine's installs it into a folder.</summary>
    public async Task InstallRpmAsync(Node node)
    {
        var root = Path.Combine(Folder, "rpm-root");
        var files = Path.Combine(Folder, "rpm-files.tar");
        (await new Command("rpm", "--root", root, "--nodeps", "--install", Rpm).RunAsync(Cancellation)).EnsureSuccess();
        (await new Command("tar", "-C", root, "-cf", files, "usr").RunAsync(Cancellation)).EnsureSuccess();
        await InstallAsync(node, files, "tar -xf {0} -C /");
    }

    /// <summary>Replaces the development build with the tarball.</summary>
    public Task InstallTarballAsync(Node node) => InstallAsync(node, Tarball, "tar -xzf {0} -C /usr/local --strip-components 1");

    public async Task LoadImageAsync(Node node)
    {
        await node.CopyInAsync(Image, "/root/image.tar", Cancellation);
        Assert.Equal($"loaded  {Repository}:{Version}", (await node.BashAsync("cpctl images load /root/image.tar")).Trim());
    }

    private static async Task InstallAsync(Node node, string file, string command)
    {
        var copy = $"/root/{Path.GetFileName(file)}";
        await node.CopyInAsync(file, copy, Cancellation);
        await node.BashAsync($"dpkg --purge cpctl && {command.Replace("{0}", copy, StringComparison.Ordinal)}");
    }

    private static string Find(string pattern) => Directory.GetFiles(Folder, pattern).Single();

    private static async Task<ReleaseFiles> MakeAsync()
    {
        if (Directory.Exists(Folder))
            Directory.Delete(Folder, recursive: true);
        var architecture = NodeLocal.Images.MachineArchitecture.Host.Name;
        string[] arguments = ["release", "--image-repository", Repository, "--architecture", architecture, "--output", Folder];
        var release = new Command(DevPaths.Tool("dev"), arguments) { OnLine = Log.Progress.Say };
        (await release.RunAsync(CancellationToken.None)).EnsureSuccess();
        return new ReleaseFiles();
    }
}
