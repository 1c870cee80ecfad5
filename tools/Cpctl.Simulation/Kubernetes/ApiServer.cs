using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.Simulation.Etcd;
using Cpctl.Simulation.Kernel;
using Cpctl.Simulation.Networking;

namespace Cpctl.Simulation.Kubernetes;

/// <summary>kube-apiserver's TLS, users, health and connection to etcd. <see cref="ObjectApi"/> does the rest.</summary>
internal sealed class ApiServer(SimulatedProcess process, Container container) : Server
{
    /// <summary>How long etcd keeps a write that it can't commit. Without a limit, a write could take effect hours later.</summary>
    private const int WriteSeconds = 7;
    private static readonly TimeSpan CompactionInterval = TimeSpan.FromMinutes(5);

    private readonly Authenticator _authenticator = new(container, process.Time);
    private readonly EncryptionProviders _encryption = new(
        Read(container, "encryption-provider-config") is { } text ? Yaml.Read(text) : null
    );
    private readonly Uri[] _etcdServers = [.. container.Flag("etcd-servers")!.Split(',').Select(url => new Uri(url))];
    private readonly string _etcdAuthorities = Read(container, "etcd-cafile") ?? "";
    private readonly List<ObjectWatch> _watches = [];
    private X509Certificate2Collection? _serving;
    private string _clientAuthorities = "";
    private EtcdMember? _connected;
    private ObjectApi? _api;
    private Authorizer? _authorizer;
    private (TimeSpan At, long Revision) _compaction;
    private bool _hasSynced;

    public bool IsReady => _hasSynced && !process.Stopping.IsCancellationRequested && Connect() is not null;

    /// <summary>The name of an encryption key that a stored value needs and this server lacks.</summary>
    public string? MissingKey => _api is null ? null : _encryption.MissingKey(_api.Store);

    public override X509Certificate2Collection? Certificates => _serving = Chain("tls-cert-file") ?? _serving;

    private World World => process.World;

    public bool AcceptsTokensOf(ApiServer issuer) => _authenticator.AcceptsTokensOf(issuer._authenticator);

    /// <summary>Returns the etcd member that serves this server now. Certificates are checked only when the member changes.</summary>
    public EtcdMember? Connect()
    {
        foreach (var url in process.IsAlive ? _etcdServers : [])
        {
            if (SimulatedNetwork.Find(process.Machine, url.Host, url.Port)?.Server is not EtcdMember { Serves: true } member)
                continue;
            if (member != _connected && !ShakesHands(member))
                continue;

            if (_api?.Store != member.Cluster.Store)
            {
                _watches.ForEach(watch => watch.Expire());
                _api = new ObjectApi(member.Cluster.Store, process.Time, _encryption);
                (_authorizer, _compaction) = (new Authorizer(_api), (World.Clock.Elapsed, 0));
            }

            return _connected = member;
        }

        return null;
    }

    /// <summary>Does what the server's own controllers do: reloads the client CA, writes the system's objects, and compacts etcd.</summary>
    public void Tend()
    {
        ReloadAuthorities();
        if (Connect() is not { } member)
            return;

        // A server becomes ready only when its informers have listed all Secrets, and stays so if one becomes unreadable later.
        _hasSynced = _hasSynced || MissingKey is null;
        if (World.Clock.Elapsed - _compaction.At >= CompactionInterval)
        {
            _api!.Store.Compact(_compaction.Revision);
            _compaction = (World.Clock.Elapsed, _api.Store.Revision);
        }

        if (member.Cluster.IsFull)
            return;

        SystemObjects.Ensure(_api!.Objects, container.Flag("service-cluster-ip-range") ?? "10.0.0.0/24");
        SystemObjects.Publish(_api.Objects, "client-ca-file", _clientAuthorities);
        SystemObjects.Publish(_api.Objects, "requestheader-client-ca-file", Read(container, "requestheader-client-ca-file") ?? "");
    }

    public override async Task<HttpResponseMessage> HandleAsync(ServerRequest request, CancellationToken cancellationToken)
    {
        HttpResponseMessage response;
        try
        {
            var call = new ApiCall(request.Message, request.Body);
            call.User = Identify(request.Caller, request.Message.Headers.Authorization?.Parameter, call.Path)
                ?? throw ApiCall.Refusal(HttpStatusCode.Unauthorized, "Unauthorized");
            if (!_authorizer!.Allows(call.User, call))
                throw Forbidden(call);
            response = AnswerWithoutEtcd(call) ?? await AnswerAsync(call, request.Caller, cancellationToken);
        }
        catch (KubernetesApiException e)
        {
            response = ApiCall.Answer(ApiCall.Status(e), e.Status);
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            World.Violate("not modelled", $"{request.Message.Method} {request.Url} by {request.Caller.Process}: {e}");
            response = Text(HttpStatusCode.NotImplemented, "not modelled");
        }

        response.Headers.Date = process.Machine.Now;
        return response;
    }

    private static KubernetesApiException Forbidden(ApiCall call)
    {
        var resource = $"{call.Plural}/{call.Subresource}".TrimEnd('/');
        var scope = call.Namespace is null ? "at the cluster scope" : $"in the namespace \"{call.Namespace}\"";
        var what = call.Plural is null ? $"path \"{call.Path}\"" : $"resource \"{resource}\" in API group \"{call.Group}\" {scope}";
        var kind = $"{call.Plural}.{call.Group}".TrimEnd('.');
        var subject =
            call.Plural is null ? ""
            : call.Name is null ? $"{kind} is "
            : $"{kind} \"{call.Name}\" is ";
        return ApiCall.Refusal(HttpStatusCode.Forbidden, $"{subject}forbidden: User \"{call.User.Name}\" cannot {call.Verb} {what}");
    }

    /// <summary>Returns null for wrong credentials. cpctl's authentication file admits anonymous users only to the health checks.</summary>
    private ApiUser? Identify(Caller caller, string? token, string path) =>
        caller.Certificates.Count > 0
            ? _authenticator.OfCertificate(caller, _clientAuthorities) ?? _authenticator.OfCertificate(caller, ReloadAuthorities())
        : token is not null ? _authenticator.OfToken(token, _api!.Objects)
        : path is "/healthz" or "/livez" or "/readyz" || container.Flag("authentication-config") is null ? ApiUser.Anonymous
        : null;

    private HttpResponseMessage? AnswerWithoutEtcd(ApiCall call)
    {
        if (call.Group is not null)
            return null;
        if (call.Path == "/metrics")
            return Text(HttpStatusCode.OK, "# TYPE apiserver_requested_deprecated_apis gauge\n");
        if (call.Path == "/version")
        {
            var (version, parts) = (container.Version, container.Version.Split('.'));
            return ApiCall.Answer(
                new JsonObject
                {
                    ["major"] = parts[0],
                    ["minor"] = parts[1],
                    ["gitVersion"] = $"v{version}",
                }
            );
        }

        if (call.Path.Split('/') is not ["", "healthz" or "livez" or "readyz", ..])
            return null;

        var failed =
            call.Query["exclude"] != "etcd" && Connect() is null ? "etcd"
            : call.Path != "/readyz" ? null
            : process.Stopping.IsCancellationRequested ? "shutdown"
            : _hasSynced ? null
            : "informer-sync";
        return failed is null
            ? Text(HttpStatusCode.OK, "ok")
            : Text(HttpStatusCode.InternalServerError, $"[-]{failed} failed: reason withheld\n{call.Path[1..]} check failed\n");
    }

    private async Task<HttpResponseMessage> AnswerAsync(ApiCall call, Caller caller, CancellationToken cancellationToken)
    {
        if (call.Plural == "tokenreviews" || call.Subresource == "token")
            return ApiCall.Answer(Review(call, StrictJson.ParseObject(call.Body)), HttpStatusCode.Created);

        await ReachEtcdAsync(call.Verb is "get" or "list" or "watch" ? int.MaxValue : WriteSeconds, cancellationToken);
        if (_connected!.Cluster.IsFull && call.Verb is "create" or "update" or "patch")
            throw new KubernetesApiException(HttpStatusCode.InternalServerError, "", "etcdserver: mvcc: database space exceeded");

        var revision = _api!.Store.Revision;
        var response = _api.Answer(call, watch => RunAsync(watch, caller.Process));
        if (_api.Store.Revision != revision)
            World.Part<ApiRequests>().Writes.Add((World.Clock.Elapsed, call.User.Name, call.Verb, call.Plural!, call.Name!));
        return response;
    }

    /// <summary>Fills in the status of a TokenRequest or a TokenReview.</summary>
    private JsonObject Review(ApiCall call, JsonObject review)
    {
        var spec = review["spec"]!;
        var status = review["status"] = new JsonObject();
        if (call.Subresource == "token")
        {
            var end = process.Machine.Now.AddSeconds((long?)spec["expirationSeconds"] ?? 3600);
            status["token"] = _authenticator.Issue(call.Namespace!, call.Name!, end);
        }
        else if (_authenticator.OfToken($"{spec["token"]}", _api!.Objects) is { } known)
        {
            status["authenticated"] = true;
            status["user"] = new JsonObject { ["username"] = known.Name, ["groups"] = ApiCall.Array(known.Groups) };
        }

        return review;
    }

    private async Task RunAsync(ObjectWatch watch, SimulatedProcess client)
    {
        var faults = client.Machine.Part<WatchFaults>();
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(process.Gone, client.Gone);
        async Task HoldAsync(long happened, CancellationToken cancellationToken)
        {
            if (faults.Lag - World.Clock.GetElapsedTime(happened) is { Ticks: > 0 } rest)
                await Task.Delay(rest, World.Clock, cancellationToken);
            await ReachEtcdAsync(int.MaxValue, cancellationToken);
        }

        _watches.Add(watch);
        faults.Expiring += watch.Expire;
        await watch.RunAsync(HoldAsync, ended.Token);
        faults.Expiring -= watch.Expire;
        _watches.Remove(watch);
    }

    private async Task ReachEtcdAsync(int seconds, CancellationToken cancellationToken)
    {
        for (var waited = 0; Connect() is null; waited++)
        {
            process.Gone.ThrowIfCancellationRequested();
            if (waited == seconds)
                throw new KubernetesApiException(HttpStatusCode.InternalServerError, "", "etcdserver: request timed out");
            await World.DelayAsync(1, cancellationToken);
        }
    }

    /// <summary>etcd's client reads its certificate for each connection, but its CAs only at the start.</summary>
    private bool ShakesHands(EtcdMember member) =>
        member.Admits(new Caller(process, Chain("etcd-certfile") ?? []))
        && (member.Certificates is not { } shown || Trust.Verifies(shown, _etcdAuthorities, process.Machine.Now));

    /// <summary>The real server watches the file. Reading it again before a client is refused makes a new CA count at once.</summary>
    private string ReloadAuthorities() => _clientAuthorities = Read(container, "client-ca-file") ?? _clientAuthorities;

    private static string? Read(Container container, string flag) => container.PathOf(flag) is { } file ? FileCache.Text(file) : null;

    private X509Certificate2Collection? Chain(string flag) =>
        container.PathOf(flag) is { } file && Trust.Read(file) is { Count: > 0 } chain ? chain : null;
}
