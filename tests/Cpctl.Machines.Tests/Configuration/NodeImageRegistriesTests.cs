using Cpctl.Api.Contract.Resources;
using Cpctl.Machines.Pools;
using Cpctl.StaticPods.NodeObjects;

namespace Cpctl.Machines.Tests.Configuration;

[Trait("Category", "Unit")]
public sealed class NodeImageRegistriesTests
{
    [Theory]
    [InlineData("a=1 b=1", "", "a=1 ControlPlane, b=1 ControlPlane")]
    [InlineData("a=1 b=1", "b=2", "a=1 ControlPlane, b=2 NodePool gpu")]
    [InlineData("b=1", "a=2", "a=2 NodePool gpu, b=1 ControlPlane")]
    [InlineData("", "", "")]
    public void Merge_RegistryOfThePool_ReplacesTheClusters(string cluster, string pool, string expected)
    {
        var node = new ControlPlaneNodeSpec { Pool = "gpu", PoolRegistries = NodeImageRegistries.Write(Parse(pool)) };

        Assert.Equal(
            expected,
            string.Join(
                ", ",
                RegistrySettingOrigins
                    .Of(Parse(cluster), node)
                    .Select(one => $"{one.Registry.Host}={string.Join(' ', one.Registry.Mirrors)} {one.From}")
            )
        );
    }

    [Theory]
    [InlineData("no json")]
    [InlineData("{}")]
    [InlineData("null")]
    public void Merge_TextThatTheOperatorDidNotWrite_CountsAsNone(string text) =>
        Assert.Equal("a", Assert.Single(new NodeImageRegistries(Parse("a=1"), text).Merge()).Host);

    private static RegistrySpec[] Parse(string registries) =>
        [
            .. registries
                .Split(' ', StringSplitOptions.RemoveEmptyEntries)
                .Select(one => one.Split('='))
                .Select(one => new RegistrySpec { Host = one[0], Mirrors = [one[1]] }),
        ];
}
