using Cpctl.Api.Contract.Resources;
using Cpctl.Machines.Configuration;
using CsCheck;
using Tomlyn;
using Tomlyn.Model;

namespace Cpctl.Machines.Tests.Configuration;

[Trait("Category", "Unit")]
public sealed class ContainerdConfigTests
{
    private const string Cri = "plugins/io.containerd.grpc.v1.cri";

    private const string Own = """
        # The machine's own.
        version = 2
        disabled_plugins = ["aufs"]
        [plugins."io.containerd.grpc.v1.cri"]
          sandbox_image = "own/pause:1"
          [plugins."io.containerd.grpc.v1.cri".cni]
            bin_dir = "/usr/lib/cni"
            conf_dir = "/etc/cni/net.d"
        """;

    private static readonly ContainerdSpec Spec = new() { SandboxImage = "pool/pause:2", CgroupDriver = "systemd" };

    [Theory]
    [InlineData(null, $"{Cri}/sandbox_image", "pool/pause:2")]
    [InlineData(null, $"{Cri}/containerd/runtimes/runc/runtime_type", "io.containerd.runc.v2")]
    [InlineData(Own, $"{Cri}/sandbox_image", "pool/pause:2")]
    [InlineData(Own, $"{Cri}/containerd/runtimes/runc/options/SystemdCgroup", true)]
    [InlineData(Own, $"{Cri}/registry/config_path", "/etc/containerd/certs.d")]
    [InlineData($"{Own}\n[plugins.'io.containerd.grpc.v1.cri'.registry.mirrors.a]\nendpoint = []", $"{Cri}/registry/config_path", null)]
    [InlineData($"{Own}\n[plugins.'io.containerd.grpc.v1.cri'.registry.configs.a.tls]\nca_file = 'a'", $"{Cri}/registry/config_path", null)]
    [InlineData(
        $"{Own}\n[plugins.'io.containerd.grpc.v1.cri'.registry.configs.a.auth]\nusername = 'a'",
        $"{Cri}/registry/config_path",
        "/etc/containerd/certs.d"
    )]
    [InlineData(
        "version = 3\n[plugins.'io.containerd.cri.v1.images'.registry]\nconfig_path = '/etc/containerd/certs.d:/etc/docker/certs.d'",
        "plugins/io.containerd.cri.v1.images/registry/config_path",
        "/etc/containerd/certs.d"
    )]
    [InlineData("disabled_plugins = []", $"{Cri}/sandbox_image", "pool/pause:2")]
    [InlineData("version = 4", "plugins/io.containerd.cri.v1.images/pinned_images/sandbox", "pool/pause:2")]
    [InlineData("version = 3", "plugins/io.containerd.cri.v1.images/pinned_images/sandbox", "pool/pause:2")]
    [InlineData("version = 3", "plugins/io.containerd.cri.v1.runtime/containerd/runtimes/runc/options/SystemdCgroup", true)]
    public void Merge_PutsSettingsWhereTheFilesVersionHasThem(string? own, string path, object? expected)
    {
        var merged = ContainerdConfig.Merge(own, Spec);

        Assert.Equal(expected, At(merged, path));
        Assert.Equal((false, true), (ContainerdConfig.HasSystemdCgroups(own), ContainerdConfig.HasSystemdCgroups(merged)));
    }

    [Fact]
    public void Merge_Config_ReplacesValuesAndKeepsTheirNeighbours()
    {
        var merged = ContainerdConfig.Merge(Own, new() { Config = "[plugins.'io.containerd.grpc.v1.cri'.cni]\nbin_dir = '/opt/cni/bin'" });

        Assert.Equal("/opt/cni/bin", At(merged, $"{Cri}/cni/bin_dir"));
        Assert.Equal("/etc/cni/net.d", At(merged, $"{Cri}/cni/conf_dir"));
        Assert.Equal("aufs", Assert.Single((TomlArray)At(merged, "disabled_plugins")!));
    }

    [Fact]
    public void Merge_FileThatHasTheSettings_StaysWithItsComments()
    {
        var own = $"# Mine.\n{ContainerdConfig.Merge(Own, Spec)}";

        Assert.Equal(own, ContainerdConfig.Merge(own, Spec));
    }

    [Fact]
    public void Merge_PoolRaisesTheVersion_MovesItsSettingsAndNeverDropsTheMachines()
    {
        var spec = Spec with { Config = "version = 3" };

        Assert.Equal("pool/pause:2", At(ContainerdConfig.Merge(null, spec), "plugins/io.containerd.cri.v1.images/pinned_images/sandbox"));
        Assert.Throws<TomlException>(() => ContainerdConfig.Merge(Own, spec));
    }

    [Fact]
    public void Merge_FileOfVersion1_IsRefused() =>
        Assert.Throws<TomlException>(() => ContainerdConfig.Merge("[plugins.cri]\nsandbox_image = 'a'", Spec));

    /// <summary>The operator parses what people write: any other exception would stop every pool.</summary>
    [Fact]
    public void Problem_OfAnyText_IsAnAnswer() =>
        Gen.OneOf(
                "a",
                "a.b",
                " = ",
                "[",
                "]",
                "{",
                "}",
                ",",
                ".",
                "\n",
                "'",
                "\"",
                "\\u",
                "1",
                "0x",
                "99999999999999999999",
                "1979-13-45",
                "[a]\n",
                "[[a]]\n",
                "a = 1\n"
            )
            .Array[0, 10]
            .Seeded()
            .Sample(parts => _ = ContainerdConfig.Problem(string.Concat(parts)), iter: 2000);

    [Theory]
    [InlineData("a = ", "[", "")]
    [InlineData("a = ", "{a = ", "")]
    [InlineData("", "a.", "a = 1")]
    [InlineData("[", "a.", "a]")]
    public void Problem_NestedWithoutEnd_DoesNotOverflowTheStack(string before, string level, string after) =>
        Assert.NotNull(ContainerdConfig.Problem(before + string.Concat(Enumerable.Repeat(level, 65_000 / level.Length)) + after));

    private static object? At(string toml, string path) =>
        path.Split('/')
            .Aggregate((object?)TomlSerializer.Deserialize<TomlTable>(toml, ContainerdTomlContext.Default), (table, key) =>
                table is TomlTable inner && inner.TryGetValue(key, out var value) ? value : null
            );
}
