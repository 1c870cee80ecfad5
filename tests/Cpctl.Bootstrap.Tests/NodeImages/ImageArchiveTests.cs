using System.Formats.Tar;
using System.Text;
using Cpctl.Api.Contract;
using Cpctl.Bootstrap.NodeImages;
using Cpctl.NodeLocal.Tests;
using Cpctl.NodeLocal.Tests.Host;

namespace Cpctl.Bootstrap.Tests.NodeImages;

[Trait("Category", "Unit")]
public sealed class ImageArchiveTests : IDisposable
{
    private readonly TemporaryNode _node = new();
    private readonly FakeHost _host = new();
    private readonly FakeCri _cri = new();

    public ImageArchiveTests() => _host.ProgramFolder = _node.Paths.Root;

    public void Dispose() => _node.Dispose();

    [Fact]
    public async Task Load_Layout_NamesEachImageByItsDigestToo()
    {
        var file = Archive(
            ("oci-layout", "{}"),
            ("blobs/sha256/5f1e", "layer"),
            (
                "index.json",
                """
                {"schemaVersion": 2, "manifests": [
                  {"digest": "sha256:5f1e", "annotations": {"io.containerd.image.name": "registry.example.org/etcd:3", "org.opencontainers.image.ref.name": "3"}},
                  {"digest": "sha256:5f1f", "annotations": {"io.containerd.image.name": "registry.example.org/cpctl:0.1.0"}},
                  {"digest": "sha256:5f21", "annotations": {"io.containerd.image.name": "registry.example.org/dns@sha256:5f21"}},
                  {"digest": "sha256:5f20"}]}
                """
            )
        );
        var calls = _node.Paths.At("calls");
        var ctr = TemporaryNode.Write(_node.Paths.At("ctr"), $"#!/bin/sh\nshift 4; echo \"$*\" >> {calls}\n");
        File.SetUnixFileMode(ctr, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        _host.Programs.Add("ctr");

        Assert.Equal(
            ["registry.example.org/etcd:3", "registry.example.org/cpctl:0.1.0", "registry.example.org/dns@sha256:5f21"],
            await LoadAsync(file)
        );
        Assert.Equal(
            [
                $"images import {file}",
                "images tag --force -- registry.example.org/etcd:3 registry.example.org/etcd@sha256:5f1e",
                "images tag --force -- registry.example.org/cpctl:0.1.0 registry.example.org/cpctl@sha256:5f1f",
            ],
            await File.ReadAllLinesAsync(calls, Cancellation)
        );
    }

    [Theory]
    [InlineData("manifest.json", "[]", "no index.json")]
    [InlineData("index.json", "{}", "names no image")]
    [InlineData("index.json", "nothing", "invalid")]
    public async Task Load_OtherArchive_SaysWhichToGive(string name, string content, string why)
    {
        var error = await Assert.ThrowsAsync<CpctlException>(() => LoadAsync(Archive((name, content))));
        Assert.Equal(ExitCode.BadInput, error.Code);
        Assert.Contains(why, error.Why, StringComparison.Ordinal);
        Assert.Contains("cpctl images save", error.Remedy, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Load_NoArchive_SaysWhichToGive()
    {
        Assert.Equal(ExitCode.BadInput, (await Assert.ThrowsAsync<CpctlException>(() => LoadAsync("/nonexistent.tar"))).Code);
        Assert.Equal(ExitCode.BadInput, (await Assert.ThrowsAsync<CpctlException>(() => LoadAsync(""))).Code);
        var text = TemporaryNode.Write(_node.Paths.At("notes.txt"), new string('x', 2000));
        Assert.Equal(ExitCode.BadInput, (await Assert.ThrowsAsync<CpctlException>(() => LoadAsync(text))).Code);
    }

    [Fact]
    public async Task Save_CtrAbsentOrFailing_LeavesTheOldArchive()
    {
        var file = TemporaryNode.Write(_node.Paths.At("images.tar"), "old");
        var absent = await Assert.ThrowsAsync<CpctlException>(() => SaveAsync(file));
        Assert.Contains("containerd's package", absent.Remedy, StringComparison.Ordinal);

        File.CreateSymbolicLink(_node.Paths.At("ctr"), "/bin/false");
        _host.Programs.Add("ctr");
        Assert.Equal(ExitCode.Failed, (await Assert.ThrowsAsync<CpctlException>(() => SaveAsync(file))).Code);
        Assert.Equal("old", await File.ReadAllTextAsync(file, Cancellation));
        Assert.False(File.Exists(file + ".partial"));
    }

    [Fact]
    public async Task DryRun_NeedsCtr_ButDoesNotRunIt()
    {
        var file = Archive(("index.json", """{"manifests": [{"annotations": {"io.containerd.image.name": "example.org/etcd:3"}}]}"""));
        var archive = new ImageArchive(_host, _cri, _node.Paths) { IsDryRun = true };
        await Assert.ThrowsAsync<CpctlException>(() => archive.LoadAsync(file, Cancellation));

        File.CreateSymbolicLink(_node.Paths.At("ctr"), "/bin/false");
        _host.Programs.Add("ctr");
        await archive.SaveAsync([new NeededImage("example.org/dns:1", null, IsPresent: true)], file, Cancellation);

        Assert.Equal("example.org/etcd:3", Assert.Single(await archive.LoadAsync(file, Cancellation)));
    }

    [Fact]
    public async Task Save_OtherRuntime_SaysSo()
    {
        _cri.Name = "cri-o";
        Assert.Contains(
            "runtime is cri-o",
            (await Assert.ThrowsAsync<CpctlException>(() => SaveAsync("images.tar"))).Why,
            StringComparison.Ordinal
        );
    }

    private Task<IReadOnlyList<string>> LoadAsync(string file) => new ImageArchive(_host, _cri, _node.Paths).LoadAsync(file, Cancellation);

    private Task SaveAsync(string file) =>
        new ImageArchive(_host, _cri, _node.Paths).SaveAsync(
            [new NeededImage("registry.example.org/etcd:3", null, IsPresent: true)],
            file,
            Cancellation
        );

    private string Archive(params (string Name, string Content)[] files)
    {
        var path = _node.Paths.At("archive.tar");
        using var stream = File.Create(path);
        using var tar = new TarWriter(stream, TarEntryFormat.Ustar);
        foreach (var (name, content) in files)
        {
            tar.WriteEntry(
                new UstarTarEntry(TarEntryType.RegularFile, name) { DataStream = new MemoryStream(Encoding.UTF8.GetBytes(content)) }
            );
        }
        return path;
    }
}
