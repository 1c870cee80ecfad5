using System.Text;
using Cpctl.Machines.Service;
using static Cpctl.TestSupport.MachineSpecs;

namespace Cpctl.Machines.Tests.Service;

[Trait("Category", "Unit")]
public sealed class DesiredFileListBuilderTests
{
    private const string Time = "timeServers: [a.example.org, 10.0.0.1]";
    private const string Servers = "server a.example.org iburst\nserver 10.0.0.1 iburst\nmakestep 1 3\n";

    /// <param name="has">The one file of the machine's own.</param>
    [Theory]
    [InlineData("sysctls: {vm.swappiness: '1'}", null, "/etc/sysctl.d/zz-cpctl-pool.conf 644", "vm.swappiness = 1\n")]
    [InlineData("kernelModules: [a, b]", null, "/etc/modules-load.d/cpctl-pool.conf 644", "a\nb\n")]
    [InlineData("files: [{path: /a, secret: {name: shipper, key: token}}]", null, "/a 600", Password)]
    [InlineData("files: [{path: /a, content: b, mode: '0750', restart: [c.service]}]", null, "/a 750 c.service", "b")]
    [InlineData("units: [{name: a.service, dropIns: {b.conf: c}}]", null, "/etc/systemd/system/a.service.d/b.conf 644 a.service", "c")]
    [InlineData(Time, "/etc/chrony/chrony.conf", "/etc/chrony/chrony.conf 644 chrony.service", Servers)]
    [InlineData(Time, "/etc/chrony.conf", "/etc/chrony.conf 644 chronyd.service", Servers)]
    [InlineData(
        Time,
        "/lib/systemd/system/systemd-timesyncd.service",
        "/etc/systemd/timesyncd.conf.d/zz-cpctl-pool.conf 644 systemd-timesyncd.service",
        "NTP=\nNTP=a.example.org 10.0.0.1\n"
    )]
    public void Of_OneSetting_IsOneFile(string spec, string? has, string expected, string content)
    {
        var file = Assert.Single(
            DesiredFileListBuilder.Of(ConfigurationOf(spec), path =>
                path == has ? "pool own.example.org\n  server\tother\nmakestep 1 3\n" : null
            )
        );

        Assert.Equal(expected, string.Join(' ', [file.Path, Convert.ToString((int)file.Mode!, 8), .. file.Effects.Restart]));
        Assert.EndsWith(content, Encoding.UTF8.GetString(file.Content), StringComparison.Ordinal);
    }

    [Fact]
    public void Of_TwoSettingsForOneFile_IsRefused() =>
        Assert.Throws<MachineException>(() =>
            DesiredFileListBuilder.Of(ConfigurationOf($"{Time}\nfiles: [{{path: /etc/chrony/chrony.conf, content: a}}]"), _ => "")
        );
}
