using System.Security.Cryptography;
using Cpctl.Api.Contract;
using Cpctl.Workstation.Hosts;
using Cpctl.Workstation.Ssh;

namespace Cpctl.Workstation.Tests.Ssh;

/// <summary>The session's protocol against this machine's real sh. A script takes the place of ssh and sudo.</summary>
[Trait("Category", "Unit")]
public sealed class SshSessionTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("cpctl-ssh-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData("it's")]
    [InlineData("\"$(echo ran)\" `echo ran` $HOME *")]
    [InlineData("'; exit 7; '")]
    [InlineData("-n two\n)\nlines\\")]
    [InlineData("")]
    public async Task Run_AnyArgument_StaysText(string argument)
    {
        using var session = await OpenAsync();

        var result = await session.RunAsync(new RemoteScript("printf '<%s>' \"$@\"", argument), Cancellation);

        Assert.Equal(new RemoteScriptResult(0, $"<{argument}>\n", ""), result);
    }

    [Fact]
    public async Task Run_InputThatTheScriptLeavesUnread_IsNotExecuted()
    {
        using var session = await OpenAsync();
        var input = string.Concat(Enumerable.Repeat("echo executed\n", 100_000));

        var failed = await session.RunAsync(new RemoteScript("echo no >&2; false; echo continued").With(input), Cancellation);
        var next = await session.RunAsync(new RemoteScript("wc -c").With(input), Cancellation);

        Assert.Equal(new RemoteScriptResult(1, "", "no\n"), failed);
        Assert.Equal(new RemoteScriptResult(0, $"{input.Length}\n", ""), next);
    }

    [Fact]
    public async Task Run_TheShellEnds_ReportsADroppedConnectionFromThenOn()
    {
        using var session = await OpenAsync();

        var first = await Assert.ThrowsAsync<CpctlException>(() => session.RunAsync(new RemoteScript("kill $$"), Cancellation));
        var later = await Assert.ThrowsAsync<CpctlException>(() => session.RunAsync(new RemoteScript("true"), Cancellation));

        Assert.Equal((ExitCode.Unreachable, ExitCode.Unreachable), (first.Code, later.Code));
    }

    [Fact]
    public async Task Receive_AnotherChecksum_LeavesNoFile()
    {
        using var session = await OpenAsync();
        var (target, hash) = (Path.Combine(_folder.FullName, "in", "file"), Convert.ToHexStringLower(SHA256.HashData("whole"u8)));
        var receive = HostScripts.Named("receive", target, "600", hash);

        Assert.Equal(1, (await session.RunAsync(receive.With("who"), Cancellation)).ExitCode);
        Assert.Empty(Directory.GetFiles(Path.GetDirectoryName(target)!));
        Assert.Equal(0, (await session.RunAsync(receive.With("whole"), Cancellation)).ExitCode);
        Assert.Equal("whole", await File.ReadAllTextAsync(target, Cancellation));
    }

    [Fact]
    public async Task Receive_AUrl_IsCheckedAgainstTheChecksumBesideIt()
    {
        using var session = await OpenAsync();
        var (source, target) = (Path.Combine(_folder.FullName, "source"), Path.Combine(_folder.FullName, "target"));
        var receive = HostScripts.Named("receive", target, "755", "", new Uri(source).AbsoluteUri);
        await File.WriteAllTextAsync($"{source}.sha256", $"{Convert.ToHexStringLower(SHA256.HashData("whole"u8))}  source\n", Cancellation);

        await File.WriteAllTextAsync(source, "other", Cancellation);
        Assert.Contains("checksum", (await session.RunAsync(receive, Cancellation)).Error, StringComparison.Ordinal);
        await File.WriteAllTextAsync(source, "whole", Cancellation);
        Assert.Equal(0, (await session.RunAsync(receive, Cancellation)).ExitCode);
        Assert.Equal("whole", await File.ReadAllTextAsync(target, Cancellation));
    }

    [Theory]
    [InlineData("-oProxyCommand=x")]
    [InlineData("a$(b)")]
    [InlineData("a'b")]
    [InlineData("`a`@host")]
    [InlineData("@host")]
    public void Target_TextThatSshCouldInterpret_IsRefused(string text) => Assert.NotNull(SshTarget.Parse(text).Problem);

    [Theory]
    [InlineData("sudo: a password is required", "sudo asks for a password or a terminal")]
    [InlineData("sudo-rs: interactive authentication is required", "sudo asks for a password or a terminal")]
    [InlineData("System is booting up. Unprivileged users are not permitted to log in yet.", SshErrorTranslator.Booting)]
    public void NotConnected_ByWhatWasPrinted(string printed, string what) =>
        Assert.Equal(what, SshErrorTranslator.NotConnected(printed).What);

    /// <summary>The real ssh reads the configuration, and connects to nothing.</summary>
    [Theory]
    [InlineData("none", 0, "")]
    [InlineData("admin@192.0.2.1:2222", 1, "'-l' 'admin' '-p' '2222'")]
    [InlineData("[2001:db8::1]", 1, "'--' '2001:db8::1'")]
    [InlineData("first,second", 2, "[%%h]:%%p")]
    public async Task JumpHosts_OfTheConfiguration_EachGetOurOptions(string jumps, int hops, string part)
    {
        var options = new SshOptions(Path.Combine(_folder.FullName, "config"), AcceptsNewKeys: true);
        await File.WriteAllTextAsync(options.ConfigFile!, $"Host inner\n  ProxyJump {jumps}\n", Cancellation);

        var route = string.Concat(await ProxyJumpTranslator.ArgumentsAsync(new SshTarget("inner"), options, Cancellation));

        Assert.Equal(hops, route.Split("-oStrictHostKeyChecking=accept-new").Length - 1);
        Assert.Contains(part, route, StringComparison.Ordinal);
    }

    private async Task<SshSession> OpenAsync()
    {
        var ssh = $"printf 'a banner'; echo 'error: noise' >&2; PATH={_folder.FullName}:$PATH exec sh";
        var options = await TestScript.WriteSshAsync(_folder.FullName, ssh);
        return await SshSession.OpenAsync(new SshTarget("host"), options, TimeProvider.System, Cancellation);
    }
}
