using Cpctl.Etcd.Client;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Access;

namespace Cpctl.Simulation.Contracts;

/// <summary>Where a contract runs: on the models, or on real programs. All servers listen on loopback.</summary>
internal abstract class Stage(TimeProvider time, TextWriter transcript)
{
    public TimeProvider Time => time;

    /// <summary>The CA, and a certificate that serves as server, peer and client.</summary>
    public abstract EtcdCredentialFiles Files { get; }

    public abstract string Folder { get; }

    public abstract int FreePort();

    /// <summary>Starts etcd. The task completes with its exit code.</summary>
    public abstract (Task<int> Ended, Action Kill) StartEtcd(string[] flags);

    /// <summary>Starts an API server, and returns an administrator's access to it. The server need not be ready yet.</summary>
    public abstract Task<ClusterConnectionConfig> StartApiServerAsync(string etcd);

    public void Note(string what, object? seen) => transcript.WriteLine($"{what}: {seen}");

    /// <summary>Notes a call's result, or how the product classifies its failure.</summary>
    public async Task SeeAsync<T>(string what, Task<T> call) => Note(what, await FailureOfAsync(call) ?? $"{await call}");

    public async Task SeeAsync(string what, Task call) => Note(what, await FailureOfAsync(call) ?? "ok");

    public async Task UntilAsync(Func<Task<bool>> holds)
    {
        var start = time.GetTimestamp();
        for (var attempt = holds(); await FailureOfAsync(attempt) is not null || !await attempt; attempt = holds())
        {
            if (time.GetElapsedTime(start) > TimeSpan.FromMinutes(1))
                throw new TimeoutException(await FailureOfAsync(attempt));
            await Task.Delay(TimeSpan.FromSeconds(0.1), time, CancellationToken.None);
        }
    }

    /// <summary>Repeats a call until it succeeds.</summary>
    public Task PersistAsync(Func<Task> call) =>
        UntilAsync(async () =>
        {
            await call();
            return true;
        });

    public static async Task<string?> FailureOfAsync(Task call)
    {
        try
        {
            await call;
            return null;
        }
        catch (EtcdException e)
        {
            return e.Failure == EtcdFailureKind.Refused ? $"{e.Failure} {e.Reason}" : $"{e.Failure}";
        }
        catch (KubernetesApiException e)
        {
            // The model words other refusals in its own way.
            return $"{(int)e.Status} {e.Reason}{(e.Reason is "Forbidden" or "NotFound" or "AlreadyExists" ? $" {e.ServerMessage}" : "")}"
                + (e.ServerMessage.Contains("is immutable", StringComparison.Ordinal) ? " immutable" : "");
        }
        catch (KubernetesTransportException)
        {
            return "no answer";
        }
    }
}

/// <summary>One etcd member of a contract, which gives the model and the real program the same flags.</summary>
internal sealed class StagedMember(Stage stage, string name)
{
    public string Url { get; } = $"https://127.0.0.1:{stage.FreePort()}";

    public string Peer { get; } = $"https://127.0.0.1:{stage.FreePort()}";

    public (Task<int> Ended, Action Kill) Process { get; private set; }

    private string Entry => $"{name}={Peer}";

    public EtcdMemberClient Connect(EtcdTimeouts? timeouts = null) =>
        new(new Uri(Url), EtcdCredentials.Load(stage.Files.Authority, stage.Files.Certificate, stage.Files.Key), timeouts);

    /// <param name="disk">The name of the data directory.</param>
    /// <param name="others">The members that it joins; none for a new cluster.</param>
    public void Start(string disk, params StagedMember[] others)
    {
        string[] tls = [$"trusted-ca-file={stage.Files.Authority}", $"cert-file={stage.Files.Certificate}", $"key-file={stage.Files.Key}"];
        var flags =
            $"name={name} data-dir={stage.Folder}/{disk} listen-client-urls={Url} advertise-client-urls={Url} "
            + $"listen-peer-urls={Peer} initial-advertise-peer-urls={Peer} heartbeat-interval=50 election-timeout=750 "
            + $"initial-cluster={string.Join(',', others.Append(this).Select(one => one.Entry))} "
            + $"initial-cluster-state={(others.Length == 0 ? "new" : "existing")} unsafe-no-fsync";
        Process = stage.StartEtcd([.. flags.Split(' ').Concat(tls).Concat(tls.Select(flag => $"peer-{flag}")).Select(flag => $"--{flag}")]);
    }

    public Task<int> EndedAsync() => Process.Ended.WaitAsync(TimeSpan.FromMinutes(1), stage.Time);

    public Task<int> KillAsync()
    {
        Process.Kill();
        return EndedAsync();
    }
}
