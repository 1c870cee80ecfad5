using System.Threading.Channels;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient.Access;
using Cpctl.KubeClient.Http;
using Cpctl.KubeClient.Runtime;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.KubeClient.Tests.Testing;

/// <summary>An informer of ConfigMaps that runs against a fake API server through the real client.</summary>
internal sealed class InformerFixture(Func<ConfigMap, ConfigMap>? transform = null, Func<ConfigMap, ConfigMap, bool>? isRoutine = null)
    : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private KubernetesClient? _client;
    private Task _running = Task.FromCanceled(new CancellationToken(canceled: true));

    public FakeApiServer Server { get; } = new();

    public Channel<InformerChange<ConfigMap>> Changes { get; } = Channel.CreateUnbounded<InformerChange<ConfigMap>>();

    public Informer<ConfigMap> Sut { get; private set; } = null!;

    /// <summary>Starts an informer on an empty server and waits until it watches.</summary>
    public static async Task<InformerFixture> WatchingAsync()
    {
        var informer = new InformerFixture();
        try
        {
            await informer.StartAsync();
            await informer.WatchOpenAsync();
            return informer;
        }
        catch
        {
            await informer.DisposeAsync();
            throw;
        }
    }

    /// <summary>Starts the informer and waits until it is synced.</summary>
    public async Task StartAsync(
        InformerOptions? options = null,
        TimeSpan? idle = null,
        Action<InformerChange<ConfigMap>>? firstHandler = null
    )
    {
        var access = new ClusterConnectionConfig { Endpoints = [Server.Address] };
        _client = TestClient.Of(access, options: new() { WatchIdleTimeout = idle ?? TimeSpan.FromMinutes(2) });
        Sut = new Informer<ConfigMap>(
            _client,
            ResourceTypes.ConfigMaps,
            options ?? new InformerOptions { Namespace = FakeApiServer.Namespace, MinBackoff = TimeSpan.FromMilliseconds(10) },
            TimeProvider.System,
            NullLogger.Instance
        )
        {
            Transform = transform,
            IsRoutine = isRoutine,
        };
        if (firstHandler is not null)
            Sut.Subscribe(firstHandler, routineToo: true);

        Sut.Subscribe(change => Changes.Writer.TryWrite(change));
        _running = Sut.RunAsync(_stop.Token);
        await Sut.WaitForSyncAsync(Eventually.Within);
    }

    /// <summary>Waits until a watch is open and forgets the requests so far.</summary>
    public async Task WatchOpenAsync()
    {
        await Eventually.TrueAsync(() => Server.OpenWatches > 0, "opening a watch");
        while (Server.Requests.Reader.TryRead(out _))
        {
            // Only what comes after this point matters.
        }
    }

    public async Task<string> NextRequestAsync() => await Server.Requests.Reader.ReadAsync(Eventually.Within);

    /// <summary>Waits for a request, whatever comes before it.</summary>
    public async Task RequestAsync(string expected)
    {
        while (await NextRequestAsync() != expected)
        {
            // Other requests may come in between.
        }
    }

    /// <summary>Asserts that the informer's next change has the given type, name and value.</summary>
    public async Task<InformerChange<ConfigMap>> ExpectAsync(WatchEventType type, string name, string? value)
    {
        var change = await Changes.Reader.ReadAsync(Eventually.Within);
        Assert.Equal((type, name), (change.Type, change.Object.Metadata.Name));
        Assert.Equal(value, change.Object.Data?["value"]);
        return change;
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Server.DisposeAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => _running);
        _client?.Dispose();
        _stop.Dispose();
    }
}
