using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Cpctl.Etcd.Tests.Real;

/// <summary>etcd that makes itself the only member of a directory's cluster, reached by nobody but the test.</summary>
internal sealed class LoneMember : IAsyncDisposable
{
    private readonly Process _process;
    private readonly string _url = $"http://127.0.0.1:{Ports.Free()}";

    internal LoneMember(EtcdRelease release, string directory)
    {
        var peer = $"http://127.0.0.1:{Ports.Free()}";
        _process = Process.Start(
            new ProcessStartInfo(
                Path.Combine(release.Directory, "etcd"),
                [
                    $"--data-dir={directory}",
                    "--force-new-cluster",
                    $"--listen-client-urls={_url}",
                    $"--advertise-client-urls={_url}",
                    $"--listen-peer-urls={peer}",
                    "--log-level=error",
                ]
            )
        )!;
    }

    /// <summary>Waits until the member has applied its whole log, then stops it so that everything is in its database.</summary>
    internal async Task ServeAndEndAsync(CancellationToken cancellationToken)
    {
        using var http = new HttpClient();
        await Eventually.TrueAsync("the only member is healthy", TimeSpan.FromSeconds(30), async () =>
        {
            Assert.False(_process.HasExited, "etcd ended");
            try
            {
                return (await http.GetAsync(new Uri($"{_url}/health"), cancellationToken)).IsSuccessStatusCode;
            }
            catch (HttpRequestException)
            {
                return false;
            }
        });
        _process.Signal(PosixSignal.SIGTERM);
        await _process.WaitForExitAsync(cancellationToken).WaitAsync(TimeSpan.FromSeconds(20), cancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        if (!_process.HasExited)
        {
            _process.Kill();
            await _process.WaitForExitAsync();
        }

        _process.Dispose();
    }
}
