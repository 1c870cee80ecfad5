using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Machines.Configuration;
using Cpctl.Machines.Service;
using Cpctl.TestSupport;

namespace Cpctl.Machines.Tests.Configuration;

/// <summary>The machine service on machines whose containerd or package manager is not set up as Debian's.</summary>
[Trait("Category", "Unit")]
public sealed class DistributionTests : IDisposable
{
    private const string OldCni = "[plugins.'io.containerd.grpc.v1.cri'.cni]\nbin_dir = '/a'\n";
    private const string NewCni = "[plugins.'io.containerd.cri.v1.runtime'.cni]\nbin_dir = '/a'\n";
    private const string OldSandbox = "version = 2\n[plugins.'io.containerd.grpc.v1.cri']\nsandbox_image = ";
    private readonly TestMachine _machine = new();

    public void Dispose() => _machine.Dispose();

    [Theory]
    [InlineData("", null)]
    [InlineData("--config /etc/containerd/config.toml", null)]
    [InlineData("--config /usr/share/containerd/config.toml", "containerd reads /usr/share/containerd/config.toml")]
    [InlineData("--log-level debug -c=/opt/c.toml", "copy /opt/c.toml to /etc/containerd/config.toml")]
    public Task Containerd_UnitNamesAFile_AppliesOnlyIfItIsThePools(string arguments, string? reason) =>
        GiveAsync("1.7.24~ds1", arguments, config: null, reason);

    [Theory]
    [InlineData("1.7.24~ds1", 2, OldCni, null)]
    [InlineData("1.7.24~ds1", 2, NewCni, "containerd 1 ignores")]
    [InlineData("v2.2.0", 2, OldCni, null)]
    [InlineData("v2.2.0", 3, OldCni, "has version 3 or later")]
    [InlineData("v2.2.0", 3, OldCni + NewCni, null)]
    [InlineData("v2.2.0", 3, "[plugins.'io.containerd.grpc.v1.cri']\nstream_server_port = '1'", null)]
    public Task Containerd_ConfigForAVersionOfTheFormat_AppliesOnlyWhereItIsRead(string release, int version, string config, string? reason)
    {
        _machine.Write(ContainerdConfig.Path, $"version = {version}");
        return GiveAsync(release, "", config, reason);
    }

    [Theory]
    [InlineData("1.6.20~ds1", "version = 2\n" + OldCni, "conf.d/a.toml, which overrides plugins.io.containerd.grpc.v1.cri.sandbox_image")]
    [InlineData("1.6.20~ds1", "version = 2\n[plugins.'io.containerd.internal.v1.opt']\npath = '/a'", null)]
    [InlineData("1.6.20~ds1", "version = 2\nimports = ['../config.toml', '../*/b.inc']", "more/b.inc, which overrides")]
    [InlineData("v2.1.4", "version = 2\n" + OldCni, null)]
    [InlineData("v2.1.4", OldSandbox + "'pool/pause:2'", null)]
    [InlineData("v2.1.4", OldSandbox + "'other'", "overrides")]
    [InlineData("v2.1.4", "version = 3\n[plugins.'io.containerd.cri.v1.images'.pinned_images]\nsandbox = 'other'", "overrides")]
    public Task Containerd_Imports_AppliesUnlessOneOverridesASetting(string release, string imported, string? reason)
    {
        _machine.Write(ContainerdConfig.Path, "version = 2\nimports = ['/etc/containerd/conf.d/*.toml', '/etc/none/*.toml']");
        _machine.Write("/etc/containerd/conf.d/a.toml", imported);
        _machine.Write("/etc/containerd/more/b.inc", OldSandbox + "'other'");
        return GiveAsync(release, "", config: null, reason);
    }

    [Theory]
    [InlineData("dnf-3", "dnf --assumeyes --disableexcludes=all install kubelet-1.34.3-1", "/etc/dnf/plugins/versionlock.list")]
    [InlineData("dnf5", "dnf5 --assumeyes --setopt=disable_excludes=* install kubelet-1.34.3-1", "/etc/dnf/versionlock.toml")]
    public void Packages_BothGenerationsOfDnf_UsesTheOneThatDnfRuns(string target, string install, string locks)
    {
        File.Delete(_machine.Paths.At("/usr/bin/apt-get"));
        _machine.Write("/usr/bin/dnf-3", "");
        _machine.Write("/usr/bin/dnf5", "");
        File.CreateSymbolicLink(_machine.Paths.At("/usr/bin/dnf"), target);

        var commands = KubeletPackageCommands.Of(_machine.Paths)!;

        Assert.Equal((install, locks), (string.Join(' ', commands.Install("1.34.3-1")), commands.Held[^1]));
    }

    private async Task GiveAsync(string release, string arguments, string? config, string? reason)
    {
        _machine.RunContainerd(release, arguments);
        var before = _machine.Everything;
        var containerd = new ContainerdSpec { SandboxImage = "pool/pause:2", Config = config };

        var phase = await _machine.GiveAsync(
            new MachineConfiguration
            {
                Id = "a",
                Spec = new() { Containerd = containerd },
            }
        );

        if (reason is null)
        {
            Assert.Equal((MachinePhases.Verifying, MachinePhases.Applied), (phase, await _machine.ConfirmAsync()));
            return;
        }

        Assert.Equal(MachinePhases.Failed, phase);
        Assert.Contains(reason, _machine.Status.Message, StringComparison.Ordinal);
        Assert.Equal(before, _machine.Everything);
    }
}
