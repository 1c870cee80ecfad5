using System.Security.Cryptography;
using Cpctl.Api.Contract;
using Cpctl.Bootstrap.Reset;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Tests;
using Cpctl.Workstation.Files;
using Cpctl.Workstation.Hosts;
using Cpctl.Workstation.Recover;
using Cpctl.Workstation.Tests.Hosts;

namespace Cpctl.Workstation.Tests.Recover;

/// <summary>What survey.sh concludes from a control-plane node's files. This machine's sh runs it on a temporary folder.</summary>
[Trait("Category", "Unit")]
public sealed class HostSurveyTests : IDisposable
{
    private readonly TemporaryNode _node = new();

    public HostSurveyTests()
    {
        TemporaryNode.Write(
            Paths.NodeIdentityFile,
            $$"""{"name":"cp1","ip":"10.0.0.3","role":"control-plane","clusterId":"{{Guid.Empty}}","endpoint":"lb:6443"}"""
        );
        foreach (var folder in new[] { Paths.PkiDirectory, Paths.SignersDirectory, Paths.RevisionsDirectory, Member })
            TemporaryNode.Write(Path.Combine(folder, "file"));
    }

    private NodePaths Paths => _node.Paths;

    private string Member => Path.Combine(Paths.EtcdDataDirectory, "member");

    public void Dispose() => _node.Dispose();

    [Fact]
    public async Task Survey_AResetThatStopsAfterAnyFile_IsRecognised()
    {
        Assert.False((await SurveyAsync()).IsResetting);
        TemporaryNode.Write(Paths.LeftMarker);

        foreach (var trace in CpctlNodeFiles.Of(Paths).TakeWhile(path => path != Paths.NodeIdentityFile).Where(Path.Exists))
        {
            if (Directory.Exists(trace))
                Directory.Delete(trace, recursive: true);
            else
                File.Delete(trace);
            Assert.True((await SurveyAsync()).IsResetting, trace);
        }

        Assert.False(File.Exists(Paths.LeftMarker));
    }

    [Fact]
    public async Task Survey_TheKeysAndTheDataAreOnAbsentDisks_IsNoReset()
    {
        Directory.Delete(Paths.PkiDirectory, recursive: true);
        Directory.Delete(Member, recursive: true);

        Assert.False((await SurveyAsync()).IsResetting);
    }

    [Theory]
    [InlineData("etc/fstab", "UUID=5d DATA ext4 nofail 0 2", false, true)]
    [InlineData("etc/fstab", "  /data/etcd\tDATA/\tnone\tbind", false, true)]
    [InlineData("etc/systemd/system/var-lib-etcd.mount", "[Mount]", false, true)]
    [InlineData("etc/fstab", "UUID=5d DATA ext4 nofail 0 2", true, false)]
    [InlineData("etc/fstab", "#UUID=5d DATA ext4 nofail 0 2", false, false)]
    [InlineData("etc/fstab", "UUID=5d DATA-old ext4 nofail 0 2", false, false)]
    public async Task Recovery_EtcdHasNoData_IsRefusedWhileItsDiskIsNotMounted(string file, string line, bool isMounted, bool isRefused)
    {
        Directory.Delete(Member, recursive: true);
        TemporaryNode.Write(Paths.At(file), line.Replace("DATA", Paths.EtcdDataDirectory, StringComparison.Ordinal) + "\n");
        TemporaryNode.Write(Paths.At("proc/self/mounts"), isMounted ? $"/dev/sdb {Paths.EtcdDataDirectory} ext4 rw 0 0\n" : "");

        ExitCode? expected = isRefused ? ExitCode.Refused : null;
        Assert.Equal(expected, await RefusalAsync());
    }

    [Fact]
    public async Task Recovery_EtcdsDirectoryLinksToAnAbsentDisk_IsRefused()
    {
        Directory.Delete(Paths.EtcdDataDirectory, recursive: true);
        Directory.CreateSymbolicLink(Paths.EtcdDataDirectory, Paths.At("mnt/disk/etcd"));

        Assert.Equal(ExitCode.Refused, await RefusalAsync());
    }

    [Fact]
    public async Task Survey_TheHostHasAProxy_ReportsItsSetting()
    {
        TemporaryNode.Write(Paths.At("etc/environment"), "#HTTPS_PROXY=old\nexport https_proxy=\"http://proxy:3128\"\nNO_PROXY='a,.b'");

        var facts = await SurveyAsync();

        Assert.Equal("http://proxy:3128 a,.b", $"{facts["https-proxy"]} {facts["no-proxy"]}");
    }

    [Theory]
    [InlineData("proxy", "proxy-drop-in", "containerd", "[Service]")]
    [InlineData("containerd", "containerd-config", "# Written by cpctl apply")]
    public async Task Survey_TheRuntimeDidNotRestartWithItsNewFile_ReportsAnotherSetting(
        string script,
        string fact,
        params string[] arguments
    )
    {
        Directory.CreateDirectory(Paths.At("run"));
        var change = HostScripts.Named(script, arguments).ToSubshell();

        Assert.NotEqual(0, (await RunAsync($"systemctl() {{ [ $1 != restart ]; }}\n{change}")).ExitCode);
        Assert.Equal("pending", (await SurveyAsync())[fact]);

        Assert.Equal(0, (await RunAsync($"systemctl() {{ :; }}\n{change}")).ExitCode);
        Assert.Matches("^[0-9a-f]{64}$", (await SurveyAsync())[fact]);
    }

    [Fact]
    public async Task ProxyChange_TheGateRefuses_LeavesNoFile()
    {
        var change = HostScripts.Named("proxy", "containerd", "[Service]", "gated").ToSubshell();

        Assert.Equal(3, (await RunAsync($"systemctl() {{ :; }}\ncpctl() {{ return 3; }}\n{change}")).ExitCode);

        Assert.Null((await SurveyAsync())["proxy-drop-in"]);
        Assert.Empty(Directory.GetFiles(Paths.At("etc/systemd/system/containerd.service.d")));
    }

    [Theory]
    [InlineData("")]
    [InlineData("gated")]
    public async Task ProxyChange_ToNoProxy_RemovesTheFileAndRestartsTheRuntime(string mode)
    {
        var dropIn = Paths.At("etc/systemd/system/containerd.service.d/zz-cpctl-proxy.conf");
        TemporaryNode.Write(dropIn, "[Service]");
        Directory.CreateDirectory(Paths.At("run"));
        var change = HostScripts.Named("proxy", "containerd", "", mode).ToSubshell();

        var run = await RunAsync($"systemctl() {{ echo \"$*\"; }}\ncpctl() {{ eval \"$4\"; }}\n{change}");

        Assert.Equal(0, run.ExitCode);
        Assert.Contains("restart containerd", run.Output, StringComparison.Ordinal);
        Assert.Null((await SurveyAsync())["proxy-drop-in"]);
        Assert.Empty(Directory.GetFiles(Path.GetDirectoryName(dropIn)!));
    }

    [Fact]
    public async Task Survey_Again_ReadsCpctlOnlyIfItHasChanged()
    {
        var program = Paths.At("bin/cpctl");
        TemporaryNode.Write(program, "first");
        File.SetUnixFileMode(program, FileModes.PublicDirectory);
        var first = await AgainAsync("");

        Assert.Equal("known", (await AgainAsync(first["cpctl-file"]!))["cpctl"]);
        TemporaryNode.Write(program, "other");
        Assert.Equal(Convert.ToHexStringLower(SHA256.HashData("other"u8)), (await AgainAsync(first["cpctl-file"]!))["cpctl"]);

        async Task<HostSurveyResult> AgainAsync(string file)
        {
            var run = await RunAsync($"PATH={Paths.At("bin")}:$PATH\n{HostScripts.Named("survey", "", file, "known").ToSubshell()}");
            return HostSurveyResult.Parse(run.Output, DateTimeOffset.UnixEpoch);
        }
    }

    private Task<ProgramRunResult> RunAsync(string script)
    {
        foreach (var place in new[] { "var/lib/", "etc/", "run/cpctl-", "proc/self/mounts" })
            script = script.Replace($"/{place}", $"{Paths.Root}/{place}", StringComparison.Ordinal);
        return ProgramRunResult.RunAsync("sh", ["-c", script], TestContext.Current.CancellationToken);
    }

    private async Task<ExitCode?> RefusalAsync()
    {
        var host = new RemoteHost(new HostEntry("10.0.0.1", NodeRole.ControlPlane), new SilentProgress()) { Facts = await SurveyAsync() };
        var error = Record.Exception(() => HostInventoryBuilder.RequireExamined([host]));
        return error is null ? null : Assert.IsType<CpctlException>(error).Code;
    }

    private async Task<HostSurveyResult> SurveyAsync()
    {
        var run = await RunAsync(HostScripts.Named("survey").ToSubshell());
        Assert.True(run.ExitCode == 0, run.Error);
        return HostSurveyResult.Parse(run.Output, DateTimeOffset.UnixEpoch);
    }
}
