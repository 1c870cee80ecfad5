using Cpctl.DevCluster;
using Cpctl.DevCluster.Packages;
using Cpctl.DevCluster.Processes;
using Cpctl.NodeLocal.Images;

namespace Cpctl.Dev.Tests.Packages;

/// <summary>Packages around a small program, read and installed by dpkg and rpm below a folder of their own.</summary>
[Trait("Category", "Unit")]
public sealed class PackageTests : IDisposable
{
    private static readonly SourceCommit Commit = new(
        "5f1e5f1e5f1e",
        DateTimeOffset.FromUnixTimeSeconds(1_700_000_000),
        "A <a@example.org>"
    );

    /// <summary>Files of an installed control plane, which package operations must leave alone.</summary>
    private static readonly string[] ControlPlane =
    [
        "etc/kubernetes/manifests/etcd-r1.yaml",
        "etc/kubernetes/pki/ca.key",
        "var/lib/cpctl/bin/cpctl",
        "var/lib/cpctl/journal/agent.jsonl",
        "var/lib/etcd/member/snap/db",
        "var/lib/kubelet/cpctl.env",
    ];

    private static readonly string[] Installed =
    [
        "usr/bin/cpctl",
        "usr/bin/kubectl-cpctl",
        "usr/share/bash-completion/completions/cpctl",
        "usr/share/cpctl/image-digest",
        "usr/share/cpctl/image.tar",
        "usr/share/fish/vendor_completions.d/cpctl.fish",
        "usr/share/man/man1/cpctl.1.gz",
    ];

    private readonly DirectoryInfo _folder = TemporaryFolder.Create();

    private string Root => Path.Combine(_folder.FullName, "root");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task Deb_InstalledUpgradedAndPurged_LeavesAControlPlaneAsItIs()
    {
        var old = await DebianPackage.WriteAsync(Content("0.1.0"), _folder.FullName, Cancellation);
        var next = await DebianPackage.WriteAsync(Content("0.2.0"), _folder.FullName, Cancellation);
        var name = await RunAsync("dpkg-deb", "--show", "--showformat", "${Package} ${Version} ${Architecture}", old);
        Assert.Equal($"cpctl 0.1.0-1 {MachineArchitecture.Host.Name}", name);
        Assert.Contains("libc6 (>= 2.", await RunAsync("dpkg-deb", "--field", old, "Depends"), StringComparison.Ordinal);
        await PrepareDpkgAsync();

        await HoldsAsync(
            () => DpkgAsync("--install", old),
            () => DpkgAsync("--install", next),
            () => DpkgAsync("--remove", "cpctl"),
            () => DpkgAsync("--install", next),
            () => DpkgAsync("--purge", "cpctl")
        );
        Assert.True(File.Exists(Path.Combine(Root, "var/lib/dpkg/status")));
    }

    /// <summary>By a power cut between unpacking and configuring, and by a package of which only a part has arrived.</summary>
    [Fact]
    public async Task Deb_UpgradeInterrupted_LeavesAControlPlaneAndACommandAndGoesOn()
    {
        var old = await DebianPackage.WriteAsync(Content("0.1.0"), _folder.FullName, Cancellation);
        var next = await DebianPackage.WriteAsync(Content("0.2.0"), _folder.FullName, Cancellation);
        var part = Path.Combine(_folder.FullName, "part.deb");
        var whole = await File.ReadAllBytesAsync(next, Cancellation);
        await File.WriteAllBytesAsync(part, whole[..(whole.Length * 3 / 4)], Cancellation);
        await PrepareDpkgAsync();

        await HoldsAsync(
            () => DpkgAsync("--install", old),
            () => DpkgAsync("--unpack", next),
            () => DpkgAsync("--configure", "cpctl"),
            () => DpkgAsync("--install", old),
            async () =>
            {
                await Assert.ThrowsAsync<CommandException>(() => DpkgAsync("--install", part));
                Assert.True(File.Exists(Path.Combine(Root, "usr/bin/cpctl")));
            },
            () => DpkgAsync("--install", next),
            () => DpkgAsync("--purge", "cpctl")
        );
    }

    [Fact]
    public async Task Rpm_InstalledUpgradedAndErased_LeavesAControlPlaneAsItIs()
    {
        var old = await RpmPackage.WriteAsync(Content("0.1.0"), _folder.FullName, Cancellation);
        var next = await RpmPackage.WriteAsync(Content("0.2.0"), _folder.FullName, Cancellation);
        var name = await RunAsync("rpm", "--query", "--package", "--queryformat", "%{NAME} %{VERSION}-%{RELEASE} %{ARCH}", old);
        Assert.Equal($"cpctl 0.1.0-1 {MachineArchitecture.Host.Rpm}", name);
        var needs = await RunAsync("rpm", "--query", "--package", "--requires", old);
        Assert.Contains("libc.so.6(GLIBC_2.", needs, StringComparison.Ordinal);
        Assert.Contains("libssl.so.3()(64bit)", needs, StringComparison.Ordinal);

        await HoldsAsync(() => RpmAsync("--install", old), () => RpmAsync("--upgrade", next), () => RpmAsync("--erase", "cpctl"));
    }

    [Fact]
    public async Task Packages_MadeAgain_AreTheSameBytes()
    {
        Func<PackageContent, string, CancellationToken, Task<string>>[] formats =
        [
            DebianPackage.WriteAsync,
            RpmPackage.WriteAsync,
            Tarball.WriteAsync,
        ];
        foreach (var write in formats)
            Assert.Equal(await WrittenAsync(write), await WrittenAsync(write));
    }

    private async Task<byte[]> WrittenAsync(Func<PackageContent, string, CancellationToken, Task<string>> write)
    {
        var folder = _folder.CreateSubdirectory(Guid.NewGuid().ToString("N"));
        return await File.ReadAllBytesAsync(await write(Content("0.1.0"), folder.FullName, Cancellation), Cancellation);
    }

    private static PackageContent Content(string version) =>
        new(version, MachineArchitecture.Host, "/bin/true", DevPaths.Repository, Commit)
        {
            Image = (Path.Combine(DevPaths.Repository, "LICENSE"), "sha256:5f1e"),
        };

    /// <summary>Runs package operations and checks the files after each. The last one must leave nothing of the package.</summary>
    private async Task HoldsAsync(params Func<Task>[] steps)
    {
        foreach (var file in ControlPlane)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(Path.Combine(Root, file))!);
            await File.WriteAllTextAsync(Path.Combine(Root, file), file, Cancellation);
        }

        await steps[0]();
        Assert.All(Installed, file => Assert.True(Path.Exists(Path.Combine(Root, file)), file));
        foreach (var step in steps[1..])
        {
            await step();
            Assert.All(ControlPlane, file => Assert.Equal(file, File.ReadAllText(Path.Combine(Root, file))));
        }
        Assert.All(Installed, file => Assert.False(Path.Exists(Path.Combine(Root, file)), file));
    }

    private async Task PrepareDpkgAsync()
    {
        foreach (var file in new[] { "info", "updates" })
            Directory.CreateDirectory(Path.Combine(Root, "var/lib/dpkg", file));
        await File.WriteAllTextAsync(Path.Combine(Root, "var/lib/dpkg/status"), "", Cancellation);
    }

    private Task<string> DpkgAsync(string action, string package) =>
        RunAsync(
            "dpkg",
            "--root",
            Root,
            "--force-depends",
            "--force-not-root",
            "--log",
            Path.Combine(_folder.FullName, "dpkg.log"),
            action,
            package
        );

    private Task<string> RpmAsync(string action, string package) => RunAsync("rpm", "--root", Root, "--nodeps", action, package);

    private static async Task<string> RunAsync(string program, params string[] arguments) =>
        (await new Command(program, arguments).RunAsync(Cancellation)).EnsureSuccess().Output;
}
