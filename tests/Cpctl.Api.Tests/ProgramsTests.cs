using System.ComponentModel;
using System.Diagnostics;
using Cpctl.Api.Contract;
using Cpctl.Api.Tests.Testing;
using Cpctl.NodeLocal;

namespace Cpctl.Api.Tests;

[Trait("Category", "Unit")]
public sealed class ProgramsTests : IDisposable
{
    private readonly TempDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Find_SeveralFolders_TakesTheFirstExecutableFile()
    {
        File.WriteAllText(Place("plain"), "");
        Directory.CreateDirectory(Place("folder"));
        File.CreateSymbolicLink(Place("dangling"), _folder.At("gone"));
        File.CreateSymbolicLink(Place("loop"), Place("loop"));
        File.CreateSymbolicLink(Place("link-to-plain"), Place("plain"));
        File.CreateSymbolicLink(Place("first"), "/bin/true");
        File.CreateSymbolicLink(Place("second"), "/bin/true");
        string[] folders = ["missing", "plain", "folder", "dangling", "loop", "link-to-plain", "first", "second"];

        Assert.Equal(Place("first"), ExternalPrograms.Find("tool", string.Join(':', folders.Select(_folder.At))));
    }

    [Fact]
    public void Find_RelativeFolderInPath_IsSkipped()
    {
        File.CreateSymbolicLink(Place("bin"), "/bin/true");

        Assert.Null(ExternalPrograms.Find("tool", $":.:{Path.GetRelativePath(Environment.CurrentDirectory, _folder.At("bin"))}"));
    }

    [Theory]
    [InlineData(null)]
    [InlineData("")]
    public void Find_NoPath_SearchesTheSystemFolders(string? path) =>
        Assert.EndsWith("/bin/sh", ExternalPrograms.Find("sh", path), StringComparison.Ordinal);

    [Fact]
    public void Find_PathWithoutTheSystemFolders_DoesNotSearchThem() => Assert.Null(ExternalPrograms.Find("sh", _folder.Path));

    [Fact]
    public async Task Start_ProgramBesideThisExecutable_IsNotFound()
    {
        var name = $"beside-{Guid.NewGuid():N}";
        var link = File.CreateSymbolicLink(Path.Combine(AppContext.BaseDirectory, name), "/bin/true");
        try
        {
            var refusal = Assert.Throws<Win32Exception>(() => ExternalPrograms.Start(new ProcessStartInfo(name)));

            Assert.Equal($"{name} was not found in PATH", refusal.Message);
            Assert.Equal(-1, (await ProgramRunResult.RunAsync(name, [], TestContext.Current.CancellationToken)).ExitCode);
        }
        finally
        {
            link.Delete();
        }
    }

    [Theory]
    [InlineData("systemctl", "Failed to enable unit: Transport endpoint is not connected", 0)]
    [InlineData("systemctl", "Job for kubelet.service failed", 1)]
    [InlineData("apt-get", "Connection reset by peer", 1)]
    public async Task Run_FailsOnce_RepeatsOnlySystemctlAfterALostConnection(string program, string error, int exitCode)
    {
        File.WriteAllText(_folder.At(program), $"mkdir $0.ran 2>/dev/null || exit 0; [ $LC_ALL = C ] && echo {error} >&2; exit 1");

        Assert.Equal(
            exitCode,
            (await ProgramRunResult.RunAsync("sh", [_folder.At(program)], TestContext.Current.CancellationToken)).ExitCode
        );
    }

    private string Place(string folder) => Path.Combine(Directory.CreateDirectory(_folder.At(folder)).FullName, "tool");
}
