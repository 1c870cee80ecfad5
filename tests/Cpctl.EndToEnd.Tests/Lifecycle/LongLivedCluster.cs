using System.Text.Json.Nodes;
using Cpctl.DevCluster.Images;
using Cpctl.DevCluster.Nodes;
using Cpctl.DevCluster.Workstations;
using Cpctl.EndToEnd.Tests.Faults;
using Cpctl.EndToEnd.Tests.FromWorkstation;
using Cpctl.EndToEnd.Tests.Recovery;
using Cpctl.EndToEnd.Tests.Upgrades;
using Cpctl.Recovery.Tests.Destinations.S3;

namespace Cpctl.EndToEnd.Tests.Lifecycle;

/// <summary>The cluster of the lifecycle test: its machines, its file, its clients, and the check after each stage.</summary>
internal sealed class LongLivedCluster(FreshNodes fresh, SshWorkstation workstation) : IAsyncDisposable
{
    /// <summary>A stage takes about two minutes. A longer limit would leave CI no time to rerun a failed lifecycle.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    private const int WatchTerminationSince = 27;

    private AccountedWrites? _writes;
    private BackupBucket? _bucket;
    private ReleaseServer? _releases;

    public FreshNodes Machines => fresh;

    public SshWorkstation Workstation => workstation;

    /// <summary>The control-plane nodes that are meant to run. The clients read it at any time, so it is replaced, not changed.</summary>
    public Node[] ControlPlane { get; set; } = [];

    public Node[] Workers { get; set; } = [];

    public Node First => ControlPlane[0];

    public AccountedWrites Writes => _writes ?? throw new InvalidOperationException("The cluster is not installed.");

    /// <summary>The fields of the file's spec that differ from those of other tests.</summary>
    public JsonObject Settings { get; } =
        new()
        {
            ["rollout"] = new JsonObject { ["minReadySeconds"] = 1 },
            ["certificates"] = new JsonObject { ["tokenRetirement"] = "0s" },
        };

    /// <summary>The image of cpctl that the file names.</summary>
    public string Image { get; set; } = fresh.Toolchain.CpctlImage!.Name;

    /// <summary>The release that the cluster has installed by itself, and whose images new machines need; null for none.</summary>
    public PatchRelease? Update { get; set; }

    /// <summary>
    /// Lets an old API server exit at once. By default, the next restart waits a minute for its watches. It waits as long for a server that
    /// is still in its shutdown delay when etcd drops its old CA.
    /// </summary>
    public void ShortenDrains()
    {
        var server = new JsonObject { ["shutdownDelayDuration"] = "0s" };
        if (fresh.Toolchain.Kubernetes.Minor >= WatchTerminationSince)
            server["extraArgs"] = new JsonObject { ["shutdown-watch-termination-grace-period"] = "2s" };
        Settings["apiServer"] = server;
    }

    /// <summary>Installs control-plane nodes and a worker with the workstation's cpctl, and starts the clients.</summary>
    public async Task InstallAsync(ImageArchive image, int nodes)
    {
        ControlPlane = await WithMoreAsync(nodes);
        Workers = [await AddAsync("w1")];
        await fresh.ImportAsync(image);
        Image = image.Name;
        await WriteFileAsync();
        (await workstation.ApplyAsync()).Says(0);
        await First.KubectlAsync($"create namespace {AccountedWrites.Namespace}");
        await First.KubectlAsync("create secret generic password --from-literal=value=hunter2");
        _writes = new AccountedWrites(fresh.VirtualAddress, () => First);
    }

    /// <summary>Returns the control-plane nodes, and as many new machines as make a number.</summary>
    public async Task<Node[]> WithMoreAsync(int nodes)
    {
        var all = ControlPlane.ToList();
        while (all.Count < nodes)
            all.Add(await AddAsync($"cp{all.Count + 1}"));
        return [.. all];
    }

    /// <summary>Starts a server of releases that lives as long as the cluster.</summary>
    public async Task<ReleaseServer> ServeReleasesAsync() =>
        _releases = await ReleaseServer.StartAsync(fresh.VirtualAddress[..fresh.VirtualAddress.LastIndexOf('.')] + ".1");

    public async Task<Node> AddAsync(string name)
    {
        var node = await workstation.AddAsync(name, isBare: false, Cancellation);
        await (Update?.TagAsync([node]) ?? Task.CompletedTask);
        return node;
    }

    /// <summary>Writes the cluster's file with the present nodes, roles and settings.</summary>
    public Task WriteFileAsync() => workstation.WriteAsync([.. ControlPlane, .. Workers], (spec, hosts) =>
        {
            spec.Remove("podNetwork"); // The last release refuses this field, so the nodes give their pods a bridge.
            spec["images"]!["cpctl"] = Image;
            foreach (var (name, value) in Settings)
                spec[name] = value?.DeepClone();
            foreach (var (index, host) in hosts["hosts"]!.AsArray().Index())
                host!["role"] = index < ControlPlane.Length ? "control-plane" : "worker";
        });

    public async Task ApplyAsync(params string[] expected)
    {
        await WriteFileAsync();
        (await workstation.ApplyAsync("--timeout=15m")).Says(0, expected);
    }

    /// <summary>Moves the backups to a bucket, continuously, and gives the workstation what a recovery from there needs.</summary>
    public async Task BackUpToABucketAsync()
    {
        _bucket = await BackupBucket.StartAsync(First);
        Settings["backup"] = (await First.ControlPlaneAsync())["spec"]!["backup"]!.DeepClone();
        await File.WriteAllTextAsync(
            workstation.PathOf("recovery.key"),
            await First.ReadFileAsync(BackupBucket.Key, Cancellation),
            Cancellation
        );
        workstation.Variables["AWS_ACCESS_KEY_ID"] = S3Server.AccessKey;
        workstation.Variables["AWS_SECRET_ACCESS_KEY"] = S3Server.Secret;
    }

    /// <summary>Waits until the bucket has every write up to now, and returns the revision of such a moment.</summary>
    public async Task<long> StoredMomentAsync(string name)
    {
        await First.WriteFileAsync(
            BackupBucket.Key,
            await File.ReadAllTextAsync(workstation.PathOf("recovery.key"), Cancellation),
            Cancellation
        );
        await First.BashAsync($"chmod 600 {BackupBucket.Key}");
        await BackupBucket.ConditionAsync(First, "ChangesStored", "True");
        await First.KubectlAsync($"create configmap {name}");
        return await BackupBucket.LoggedAsync(First, "created", name);
    }

    /// <summary>Waits until the cluster works by the oracle and by its own status, and accounts for every write.</summary>
    /// <returns>The counts of the writes.</returns>
    public async Task<string> CheckAsync()
    {
        await ControlPlaneHealth.IsWholeAsync(ControlPlane);
        await using var oracle = await StartOracleAsync();
        await Eventually.HoldsAsync("the oracle is content, and the status agrees", Limit, async () =>
            oracle.Problem
            ?? (oracle.Pods == 0 ? "the oracle has not run a pod yet" : null)
            ?? (await StatusClaim.OfAsync(First) is { IsWell: false } status ? $"status: {string.Join("; ", status.Lines)}" : null)
        );
        Assert.Equal("hunter2", await First.KubectlAsync("get secret password -o jsonpath='{.data.value}' | base64 -d"));
        return await Writes.AccountAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await (_writes?.DisposeAsync() ?? ValueTask.CompletedTask);
        _bucket?.Dispose();
        _releases?.Dispose();
    }

    private async Task<Oracle> StartOracleAsync()
    {
        Oracle? oracle = null;
        await Eventually.RetryAsync("the oracle starts", Limit, async () =>
            oracle = await Oracle.StartAsync(ControlPlane, $"{fresh.VirtualAddress}:6443")
        );
        return oracle!;
    }
}
