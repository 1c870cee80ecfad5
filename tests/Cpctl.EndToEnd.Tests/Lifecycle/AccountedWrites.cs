using System.Globalization;
using Cpctl.DevCluster.Load;
using Cpctl.DevCluster.Nodes;
using k8s;
using k8s.Models;

namespace Cpctl.EndToEnd.Tests.Lifecycle;

/// <summary>
/// A client that creates one ConfigMap after the other through the cluster's endpoint, whatever happens to the cluster, and accounts for
/// every write that was acknowledged.
/// </summary>
internal sealed class AccountedWrites : IAsyncDisposable
{
    public const string Namespace = "writes";
    private const double PerSecond = 2;

    /// <summary>A restore or recovery raises the revision by a billion, which no history of this test grows by.</summary>
    private const long HistoryLength = 1_000_000;

    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(10);

    private readonly List<(string Name, long Revision)> _acknowledged = [];
    private readonly List<long> _restored = [];
    private readonly CancellationTokenSource _stop = new();
    private readonly Lock _gate = new();
    private readonly Func<Node> _source;
    private readonly Uri _endpoint;
    private readonly Task _writing;
    private Kubernetes? _client;
    private int _failed;

    /// <param name="source">Returns a running control-plane node, whose kubeconfig the client reads after each failure.</param>
    public AccountedWrites(string address, Func<Node> source)
    {
        (_endpoint, _source) = (new Uri($"https://{address}:6443"), source);
        _writing = Task.Run(() => PacedLoop.RunAsync(PerSecond, WriteAsync, TimeProvider.System, _stop.Token));
    }

    private (string Name, long Revision)[] Acknowledged
    {
        get
        {
            lock (_gate)
                return [.. _acknowledged];
        }
    }

    /// <summary>Waits until a write is acknowledged that began after this call, and returns its revision.</summary>
    public async Task<long> NextAsync()
    {
        var before = Acknowledged.Length;
        await Eventually.HoldsAsync("a further write", TimeSpan.FromMinutes(3), () =>
            Task.FromResult(Acknowledged.Length > before + 1 ? null : "none is acknowledged")
        );
        return Acknowledged[^1].Revision;
    }

    /// <summary>Expects from now on that the writes after a revision are gone, up to the end of that history.</summary>
    public void RestoredTo(long revision) => _restored.Add(revision);

    /// <summary>Asserts that the cluster has exactly the writes that no restore has undone, and that revisions never went back.</summary>
    /// <returns>The counts, for the log.</returns>
    public async Task<string> AccountAsync()
    {
        await NextAsync();
        var writes = Acknowledged;
        var stored = await StoredAsync();
        var undone = writes
            .Where(write => _restored.Exists(moment => write.Revision > moment && write.Revision < moment + HistoryLength))
            .ToList();

        AssertNone("are lost", writes.Except(undone).Where(write => !stored.Contains(write.Name)));
        AssertNone("have outlived the restore of an earlier moment", undone.Where(write => stored.Contains(write.Name)));
        AssertNone(
            "have no higher revision than the write before",
            writes.Skip(1).Where((write, index) => write.Revision <= writes[index].Revision)
        );
        return $"{writes.Length} writes acknowledged, {undone.Count} undone by restores, none lost; {Interlocked.Exchange(ref _failed, 0)} failed in this stage";
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _writing;
        _client?.Dispose();
        _stop.Dispose();
    }

    private static void AssertNone(string what, IEnumerable<(string Name, long Revision)> writes)
    {
        var found = writes.ToList();
        Assert.True(found.Count == 0, $"{found.Count} acknowledged writes {what}: {string.Join(", ", found.Take(10))}");
    }

    private async Task<HashSet<string>> StoredAsync()
    {
        HashSet<string> names = [];
        await Eventually.RetryAsync("the list of writes", TimeSpan.FromMinutes(2), async () =>
            names = [.. (await _source().ListAsync("configmaps", Namespace)).Select(item => (string)item["metadata"]!["name"]!)]
        );
        return names;
    }

    private async Task WriteAsync(int number)
    {
        try
        {
            _client ??= AdministratorClient.Connect(
                await _source().ReadFileAsync("/etc/kubernetes/admin.conf"),
                _endpoint,
                ConnectTimeout,
                RequestTimeout
            );
            var created = await _client.CoreV1.CreateNamespacedConfigMapAsync(
                new V1ConfigMap { Metadata = new() { Name = $"write-{number}" } },
                Namespace
            );
            lock (_gate)
                _acknowledged.Add((created.Metadata.Name, long.Parse(created.Metadata.ResourceVersion, CultureInfo.InvariantCulture)));
        }
        catch (Exception e) when (e is Docker.DotNet.DockerApiException || NodeApi.Problem(e, CancellationToken.None) is not null)
        {
            Interlocked.Increment(ref _failed);
            _client?.Dispose();
            _client = null;
        }
    }
}
