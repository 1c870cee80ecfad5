using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Leaves;
using Cpctl.Pki.Signers;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.Pki.Tests.Joining;

[Trait("Category", "Unit")]
public sealed class NodeIdentityControllerTests : IDisposable
{
    private readonly TestNode _node = new();
    private readonly FakeKubernetes _api = new();

    public void Dispose() => _node.Dispose();

    [Fact]
    public async Task Reconcile_ControlPlaneJoin_PreparesTheNodeAndSignsItsIdentity()
    {
        using var join = new JoinCase();
        var key = await ArrangeAsync(join);

        await ReconcileAsync(key);

        var request = await RequestAsync(key);
        var chain = new X509Certificate2Collection();
        chain.ImportFromPem(Encoding.ASCII.GetString(request.Status!.Certificate!));
        Assert.True(LeafInspector.IsSignedBy(chain[0], _node.Signers.Cluster.Active.Certificate));
        Assert.Equal(LeafKeyUsage.Client, LeafKeyUsageConverter.Of(chain[0]));
        Assert.Empty(SubjectAltNameNormalizer.Of(chain[0]));
        var opened = await new SignersSecretStore(_api).TryOpenAsync("cp2", join.Sealing, Token);
        Assert.Equal(_node.Signers.ToJson(), opened!.ToJson());
        var created = await _api.GetAsync(ResourceTypes.ControlPlaneNodes, null, "cp2", Token);
        Assert.Null(created.Metadata.Labels);
        Assert.Equal((7L, NodeRoles.ControlPlane, "10.0.0.12"), (created.Spec.TargetRevision, created.Spec.Role, created.Spec.Ip));
        Assert.Contains(_api.Applied, manifest =>
            manifest["kind"]!.GetValue<string>() == "ClusterRoleBinding"
            && manifest["metadata"]!["name"]!.GetValue<string>() == "cpctl:agent:cp2"
        );
        Assert.NotNull(await TokenAsync(join));
    }

    [Fact]
    public async Task Reconcile_PromotedWorker_ChangesItsRoleAndSealsTheKeys()
    {
        using var join = new JoinCase();
        var worker = JoinCase.Worker(uid: null);
        worker.Spec.DesiredRole = NodeRoles.ControlPlane;
        worker = await _api.CreateAsync(ResourceTypes.ControlPlaneNodes, worker, Token);
        join.AskAsWorker(worker.Metadata.Uid);
        ArrangeCluster(_api, latestRevision: 7);
        var key = ObjectKey.Of(await _api.CreateAsync(ResourceTypes.CertificateSigningRequests, join.Request, Token));

        await ReconcileAsync(key);

        Assert.NotNull((await RequestAsync(key)).Status!.Certificate);
        Assert.NotNull(await new SignersSecretStore(_api).TryOpenAsync("cp2", join.Sealing, Token));
        var promoted = await _api.GetAsync(ResourceTypes.ControlPlaneNodes, null, "cp2", Token);
        Assert.Equal((worker.Metadata.Uid, NodeRoles.ControlPlane), (promoted.Metadata.Uid, promoted.Spec.Role));
    }

    [Fact]
    public async Task Reconcile_OnceTheNodeIsHeardOf_DeletesTheToken()
    {
        using var join = new JoinCase();
        var key = await ArrangeAsync(join);
        await ReconcileAsync(key);
        await ReconcileAsync(key);
        Assert.NotNull(await TokenAsync(join));

        await HeartbeatAsync();
        await ReconcileAsync(key);

        Assert.Null(await TokenAsync(join));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Reconcile_KilledAtAnyWrite_EndsTheSame(bool afterEffect)
    {
        for (var write = 1; ; write++)
        {
            using var join = new JoinCase();
            var api = new FakeKubernetes();
            var key = await ArrangeAsync(join, api);
            api.FailAtWrite = api.Writes.Count + write;
            api.FailAfterEffect = afterEffect;
            try
            {
                await ReconcileAsync(key, api);
                Assert.True(write > 5);
                return;
            }
            catch (KubernetesTransportException)
            {
                api.FailAtWrite = null;
            }

            await ReconcileAsync(key, api);
            await ReconcileAsync(key, api);

            Assert.NotEmpty((await RequestAsync(key, api)).Status!.Certificate!);
            Assert.NotNull(await new SignersSecretStore(api).TryOpenAsync("cp2", join.Sealing, Token));
            Assert.Contains(api.Applied, manifest => manifest["kind"]!.GetValue<string>() == "ClusterRoleBinding");
        }
    }

    [Fact]
    public async Task Reconcile_SecondRequestWithAUsedToken_IsDenied()
    {
        using var join = new JoinCase();
        await ReconcileAsync(await ArrangeAsync(join));
        var other = PrivateKey.Create(KeyAlgorithm.EcdsaP256);
        join.Pem = NodeCsrBuilder.Create("cp3", "10.0.0.13", NodeRole.ControlPlane, other, join.Sealing.PublicKey);
        var second = join.Request;
        await _api.CreateAsync(ResourceTypes.CertificateSigningRequests, second, Token);

        await ReconcileAsync(ObjectKey.Of(second));

        var denied = Assert.Single((await RequestAsync(ObjectKey.Of(second))).Status!.Conditions!);
        Assert.Equal(("Denied", "TokenUsed"), (denied.Type, denied.Reason));
    }

    [Fact]
    public async Task Reconcile_WithoutARevision_WaitsAndSignsNothing()
    {
        using var join = new JoinCase();
        var key = await ArrangeAsync(join, latestRevision: null);

        var result = await ReconcileAsync(key);

        Assert.NotNull(result.RequeueAfter);
        Assert.Null((await RequestAsync(key)).Status?.Certificate);
    }

    [Fact]
    public async Task Reconcile_TwoMachinesOfOneNameWaitForARevision_AdmitsOne()
    {
        using var first = new JoinCase();
        using var second = new JoinCase();
        var request = second.Request;
        var (winner, loser) = (await ArrangeAsync(first, latestRevision: null), ObjectKey.Of(request));
        await _api.CreateAsync(ResourceTypes.Secrets, second.TokenSecret!, Token);
        await _api.CreateAsync(ResourceTypes.CertificateSigningRequests, request, Token);
        foreach (var key in new[] { winner, loser })
            await ReconcileAsync(key);
        var revision = new JsonObject { ["status"] = new JsonObject { ["latestRevision"] = 7 } };
        await _api.MergePatchStatusAsync(ResourceTypes.ControlPlanes, null, "cluster", revision, Token);

        foreach (var key in new[] { winner, loser, winner })
            await ReconcileAsync(key);

        Assert.NotEmpty((await RequestAsync(winner)).Status!.Certificate!);
        var refused = (await RequestAsync(loser)).Status!;
        Assert.Null(refused.Certificate);
        Assert.Contains(refused.Conditions!, condition => condition is { Type: "Failed", Reason: "NameTaken" });
        Assert.NotNull(await new SignersSecretStore(_api).TryOpenAsync("cp2", first.Sealing, Token));
    }

    [Fact]
    public async Task Reconcile_WorkerJoin_GetsAnIdentityAndAnObjectToReportInButNoSigners()
    {
        using var join = new JoinCase(NodeRole.Worker);
        var key = await ArrangeAsync(join);

        await ReconcileAsync(key);

        Assert.NotEmpty((await RequestAsync(key)).Status!.Certificate!);
        Assert.Null(await new SignersSecretStore(_api).RecipientAsync("cp2", Token));
        var created = await _api.GetAsync(ResourceTypes.ControlPlaneNodes, null, "cp2", Token);
        Assert.Equal((0L, NodeRoles.Worker, "10.0.0.12"), (created.Spec.TargetRevision, created.Spec.Role, created.Spec.Ip));
        Assert.Contains(_api.Applied, manifest =>
            manifest["kind"]!.GetValue<string>() == "ClusterRoleBinding"
            && manifest["metadata"]!["name"]!.GetValue<string>() == "cpctl:agent:cp2"
        );
        Assert.NotNull(await TokenAsync(join));
        Assert.Equal(join.KeyFingerprint, created.Metadata.Annotations!["cpctl.dev/identity"]);
        Assert.Equal(["cpctl.dev/worker"], created.Metadata.Labels!.Keys);
        using var identity = X509Certificate2.CreateFromPem(Encoding.ASCII.GetString((await RequestAsync(key)).Status!.Certificate!));
        Assert.Equal($"O=cpctl:workers, O=cpctl:node:{created.Metadata.Uid}, CN=cpctl:agent:cp2", identity.Subject);
    }

    [Fact]
    public async Task Reconcile_ApprovedRenewalOfAWorkerThatIsRemovedMeanwhile_FailsAndMakesNoNodeAgain()
    {
        using var join = new JoinCase(NodeRole.Worker);
        join.AskAsWorker("u2");
        ArrangeCluster(_api, 7);
        var request = join.Request;
        request.Status = new CertificateSigningRequestStatus
        {
            Conditions = [new CertificateSigningRequestCondition { Type = "Approved", Status = ConditionStatus.True }],
        };
        _api.Put(ResourceTypes.CertificateSigningRequests, request);

        await ReconcileAsync(ObjectKey.Of(request));

        var answered = (await RequestAsync(ObjectKey.Of(request))).Status!;
        Assert.Contains(answered.Conditions!, condition => condition is { Type: "Failed", Reason: "NodeRemoved" });
        Assert.Null(answered.Certificate);
        Assert.Null(await _api.TryGetAsync(ResourceTypes.ControlPlaneNodes, null, "cp2", Token));
    }

    [Theory]
    [InlineData("kubelet", true, true)]
    [InlineData("kubelet-client", true, true)]
    [InlineData("kubelet", false, true)]
    [InlineData("kubelet-client", true, false)]
    public async Task Reconcile_WorkersKubelet_IsSignedForItsOwnAddressAndWhileItIsANodeOnly(string name, bool own, bool known)
    {
        using var join = new JoinCase(NodeRole.Worker)
        {
            Username = "cpctl:agent:cp2",
            Groups = ["cpctl:workers"],
            Signer = WellKnownNames.KubeletSigner,
        };
        var identity = new NodeIdentity("cp2", own ? "10.0.0.12" : "10.0.0.11", NodeRole.Worker, Guid.Empty, "");
        var leaf = LeafCatalog.ForWorker(identity, _node.Paths).Single(leaf => leaf.Name == name);
        join.Pem = NodeCsrBuilder.ForLeaf(leaf, join.Key);
        join.Usages = NodeCsrBuilder.Usages(leaf.Use);
        var key = await ArrangeAsync(join);
        await _api.TryCreateAsync(ResourceTypes.Nodes, new KubeNode { Metadata = new ObjectMeta { Name = "cp2" } }, Token);
        if (known)
            _api.Put(ResourceTypes.ControlPlaneNodes, JoinCase.Worker());

        await ReconcileAsync(key);

        Assert.Equal(own && known, (await RequestAsync(key)).Status!.Certificate is { Length: > 0 });
    }

    [Fact]
    public async Task RequestIdentity_AgainstTheController_InstallsAPairTheAgentCanUse()
    {
        ArrangeCluster(_api, 7);
        var token = await new BootstrapTokenStore(_api, _node.Time) { Pool = "gpu" }.CreateAsync(NodeRole.Worker, null, null, Token);
        RequestAs($"system:bootstrap:{token.Id}", WellKnownNames.WorkerBootstrappers);
        _api.Created = key => ReconcileAsync(key);
        var join = new NodeJoinClient(_api, _node.Paths, _node.Time);

        var outcome = await join.RequestIdentityAsync(
            "w1",
            "10.0.0.21",
            NodeRole.Worker,
            _node.Signers.Cluster.Active.Certificate,
            null,
            Token
        );

        Assert.True(join.HasIdentity("w1", "10.0.0.21", NodeRole.Worker, _node.Signers.Cluster.Active.Certificate));
        Assert.Equal(new DateTimeOffset(_node.Signers.Cluster.Active.Certificate.NotAfter).ToUniversalTime(), outcome.NotAfter);
        Assert.Empty(Directory.EnumerateFiles(_node.Paths.PkiDirectory, "*pending*"));

        var identity = new NodeIdentity("w1", "10.0.0.21", NodeRole.Worker, Guid.Empty, "lb.example:6443");
        var node = await _api.GetAsync(ResourceTypes.ControlPlaneNodes, null, "w1", Token);
        Assert.Equal("gpu", node.Spec.Pool);
        RequestAs("cpctl:agent:w1", LeafCatalog.WorkersGroup, $"cpctl:node:{node.Metadata.Uid}");
        var worker = new WorkerCertificateRenewer(_api, _node.Paths, _node.Time);
        X509Certificate2Collection trusted = [_node.Signers.Cluster.Active.Certificate];
        var leaves = await worker.EnsureAllAsync(identity, trusted, KeyAlgorithm.EcdsaP256, null, Token);
        Assert.Equal([LeafDefect.None, LeafDefect.Missing, LeafDefect.Missing], leaves.Select(leaf => leaf.Found));

        _node.Time.Advance(_node.Settings.LeafValidity * 0.9);
        leaves = await worker.EnsureAllAsync(identity, trusted, KeyAlgorithm.EcdsaP256, null, Token);
        Assert.Equal([LeafDefect.None, LeafDefect.DueForRenewal, LeafDefect.DueForRenewal], leaves.Select(leaf => leaf.Found));
        Assert.All(await worker.EnsureAllAsync(identity, trusted, KeyAlgorithm.EcdsaP256, null, Token), leaf => Assert.False(leaf.Changed));

        // Off until they have expired: its own identity is what it asks for new ones with.
        _node.Time.Advance(_node.Settings.LeafValidity * 2);
        leaves = await worker.EnsureAllAsync(identity, trusted, KeyAlgorithm.EcdsaP256, null, Token);
        Assert.Equal([LeafDefect.None, LeafDefect.Expired, LeafDefect.Expired], leaves.Select(leaf => leaf.Found));
        Assert.All(await worker.EnsureAllAsync(identity, trusted, KeyAlgorithm.EcdsaP256, null, Token), leaf => Assert.False(leaf.Changed));
    }

    [Fact]
    public async Task RequestIdentity_Denied_SaysWhyAndWhatToDo()
    {
        ArrangeCluster(_api, 7);
        RequestAs("system:bootstrap:abcdef", WellKnownNames.WorkerBootstrappers);
        _api.Created = key => ReconcileAsync(key);

        var error = await Assert.ThrowsAsync<CpctlException>(() =>
            new NodeJoinClient(_api, _node.Paths, _node.Time).RequestIdentityAsync(
                "w1",
                "10.0.0.21",
                NodeRole.Worker,
                _node.Signers.Cluster.Active.Certificate,
                null,
                Token
            )
        );

        Assert.Equal(ExitCode.Refused, error.Code);
        Assert.Contains("abcdef no longer exists", error.Why);
        Assert.Contains("cpctl token create", error.Remedy);
    }

    [Fact]
    public async Task Reconcile_TokenWithACount_AdmitsThatManyWorkersAndTheirRetries()
    {
        ArrangeCluster(_api, 7);
        var tokens = new BootstrapTokenStore(_api, _node.Time) { Count = 2 };
        var (token, key) = (await tokens.CreateAsync(NodeRole.Worker, null, null, Token), NewKey());
        using var controller = Controller(_api);

        Assert.Null(await AskAsync(controller, token, "w1", "10.0.0.21", key));
        Assert.Equal("NameTaken", await AskAsync(controller, token, "w1", "10.0.0.22", NewKey()));
        Assert.Null(await AskAsync(controller, token, "w2", "10.0.0.22", key));
        Assert.Equal("TokenUsed", await AskAsync(controller, token, "w3", "10.0.0.23", key));
        Assert.Null(await AskAsync(controller, token, "w1", "10.0.0.21", key));

        Assert.Equal(2, Assert.Single(await tokens.ListAsync(Token)).Admitted);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Reconcile_TokenWithACountAndKilledAtAnyWrite_CountsTheWorkerOnce(bool afterEffect)
    {
        for (var write = 1; write <= 6; write++)
        {
            using var join = new JoinCase(NodeRole.Worker);
            join.TokenSecret = BootstrapTokenSecret.Create(join.Token, NodeRole.Worker, JoinCase.Now.AddHours(1), null, count: 1);
            var api = new FakeKubernetes();
            var key = await ArrangeAsync(join, api);
            (api.FailAtWrite, api.FailAfterEffect) = (api.Writes.Count + write, afterEffect);
            await Assert.ThrowsAsync<KubernetesTransportException>(() => ReconcileAsync(key, api));

            await ReconcileAsync(key, api);

            Assert.NotEmpty((await RequestAsync(key, api)).Status!.Certificate!);
            Assert.Equal(1, Assert.Single(await new BootstrapTokenStore(api, _node.Time).ListAsync(Token)).Admitted);
        }
    }

    [Fact]
    public async Task Reconcile_WhileTheCachesLearnNothing_KnowsWhichAddressesAreTaken()
    {
        ArrangeCluster(_api, 7);
        var token = await new BootstrapTokenStore(_api, _node.Time).CreateAsync(NodeRole.Worker, null, null, Token);
        using var controller = Controller(_api);

        Assert.Equal("AddressTaken", await AskAsync(controller, token, "w1", "10.0.0.11", NewKey()));
        Assert.Equal("NameReserved", await AskAsync(controller, token, "cp1", "10.0.0.21", NewKey()));
        Assert.Null(await AskAsync(controller, token, "w1", "10.0.0.21", NewKey()));
        Assert.Equal("AddressTaken", await AskAsync(controller, token, "w2", "10.0.0.21", NewKey()));
        await _api.DeleteAsync(ResourceTypes.ControlPlaneNodes, null, "w1", Token);
        Assert.Null(await AskAsync(controller, token, "w2", "10.0.0.21", NewKey()));
    }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>Makes the fake API record this user and these groups in new certificate requests, as a real one does.</summary>
    private void RequestAs(string user, params string[] groups) =>
        _api.OnCreate = created =>
        {
            if ((string?)created["kind"] != "CertificateSigningRequest")
                return;
            created["spec"]!["username"] = user;
            created["spec"]!["groups"] = new JsonArray([.. groups.Select(group => JsonValue.Create(group))]);
        };

    private async Task<ObjectKey> ArrangeAsync(JoinCase join, FakeKubernetes? api = null, long? latestRevision = 7)
    {
        api ??= _api;
        ArrangeCluster(api, latestRevision);
        await api.CreateAsync(ResourceTypes.Secrets, join.TokenSecret!, Token);
        var request = join.Request;
        await api.CreateAsync(ResourceTypes.CertificateSigningRequests, request, Token);
        return ObjectKey.Of(request);
    }

    private static void ArrangeCluster(FakeKubernetes api, long? latestRevision)
    {
        var spec = new ControlPlaneSpec { Version = "v1.30.0", ControlPlaneEndpoint = "lb.example:6443" };
        api.Put(
            ResourceTypes.ControlPlanes,
            new ControlPlane
            {
                Metadata = new ObjectMeta { Name = "cluster" },
                Spec = spec,
                Status = new ControlPlaneStatus { LatestRevision = latestRevision },
            }
        );
        api.Put(
            ResourceTypes.ControlPlaneNodes,
            new ControlPlaneNode
            {
                Status = new() { LastGoodRevision = latestRevision },
                Metadata = new ObjectMeta { Name = "cp1" },
                Spec = new ControlPlaneNodeSpec { Ip = "10.0.0.11" },
            }
        );
    }

    private NodeIdentityController Controller(IKubernetesClient api) =>
        new(
            api.For(NodeIdentityController.Declaration),
            Unstarted(api, ResourceTypes.ControlPlaneNodes),
            Unstarted(api, ResourceTypes.Nodes),
            () => _node.Signers,
            "10.0.0.11:6443",
            _node.Time,
            NullLogger.Instance
        );

    /// <summary>A cache that learns nothing, as one whose watch is broken.</summary>
    private Informer<T> Unstarted<T>(IKubernetesClient api, ResourceType<T> type)
        where T : class, IKubeObject => new(api, type, new InformerOptions(), _node.Time, NullLogger.Instance);

    /// <summary>Lets a worker ask for its identity with a token.</summary>
    /// <returns>The reason of the refusal; null if the worker is admitted.</returns>
    private async Task<string?> AskAsync(NodeIdentityController controller, BootstrapToken token, string name, string ip, PrivateKey key)
    {
        var pem = NodeCsrBuilder.Create(name, ip, NodeRole.Worker, key, null);
        var request = NodeCsrBuilder.ToObject($"join-{_api.Writes.Count}", name, WellKnownNames.NodeSigner, LeafKeyUsage.Client, pem);
        RequestAs($"system:bootstrap:{token.Id}", WellKnownNames.WorkerBootstrappers);
        await _api.CreateAsync(ResourceTypes.CertificateSigningRequests, request, Token);
        await controller.ReconcileAsync(ObjectKey.Of(request), Token);
        var status = (await RequestAsync(ObjectKey.Of(request))).Status!;
        return status.Certificate is null ? status.Conditions![^1].Reason : null;
    }

    private static PrivateKey NewKey() => PrivateKey.Create(KeyAlgorithm.EcdsaP256);

    private async Task<ReconcileResult> ReconcileAsync(ObjectKey key, FakeKubernetes? api = null)
    {
        using var controller = Controller(api ?? _api);
        return await controller.ReconcileAsync(key, Token);
    }

    private Task<CertificateSigningRequest> RequestAsync(ObjectKey key, FakeKubernetes? api = null) =>
        (api ?? _api).GetAsync(ResourceTypes.CertificateSigningRequests, null, key.Name, Token);

    private Task<Secret?> TokenAsync(JoinCase join) =>
        _api.TryGetAsync(ResourceTypes.Secrets, WellKnownNames.TokenNamespace, BootstrapTokenSecret.Name(join.Token.Id), Token);

    private Task<ControlPlaneNode> HeartbeatAsync() =>
        _api.MergePatchStatusAsync(
            ResourceTypes.ControlPlaneNodes,
            null,
            "cp2",
            new JsonObject { ["status"] = new JsonObject { ["lastHeartbeat"] = "2030-01-02T03:04:10Z" } },
            Token
        );
}
