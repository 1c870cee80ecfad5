using System.Diagnostics;
using System.Net;
using System.Runtime.InteropServices;
using Cpctl.Agent.Tests.Nftables;
using Cpctl.NodeLocal.Links;

namespace Cpctl.Agent.Tests.VirtualIP;

/// <summary>The real kernel, with two machines on one network: namespaces with a cable between them.</summary>
[Trait("Category", "Unit")]
public sealed class ExpiringAddressKernelTests : IDisposable
{
    private const int NetworkNamespaces = 0x40000000;
    private const string OtherMac = "02:00:00:00:00:02";

    private readonly NetworkNamespace _here = NetworkNamespace.Create();
    private readonly NetworkNamespace _there = NetworkNamespace.Create();

    public ExpiringAddressKernelTests()
    {
        Run(_here, $"ip link add v0 address 02:00:00:00:00:01 type veth peer name v1 address {OtherMac} netns {ProcessOf(_there)}");
        foreach (var (network, name, number) in new[] { (_here, "v0", 1), (_there, "v1", 2) })
        {
            Run(network, $"ip addr add 10.0.0.{number}/24 dev {name} && ip addr add fd00::{number}/64 dev {name} nodad");
            Run(network, $"ip link set {name} up");
        }

        // The kernel adds a link-local address when the cable carries frames.
        Run(_here, "until ip -6 addr show dev v0 | grep -q fe80; do sleep 0.02; done");
        Run(_there, "until ip -6 addr show dev v1 | grep -q fe80; do sleep 0.02; done");
    }

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _here.Dispose();
        _there.Dispose();
    }

    [Theory]
    [InlineData("10.0.0.2", true)]
    [InlineData("fd00::2", true)]
    [InlineData("10.0.0.10", false)]
    [InlineData("fd00::a", false)]
    public async Task FindOwnerAsync_IsTheOtherMachineIfItHasTheAddress(string address, bool isTaken)
    {
        var owner = await await HereAsync(() => Address(address).FindOwnerAsync([], Cancellation));

        Assert.Equal(isTaken ? OtherMac.Replace(":", "", StringComparison.Ordinal) : null, owner?.ToString());
    }

    [Theory]
    [InlineData("10.0.0.10", "-4")]
    [InlineData("fd00::a", "-6")]
    public async Task Renew_ThenNothing_KernelRemovesTheAddress(string text, string family)
    {
        var address = await HereAsync(() =>
        {
            var added = Address(text);
            added.Renew(TimeSpan.FromMinutes(1));
            return added;
        });
        Assert.Contains($"{text}/", Run(_here, $"ip {family} addr show dev v0"), StringComparison.Ordinal);

        await HereAsync(() =>
        {
            address.Renew(TimeSpan.FromSeconds(1));
            return true;
        });
        var waited = Stopwatch.StartNew();
        while (Run(_here, $"ip {family} addr show dev v0").Contains($"{text}/", StringComparison.Ordinal))
        {
            Assert.True(waited.Elapsed < TimeSpan.FromSeconds(10), "the address stays");
            await Task.Delay(50, Cancellation);
        }

        await HereAsync(() =>
        {
            address.Remove();
            address.Renew(TimeSpan.FromMinutes(1));
            address.Remove();
            return true;
        });
        Assert.DoesNotContain($"{text}/", Run(_here, $"ip {family} addr show dev v0"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("10.0.0.10")]
    [InlineData("fd00::a")]
    public async Task Announce_OthersRememberAnotherMachine_TheyForgetIt(string address)
    {
        Run(_there, $"ip neigh replace {address} lladdr 02:00:00:00:00:99 dev v1 nud stale");

        await HereAsync(() =>
        {
            Address(address).Announce();
            return true;
        });

        var waited = Stopwatch.StartNew();
        while (!Run(_there, $"ip neigh show {address}").Contains("02:00:00:00:00:01", StringComparison.Ordinal))
        {
            Assert.True(waited.Elapsed < TimeSpan.FromSeconds(10), Run(_there, $"ip neigh show {address}"));
            await Task.Delay(50, Cancellation);
        }
    }

    private static ExpiringIpAddress Address(string address) =>
        new(IPAddress.Parse(address), NetworkLink.All.Single(link => link.Name == "v0"), TimeProvider.System);

    /// <summary>Runs work on a thread in the first network namespace, so that sockets that it opens synchronously belong there.</summary>
    private Task<T> HereAsync<T>(Func<T> work)
    {
        var done = new TaskCompletionSource<T>();
        var thread = new Thread(() =>
        {
            try
            {
                using var network = File.OpenHandle($"/proc/{ProcessOf(_here)}/ns/net");
                Assert.Equal(0, Enter(network.DangerousGetHandle().ToInt32(), NetworkNamespaces));
                done.SetResult(work());
            }
            catch (Exception e)
            {
                done.SetException(e);
            }
        });
        thread.Start();
        return done.Task;
    }

    private static string ProcessOf(NetworkNamespace network) => network.Enter[1].Split('/')[2];

    private static string Run(NetworkNamespace network, string command)
    {
        string[] all = [.. network.Enter, "sh", "-c", command];
        using var process = Process.Start(
            new ProcessStartInfo(all[0], all[1..]) { UseShellExecute = false, RedirectStandardOutput = true }
        )!;
        var output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        Assert.Equal(0, process.ExitCode);
        return output;
    }

    [DllImport("libc", EntryPoint = "setns")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Enter(int descriptor, int kind);
}
