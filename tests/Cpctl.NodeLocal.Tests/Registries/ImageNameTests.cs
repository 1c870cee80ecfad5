using Cpctl.NodeLocal.Registries;

namespace Cpctl.NodeLocal.Tests.Registries;

[Trait("Category", "Unit")]
public sealed class ImageNameTests
{
    [Theory]
    [InlineData("busybox", "docker.io/library/busybox:latest")]
    [InlineData("calico/node:v3.29", "docker.io/calico/node:v3.29")]
    [InlineData("docker.io/busybox", "docker.io/library/busybox:latest")]
    [InlineData("index.docker.io/calico/node:v3.29", "docker.io/calico/node:v3.29")]
    [InlineData("Registry/cpctl:1", "Registry/cpctl:1")]
    [InlineData("localhost/cpctl:0.1.0", "localhost/cpctl:0.1.0")]
    [InlineData("registry:5000/cpctl", "registry:5000/cpctl:latest")]
    [InlineData("registry.k8s.io/etcd:3.6.13-0", "registry.k8s.io/etcd:3.6.13-0")]
    [InlineData("registry.example.org/cpctl:0.1.0@sha256:5f1e", "registry.example.org/cpctl@sha256:5f1e")]
    public void Canonical_Name_IsTheOneContainerdKeeps(string reference, string expected) =>
        Assert.Equal(expected, ImageName.Canonical(reference));
}
