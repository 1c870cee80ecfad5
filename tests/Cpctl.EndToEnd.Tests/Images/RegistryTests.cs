using System.Text.Json.Nodes;
using Cpctl.DevCluster.Clusters;
using Cpctl.DevCluster.Images;
using Cpctl.DevCluster.Installation;
using Cpctl.DevCluster.Nodes;
using Cpctl.EndToEnd.Tests.Machines;

namespace Cpctl.EndToEnd.Tests.Images;

/// <summary>
/// Installs nodes that have no images. One pulls them from a registry, although another package's kubelet runs on it. The other loads them
/// from an archive that the first one saved.
/// </summary>
[Collection(FreshNodes.Collection)]
[Trait("Category", "Nodes")]
public sealed class RegistryTests(FreshNodes nodes)
{
    private const string Archive = "/var/lib/cpctl/images.tar";

    [Fact]
    [Trait("Category", "Full")]
    public async Task Images_PulledWithAPassword_InstallANode_AndTheirArchiveFillsAnother()
    {
        using var cluster = new RegistryCluster(nodes.Toolchain);
        await cluster.RunAsync(async () =>
        {
            var first = await cluster.AddNodeAsync("cp1");
            await PackagedKubelet.RunAsync(first);
            await cluster.Installer.BootstrapAsync(first, cancellationToken: Cancellation);
            var images = await ListAsync(first);
            Assert.All(images, image => Assert.StartsWith("sha256:", (string?)image!["digest"], StringComparison.Ordinal));
            Assert.Matches(
                $@"{ImageNames.Repository} +https://{cluster.Registry.Address} +yes +ControlPlane",
                await first.BashAsync("cpctl node describe cp1 | tee /var/log/tests/node-describe")
            );
            await first.BashAsync($"cpctl images save {Archive} | tee /var/log/tests/images-save");

            var second = await cluster.AddNodeAsync("cp2");
            await second.BashAsync($"ip route add unreachable {cluster.Registry.Address}");
            File.Move(first.Disks.Here(Archive), second.Disks.Here(Archive));
            await second.WriteFileAsync(
                ControlPlaneFile.Path,
                await first.ReadFileAsync(ControlPlaneFile.Path, Cancellation),
                Cancellation
            );
            await second.BashAsync($"cpctl images load {Archive} | tee /var/log/tests/images-load; rm {Archive}");
            Assert.Equal(images.Select(Name), (await ListAsync(second)).Select(Name));

            // The archive names the images by their tags, and the kubelet asks for a digest where a pod names one.
            var pinned = string.Join(' ', images.Select(image => $"--also {Name(image)}@{(string?)image!["digest"]}"));
            Assert.Equal(2 * images.Count, (await ListAsync(second, pinned)).Count);
            await FollowsAsync(first);
        });
    }

    /// <summary>Asserts that a registry mirror added to the spec reaches the node without a login and without a new revision.</summary>
    private static async Task FollowsAsync(Node node)
    {
        const string mirror = "http://mirror.example.org/proxy";
        var edit = new ControlPlaneEdit(node);
        var before = await edit.RevisionsAsync(Cancellation);
        await edit.PatchAsync(
            new JsonObject
            {
                ["registries"] = new JsonArray(new JsonObject { ["host"] = "docker.io", ["mirrors"] = new JsonArray(mirror) }),
            },
            Cancellation
        );
        // The development registry is no longer in the list.
        await node.BashAsync(
            $"for i in $(seq 300); do grep -q mirror.example.org/v2/proxy /etc/containerd/certs.d/docker.io/hosts.toml && "
                + $"[ ! -e {ImageRegistry.MirrorFolder} ] && exit 0; sleep 0.1; done; ls -R /etc/containerd/certs.d; exit 1"
        );

        Assert.Equal(before.Select(one => one.Target), (await edit.RevisionsAsync(Cancellation)).Select(one => one.Target));
    }

    /// <summary>Returns the items of `cpctl images list`, and asserts that every image is present on the node.</summary>
    private static async Task<JsonArray> ListAsync(Node node, string options = "")
    {
        var images = JsonNode.Parse(
            await node.BashAsync($"cpctl images list --config {ControlPlaneFile.Path} {options} -o json | tee /var/log/tests/images-list")
        )!["items"]!.AsArray();
        Assert.All(images, image => Assert.True((bool?)image!["present"], (string?)image["image"]));
        return images;
    }

    private static string? Name(JsonNode? image) => (string?)image!["image"];
}
