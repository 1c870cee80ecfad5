using Cpctl.Api.Contract.Resources;
using Cpctl.Machines.Configuration;
using Cpctl.Machines.Service;
using Cpctl.NodeLocal;
using Cpctl.TestSupport;
using static Cpctl.Api.Contract.Status.MachinePhases;
using static Cpctl.TestSupport.MachineSpecs;

namespace Cpctl.Machines.Tests.Service;

/// <summary>The machine service with the real apt. systemd is simulated.</summary>
[Trait("Category", "Unit")]
public sealed class OsUpdateInstallerTests : IDisposable
{
    private readonly TestMachine _machine = new();
    private readonly TestApt _apt;
    private MachineConfiguration _configuration = new();

    public OsUpdateInstallerTests() => _apt = new TestApt(_machine);

    private MachineUpdatesStatus Updates => _machine.Status.Updates!;

    public void Dispose()
    {
        _apt.Dispose();
        _machine.Dispose();
    }

    [Theory]
    [InlineData("Security", "both, fixed", "both=2 feature=1 fixed=2 held=1 kubelet=1 library=1")]
    [InlineData("All", "both, feature, fixed, library", "both=3 feature=2 fixed=2 held=1 kubelet=1 library=1")]
    public async Task Update_OfAKind_InstallsThoseButNoHeldPackageAndNoKubelet(string automatic, string pending, string installed)
    {
        await _apt.InstallAsync("both", "feature", "fixed", "held", "kubelet");
        await _apt.CheckedAsync("apt-mark", "hold", "held");
        await _apt.CheckedAsync("apt-mark", "auto", "both");
        foreach (var package in new[] { "both", "held", "kubelet" })
            await _apt.PublishAsync(TestApt.Security, package, "2");
        await _apt.PublishAsync(TestApt.Security, "fixed", "2", depends: "library");
        await _apt.PublishAsync(TestApt.Stable, "library", "1");
        await _apt.PublishAsync(TestApt.Stable, "feature", "2");
        await _apt.PublishAsync(TestApt.Stable, "both", "3");

        await ConfigureAsync(automatic);
        Assert.Equal((pending, null), (Updates.Packages, Updates.Problem));
        Assert.Equal("both=1 feature=1 fixed=1 held=1 kubelet=1", await _apt.InstalledAsync());

        Assert.Equal(Verifying, await UpdateAsync());
        Assert.Equal(Applied, await _machine.ConfirmAsync());
        Assert.Equal((installed, 0, 0), (await _apt.InstalledAsync(), Updates.Pending, _machine.Reboots));
        Assert.Equal("held\n", await _apt.CheckedAsync("apt-mark", "showhold"));
        Assert.Equal("both\nlibrary\n", await _apt.CheckedAsync("apt-mark", "showauto"));
    }

    [Fact]
    public async Task Update_WithANewKernel_NeedsNoMirrorAndAsksForAReboot()
    {
        await _apt.InstallAsync("linux-image-amd64");
        await _apt.PublishAsync(TestApt.Security, "linux-image-6.1.0-2-amd64", "1");
        await _apt.PublishAsync(TestApt.Security, "linux-image-amd64", "2", depends: "linux-image-6.1.0-2-amd64");
        await ConfigureAsync("Security");
        Directory.Delete(_apt.At(TestApt.Security), recursive: true);

        Assert.Equal(RebootRequired, await UpdateAsync());
        Assert.Equal(Verifying, await _machine.AskAsync(_machine.Request with { Reboot = "1" }));
        Assert.Equal(Applied, await _machine.ConfirmAsync());

        await _machine.WaitAsync(TimeSpan.FromMinutes(1));
        Assert.Equal("linux-image-6.1.0-2-amd64=1 linux-image-amd64=2", await _apt.InstalledAsync());
        Assert.Equal((1, false), (_machine.Reboots, Updates.RebootPending));
        Assert.StartsWith("`apt-get update --error-on=any` failed", Updates.Problem, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Update_ThatBreaksContainerd_FailsUntilAnotherOneIsProved()
    {
        await _apt.InstallAsync("containerd");
        await _apt.PublishAsync(TestApt.Stable, "containerd", "2");
        await ConfigureAsync("All");
        _machine.Fails = unit => unit == Systemd.Containerd;

        Assert.Equal(Failed, await UpdateAsync());
        await _apt.PublishAsync(TestApt.Security, "containerd", "3");
        await ConfigureAsync("Security");
        Assert.StartsWith("containerd.service does not start", Updates.Failure, StringComparison.Ordinal);

        _machine.Fails = _ => false;
        await UpdateAsync();
        Assert.Equal((Applied, null, "containerd=3"), (await _machine.ConfirmAsync(), Updates.Failure, await _apt.InstalledAsync()));
    }

    [Fact]
    public async Task Update_ListsWereRefreshedSinceTheCheck_LeavesLaterVersionsForTheirOwnTurn()
    {
        await _apt.InstallAsync("early", "late");
        await _apt.PublishAsync(TestApt.Stable, "early", "2");
        await ConfigureAsync("All");
        await _apt.PublishAsync(TestApt.Security, "late", "2");
        await _apt.CheckedAsync("apt-get", "update");

        await UpdateAsync();

        Assert.Equal("early=2 late=1", await _apt.InstalledAsync());
    }

    [Fact]
    public async Task Check_DpkgWasInterruptedInAFailedUpdate_FinishesThatAndOffersTheRetry()
    {
        await _apt.InstallAsync("containerd");
        await _apt.PublishAsync(TestApt.Stable, "containerd", "2");
        await ConfigureAsync("All");
        _machine.Fails = unit => unit == Systemd.Containerd;
        Assert.Equal(Failed, await UpdateAsync());
        await File.WriteAllTextAsync(_apt.At("var/lib/dpkg/updates/0000"), "", TestContext.Current.CancellationToken);
        await _apt.PublishAsync(TestApt.Security, "containerd", "3");

        await ConfigureAsync("Security");

        Assert.Equal(("containerd", null), (Updates.Packages, Updates.Problem));
    }

    [Fact]
    public async Task Check_PackageCannotBeDownloaded_SaysWhyAndOffersNoUpdate()
    {
        await _apt.InstallAsync("tool");
        await _apt.PublishAsync(TestApt.Stable, "tool", "2");
        File.Delete(_apt.At("stable/tool_2.deb"));

        await ConfigureAsync("All");

        Assert.Equal((1, null), (Updates.Pending, Updates.Id));
        Assert.StartsWith("the download failed: ", Updates.Problem, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Check_SecurityWithoutASourceOfIt_SaysSo()
    {
        await File.WriteAllTextAsync(
            _apt.At("etc/apt/sources.list"),
            $"deb [trusted=yes] copy:{_apt.At(TestApt.Stable)} ./\n",
            TestContext.Current.CancellationToken
        );
        await _apt.InstallAsync("tool");

        await ConfigureAsync("Security");

        Assert.Null(Updates.Pending);
        Assert.Contains("such a release is not available in the sources", Updates.Problem, StringComparison.Ordinal);
    }

    /// <summary>The answers are those of dnf 4.14.</summary>
    [Fact]
    public async Task Update_WithRecordedAnswersOfDnf_ReadsItsListAndItsRebootHint()
    {
        File.Move(_machine.Paths.At("/usr/bin/apt-get"), _machine.Paths.At("/usr/bin/dnf"));
        var answers = new Dictionary<string, ProgramRunResult>
        {
            ["check-update"] = new(100, "\nfixed.noarch    2-1 updates\ntool.noarch     2-1 updates\n", ""),
            ["needs-restarting"] = new(1, "Reboot is required to fully utilize these updates.\n", ""),
        };
        _machine.RunsInstead = command => Task.FromResult(answers.GetValueOrDefault(command.FirstOrDefault(answers.ContainsKey) ?? ""));

        await ConfigureAsync("Security");

        Assert.Equal(("fixed.noarch, tool.noarch", true), (Updates.Packages, Updates.RebootPending));
        Assert.Equal(RebootRequired, await UpdateAsync());
    }

    private async Task ConfigureAsync(string automatic)
    {
        _configuration = ConfigurationOf($"updates: {{automatic: {automatic}}}");
        Assert.Equal(Applied, await _machine.GiveAsync(_configuration));
    }

    private Task<string> UpdateAsync() => _machine.GiveAsync(_configuration.WithUpdate(Updates.Id!));
}
