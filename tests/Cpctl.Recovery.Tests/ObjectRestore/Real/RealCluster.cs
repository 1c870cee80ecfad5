using Cpctl.Api.Contract;
using Cpctl.Etcd.Tests.Real;
using Cpctl.Recovery.Browsing;
using Cpctl.Recovery.ObjectRestore;
using Cpctl.Recovery.Tests.Continuous;
using Mvccpb;

namespace Cpctl.Recovery.Tests.ObjectRestore.Real;

/// <summary>
/// A control plane without nodes: etcd, an API server and a controller manager. A backup is a copy of the cluster's keys under another
/// prefix, which a second API server serves. The namespace "bystander" has a released volume, which no restore may touch.
/// </summary>
public sealed class RealCluster : IAsyncLifetime
{
    internal static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    private const string Live = "/registry/";
    private const string Past = "/past/";
    private const int Tenants = 20;

    private const string Controllers =
        "garbagecollector,namespace,resourcequota,serviceaccount,root-ca-cert-publisher,deployment,replicaset,statefulset,daemonset,job,"
        + "endpoint,endpointslice,persistentvolume-binder,pvc-protection,pv-protection";

    /// <summary>The resources that Kubernetes writes all the time, or for any Service.</summary>
    private static readonly string[] Restless = ["events", "leases", "masterleases", "peerserverleases", "ranges", "ipaddresses"];

    private readonly DirectoryInfo _folder = TemporaryFolder.Create();
    private readonly Stack<IAsyncDisposable> _running = new();
    private Dictionary<string, long> _copied = new(StringComparer.Ordinal);
    private RealEtcd _etcd = null!;
    private RealApiServer _past = null!;
    private int _taken;

    internal RealApiServer Api { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        var certificates = new Certificates(At("pki"));
        _running.Push(_etcd = await RealEtcd.StartAsync("trixie", At("etcd"), certificates, $"http://127.0.0.1:{Ports.Free()}"));
        _running.Push(Api = await RealApiServer.StartAsync(_folder.FullName, certificates, _etcd.Url, Live.Trim('/')));
        await Api.ReadyAsync();

        // The garbage collector looks for new kinds only every 30 s, so all definitions exist before it starts.
        var tenants = Enumerable.Range(0, Tenants).Select(TenantOf).ToList();
        foreach (var tenant in tenants)
            await tenant.DefineAsync();
        foreach (var tenant in tenants)
            await Eventually.TrueAsync("the kind is discovered", Limit, async () => await Api.GetAsync($"/apis/{tenant.Group}/v1") != null);
        await CopyAsync();
        _running.Push(_past = await RealApiServer.StartAsync(_folder.FullName, certificates, _etcd.Url, Past.Trim('/')));
        var controllers = await StartControllersAsync(certificates);
        await Eventually.TrueAsync("the controllers run", Limit, async () =>
        {
            controllers.AssertRuns();
            return await Api.GetAsync("/api/v1/namespaces/default/serviceaccounts/default") is not null;
        });

        var bystander = new Tenant(Api, "bystander");
        await bystander.CreateNamespaceAsync();
        await bystander.CreateAsync("secrets", "root", "stringData: {password: made-up}");
        await bystander.CreateBoundClaimAsync("Retain");
        await bystander.DeleteAsync("persistentvolumeclaims", "data");
        await bystander.UntilAsync("persistentvolumes", bystander.Name, volume => (string?)volume?["status"]?["phase"] == "Released");
        await _past.ReadyAsync();
    }

    public async ValueTask DisposeAsync()
    {
        while (_running.TryPop(out var program))
            await program.DisposeAsync();
        _folder.Delete(recursive: true);
    }

    /// <summary>Creates a namespace that has a custom kind of its own.</summary>
    internal async Task<Tenant> NewTenantAsync()
    {
        Assert.True(_taken < Tenants, $"raise {nameof(Tenants)}");
        var tenant = TenantOf(_taken++);
        await tenant.CreateNamespaceAsync();
        return tenant;
    }

    /// <summary>Replaces the backup with the cluster's present state.</summary>
    internal async Task BackUpAsync()
    {
        await CopyAsync();
        foreach (var tenant in Enumerable.Range(0, _taken).Select(TenantOf))
        {
            var path = tenant.PathOf("churns");
            if (await Api.GetAsync(path) is not null)
                await Eventually.TrueAsync("the backup serves the kind", Limit, async () => await _past.GetAsync(path) is not null);
        }
    }

    /// <summary>Runs the product's restore from the backup, and asserts that it writes no object that belongs to no tenant.</summary>
    internal async Task<(ExitCode Code, string Output)> RestoreAsync(ObjectRestoreArguments arguments)
    {
        var before = await OthersAsync();
        await using var output = new StringWriter();
        using var backup = _past.Connect();
        var code = ExitCode.Done;
        try
        {
            // The run gets a backup that is already served, so it needs no node to serve one.
            var dialog = new WrittenDialog(TextWriter.Synchronized(output));
            await new ObjectRestoreRunner(null!, Api.Connect, dialog, output, TimeProvider.System).RunAsync(
                new BackupApiConnection(backup, "the backup", OtherCluster: null),
                arguments,
                Cancellation
            );
        }
        catch (CpctlException e)
        {
            code = e.Code;
            await output.WriteLineAsync($"{e.What}: {e.Why}. {e.Remedy}");
        }

        var after = await OthersAsync();
        var changed = before.Except(after, StringComparer.Ordinal).Concat(after.Except(before, StringComparer.Ordinal)).ToList();
        Assert.True(changed.Count == 0, $"Other objects changed: {string.Join(", ", changed)}\n{output}");
        return (code, output.ToString());
    }

    private string At(string name) => Path.Combine(_folder.FullName, name);

    private Tenant TenantOf(int number) => new(Api, $"{Tenant.Prefix}{number:00}");

    /// <summary>Returns the key and the resourceVersion of each object that belongs to no tenant. A new uid changes that too.</summary>
    private async Task<List<string>> OthersAsync() =>
        [
            .. (await StoredAsync())
                .Where(one => !one.Key.Contains(Tenant.Prefix, StringComparison.Ordinal) && !Restless.Contains(one.Key.Split('/')[0]))
                .Select(one => $"{one.Key} at {one.Value.ModRevision}"),
        ];

    private async Task<Dictionary<string, KeyValue>> StoredAsync() =>
        (await _etcd.AllAsync())
            .Pairs.Where(pair => pair.Key.ToStringUtf8().StartsWith(Live, StringComparison.Ordinal))
            .ToDictionary(pair => pair.Key.ToStringUtf8()[Live.Length..], StringComparer.Ordinal);

    private async Task CopyAsync()
    {
        var stored = await StoredAsync();
        foreach (var key in _copied.Keys.Where(key => !stored.ContainsKey(key)))
        {
            var deletion = RealEtcd.Delete(Past + key);
            deletion.RequestDeleteRange.RangeEnd = Google.Protobuf.ByteString.Empty;
            await _etcd.WriteAsync(deletion);
        }

        foreach (var chunk in stored.Where(one => _copied.GetValueOrDefault(one.Key) != one.Value.ModRevision).Chunk(50))
            await _etcd.WriteAsync(chunk.Select(one => RealEtcd.Put(Past + one.Key, one.Value.Value.ToByteArray())));
        _copied = stored.ToDictionary(one => one.Key, one => one.Value.ModRevision, StringComparer.Ordinal);
    }

    private async Task<KubernetesProcess> StartControllersAsync(Certificates certificates)
    {
        await File.WriteAllTextAsync(
            At("kubeconfig"),
            $$"""
            apiVersion: v1
            kind: Config
            clusters: [{name: test, cluster: {server: "https://127.0.0.1:{{Api.Url.Port}}", certificate-authority: pki/ca.crt} }]
            users: [{name: test, user: {token: {{RealApiServer.Token}} } }]
            contexts: [{name: test, context: {cluster: test, user: test} }]
            current-context: test
            """,
            Cancellation
        );
        var process = await KubernetesProcess.StartAsync(
            "kube-controller-manager",
            At("controllers.log"),
            $"--kubeconfig={At("kubeconfig")}",
            $"--root-ca-file={certificates.Authority}",
            $"--controllers={Controllers}",
            $"--flex-volume-plugin-dir={At("plugins")}",
            "--leader-elect=false",
            "--secure-port=0",
            "--kube-api-qps=500",
            "--kube-api-burst=500",
            "--pvclaimbinder-sync-period=1s"
        );
        _running.Push(process);
        return process;
    }
}
