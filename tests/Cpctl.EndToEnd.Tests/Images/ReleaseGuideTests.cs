using System.Text.Json.Nodes;
using Cpctl.DevCluster.Clusters;
using Cpctl.DevCluster.Images;
using Cpctl.DevCluster.Installation;
using Cpctl.DevCluster.Nodes;
using Cpctl.DevCluster.Processes;
using Cpctl.EndToEnd.Tests.FromWorkstation;

namespace Cpctl.EndToEnd.Tests.Images;

/// <summary>Tests each way in which docs/install.md and docs/air-gapped.md put a release onto machines.</summary>
[Collection(FreshNodes.Collection)]
[Trait("Category", "Nodes")]
[Trait("Category", "Full")]
public sealed class ReleaseGuideTests(FreshNodes nodes)
{
    private const string Password = "password-of-the-release";
    private const string Archive = "/var/lib/cpctl/images.tar";
    private const string Bootstrap = $"cpctl bootstrap --config {ControlPlaneFile.Path}";
    private const string WithCredentials = $"--registry-credentials {ImageRegistry.CredentialsPath}";

    /// <summary>
    /// Installs from the release's package and image archive, on a node that has no registry but a development image of the same version.
    /// </summary>
    [Theory]
    [InlineData("deb")]
    [InlineData("rpm")]
    public async Task Package_WithTheLoadedImage_InstallsWithoutARegistry(string format)
    {
        var release = await ReleaseFiles.GetAsync();
        await nodes.WithNodesAsync(["loaded1"], async added =>
        {
            await (format == "rpm" ? release.InstallRpmAsync(added[0]) : release.InstallPackageAsync(added[0]));
            await release.LoadImageAsync(added[0]);
            await nodes.WriteConfigurationAsync(added[0], change: WithoutImage);
            await added[0].BashAsync(Bootstrap);
            Assert.Equal($"{ReleaseFiles.Repository}:{release.Version}", await ImageAsync(added[0]));
        });
    }

    [Fact]
    public async Task Package_OnTheWorkstation_BringsItsImageToABareHost()
    {
        var release = await ReleaseFiles.GetAsync();
        await nodes.WithWorkstationAsync(async workstation =>
        {
            var root = workstation.PathOf("root");
            (await new Command("dpkg-deb", "--extract", release.Package, root).RunAsync(Cancellation)).EnsureSuccess();
            workstation.Program = Path.Combine(root, "usr/bin/cpctl");
            var host = await workstation.AddAsync("cp1", isBare: true, Cancellation);
            await workstation.WriteAsync([host], (spec, _) => spec["images"]!.AsObject().Remove("cpctl"));

            (await workstation.ApplyAsync()).Says(0, "The cluster passed `cpctl verify`.");

            Assert.Equal($"{ReleaseFiles.Repository}:{release.Version}", await ImageAsync(host));
        });
    }

    [Fact]
    public Task Package_WithTheRegistryOfTheRelease_PullsItsImageByDigest() =>
        WithRegistryAsync(ReleaseFiles.Repository, async (cluster, release) =>
        {
            var node = await AddAsync(cluster, "cp1");
            await release.InstallPackageAsync(node);
            await node.BashAsync($"{Bootstrap} {WithCredentials}");
            Assert.Equal(await PinnedAsync(node, release), await ImageAsync(node));
        });

    [Fact]
    public Task Tarball_WithACopyInAnotherRegistry_PullsTheNamedImage()
    {
        const string copy = $"{ImageNames.Repository}/copies/cpctl";
        return WithRegistryAsync(copy, async (cluster, release) =>
        {
            var node = await AddAsync(cluster, "cp1");
            await release.InstallTarballAsync(node);
            await node.BashAsync($"{Bootstrap} {WithCredentials} --image {copy}:{release.Version}");
            Assert.Equal($"{copy}:{release.Version}", await ImageAsync(node));
        });
    }

    /// <summary>
    /// Installs and joins from a saved image archive. The cluster names cpctl's image by digest, while the worker's archive names it by
    /// tag.
    /// </summary>
    [Fact]
    public Task Archive_SavedOnOneMachine_InstallsAndJoinsOthersWithoutARegistry() =>
        WithRegistryAsync(ReleaseFiles.Repository, async (cluster, release) =>
        {
            var (online, first, worker) = (await AddAsync(cluster, "cp9"), await AddAsync(cluster, "cp1"), await AddAsync(cluster, "w1"));
            await release.InstallPackageAsync(online);
            await online.BashAsync($"cpctl images pull --config {ControlPlaneFile.Path} --credentials {ImageRegistry.CredentialsPath}");
            await online.BashAsync($"cpctl images save --config {ControlPlaneFile.Path} {Archive}");
            foreach (var node in new[] { first, worker })
            {
                await node.BashAsync($"ip route add unreachable {cluster.Registry.Address}");
                await release.InstallPackageAsync(node);
                File.Copy(online.Disks.Here(Archive), node.Disks.Here(Archive));
                await node.BashAsync($"cpctl images load {Archive} && rm {Archive}");
            }

            await worker.BashAsync($"ctr -n k8s.io images ls -q | grep '^{ReleaseFiles.Repository}@' | xargs ctr -n k8s.io images rm");
            await release.LoadImageAsync(worker);

            await first.BashAsync(Bootstrap);
            Assert.Equal(await PinnedAsync(first, release), await ImageAsync(first));
            await cluster.Installer.JoinAsync(first, [worker], worker: true, Cancellation);
            Assert.Equal(2, (await first.ListAsync("nodes")).Count);
        });

    private static void WithoutImage(JsonObject file) => file["spec"]!["images"]!.AsObject().Remove("cpctl");

    private static async Task<string?> ImageAsync(Node node) => (string?)(await node.ControlPlaneAsync())["spec"]!["images"]!["cpctl"];

    private static async Task<string> PinnedAsync(Node node, ReleaseFiles release) =>
        $"{ReleaseFiles.Repository}:{release.Version}@{(await node.BashAsync("cat /usr/share/cpctl/image-digest")).Trim()}";

    /// <summary>Adds a node without images, whose configuration file leaves cpctl's image at the release's default.</summary>
    private async Task<Node> AddAsync(RegistryCluster cluster, string name)
    {
        var node = await cluster.AddNodeAsync(name);
        var registry = await cluster.Registry.SettingsAsync(Cancellation);
        await node.WriteFileAsync(ImageRegistry.CredentialsPath, ImageRegistry.Credentials(Password), Cancellation);
        await nodes.WriteConfigurationAsync(node, change: file =>
        {
            WithoutImage(file);
            file["spec"]!["registries"] = new JsonArray(registry);
        });
        return node;
    }

    /// <param name="repository">Where skopeo copies the release's image.</param>
    /// <param name="test">Runs while the registry exists.</param>
    private async Task WithRegistryAsync(string repository, Func<RegistryCluster, ReleaseFiles, Task> test)
    {
        var release = await ReleaseFiles.GetAsync();
        using var cluster = new RegistryCluster(nodes.Toolchain);
        await cluster.RunAsync(async () =>
        {
            // The registry's container sees only the folder of the toolchain's images.
            var visible = Path.Combine(Path.GetDirectoryName(nodes.Toolchain.Images[0].Path)!, "release-of-tests.tar");
            File.Copy(release.Image, visible, overwrite: true);
            await cluster.Registry.SetPasswordAsync(Password, Cancellation);
            await cluster.Registry.PushAsync([new ImageArchive($"{repository}:{release.Version}", visible)], Password, Cancellation);
            File.Delete(visible);
            await test(cluster, release);
        });
    }
}
