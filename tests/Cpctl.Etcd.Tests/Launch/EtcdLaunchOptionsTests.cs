using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Launch;
using Cpctl.Etcd.Versions;

namespace Cpctl.Etcd.Tests.Launch;

[Trait("Category", "Unit")]
public sealed class EtcdLaunchOptionsTests
{
    private static readonly MemberIdentity Identity = new(
        "cp1",
        "aa",
        "bb",
        2,
        "cp1=https://h:2380",
        MemberIdentity.StateExisting,
        "tok",
        "https://h:2380"
    );

    [Fact]
    public void Parse_Everything_BothSpellings()
    {
        var options = EtcdLaunchOptions.Parse([
            "--data-dir=/d",
            "--identity",
            "/i",
            "--wait-ports=2379,2380",
            "--wait-timeout",
            "7",
            "--",
            "etcd",
            "--name=x",
            "--",
        ]);

        Assert.Equal(("/d", "/i", TimeSpan.FromSeconds(7)), (options.DataDirectory, options.IdentityFile, options.WaitTimeout));
        Assert.Equal([2379, 2380], options.WaitPorts);
        Assert.Equal(["etcd", "--name=x", "--"], options.Command);
    }

    [Theory]
    [InlineData("")]
    [InlineData("--data-dir /d --identity /i --")]
    [InlineData("--data-dir /d -- etcd")]
    [InlineData("--data-dir /d --identity /i --wait-ports x -- etcd")]
    [InlineData("--data-dir /d --identity /i --wait-ports 70000 -- etcd")]
    [InlineData("--data-dir /d --identity /i --wait-timeout -1 -- etcd")]
    [InlineData("--data-dir /d --identity /i --nonsense 1 -- etcd")]
    [InlineData("--data-dir")]
    public void Parse_Wrong_SaysWhat(string line) =>
        Assert.NotEmpty(
            Assert.Throws<FormatException>(() => EtcdLaunchOptions.Parse(line.Split(' ', StringSplitOptions.RemoveEmptyEntries))).Message
        );

    [Fact]
    public void CommandFor_Identity_IsAddedAfterTheRenderedArguments()
    {
        var options = EtcdLaunchOptions.Parse(["--data-dir=/d", "--identity=/i", "--", "etcd", "--snapshot-count=1"]);

        Assert.Equal(
            [
                "etcd",
                "--snapshot-count=1",
                "--data-dir=/d",
                "--name=cp1",
                "--initial-advertise-peer-urls=https://h:2380",
                "--initial-cluster=cp1=https://h:2380",
                "--initial-cluster-state=existing",
                "--initial-cluster-token=tok",
            ],
            EtcdLauncher.CommandFor(options, Identity)
        );
    }

    [Fact]
    public void CommandFor_IdentityThatSkipsTheContentCheck_HasItOff()
    {
        var options = EtcdLaunchOptions.Parse([
            "--data-dir=/d",
            "--identity=/i",
            "--",
            "etcd",
            .. EtcdFlags.For(ReleaseVersion.Parse("3.5.30"), new EtcdSpec()),
        ]);

        Assert.Contains("--experimental-initial-corrupt-check=true", EtcdLauncher.CommandFor(options, Identity));
        Assert.Contains(
            "--experimental-initial-corrupt-check=false",
            EtcdLauncher.CommandFor(options, Identity with { SkipsContentCheck = true })
        );
    }
}
