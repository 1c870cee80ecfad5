using System.Diagnostics;
using System.Runtime.ExceptionServices;
using System.Runtime.InteropServices;
using Cpctl.Agent.Nftables;

namespace Cpctl.Agent.Tests.Nftables;

/// <summary>A process that holds a fresh network namespace open, so that a test's nft rules touch nothing else.</summary>
internal sealed class NetworkNamespace : IDisposable
{
    private const int NetworkNamespaces = 0x40000000;

    private readonly Process _holder;

    private NetworkNamespace(Process holder) => _holder = holder;

    /// <summary>The id by which `ip link` names the namespace.</summary>
    public int ProcessId => _holder.Id;

    /// <summary>What to put before a command so that it runs inside.</summary>
    public IReadOnlyList<string> Enter => ["nsenter", $"--net=/proc/{_holder.Id}/ns/net", "--"];

    public NftCli Nft => new([.. Enter, "nft"], TimeProvider.System);

    /// <exception cref="InvalidOperationException">
    /// This machine lets us make none: it takes root, and Debian's iproute2 and util-linux.
    /// </exception>
    public static NetworkNamespace Create()
    {
        // During duplicate address detection, a router has no link-local address to solicit its neighbors with, and reports no route.
        const string setUp = "echo 0 > /proc/sys/net/ipv6/conf/default/accept_dad; ip link set lo up";

        // The line comes once the namespace is there; cat then waits until its input is closed, which also happens when this process dies.
        var holder = Process.Start(
            new ProcessStartInfo("unshare", ["--net", "sh", "-c", $"{setUp}; echo ready; exec cat"])
            {
                UseShellExecute = false,
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
            }
        )!;
        return holder.StandardOutput.ReadLine() == "ready"
            ? new NetworkNamespace(holder)
            : throw new InvalidOperationException("no network namespace can be made: it takes root, unshare and ip");
    }

    /// <summary>Runs a shell command inside, asserts that it succeeds, and returns its output.</summary>
    public string Run(string command)
    {
        string[] all = [.. Enter, "sh", "-ec", command];
        using var process = Process.Start(
            new ProcessStartInfo(all[0], all[1..]) { UseShellExecute = false, RedirectStandardOutput = true }
        )!;
        using var kill = TestContext.Current.CancellationToken.Register(() => process.Kill(entireProcessTree: true));
        var output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        Assert.True(process.ExitCode == 0, $"{command} failed: {output}");
        return output.Trim();
    }

    /// <summary>Runs work on a thread in the namespace. The work must start no thread, which would stay there.</summary>
    public void Inside(Action work)
    {
        ExceptionDispatchInfo? error = null;
        var thread = new Thread(() =>
        {
            try
            {
                using var network = File.OpenHandle($"/proc/{ProcessId}/ns/net");
                Assert.Equal(0, SetNamespace(network.DangerousGetHandle().ToInt32(), NetworkNamespaces));
                work();
            }
            catch (Exception e)
            {
                error = ExceptionDispatchInfo.Capture(e);
            }
        });
        thread.Start();
        thread.Join();
        error?.Throw();
    }

    /// <summary>Returns the result of work in the namespace. Sockets that it opens synchronously belong there.</summary>
    public T Inside<T>(Func<T> work)
    {
        T result = default!;
        Inside(() =>
        {
            result = work();
        });
        return result;
    }

    public void Dispose()
    {
        _holder.StandardInput.Close();
        _holder.WaitForExit();
        _holder.Dispose();
    }

    [DllImport("libc", EntryPoint = "setns")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int SetNamespace(int descriptor, int kind);
}
