using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Leaves;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Tests.Joining;

[Trait("Category", "Unit")]
public sealed class NodeIdentityControllerTests : IDisposable
{
    private readonly AdmittingCluster _cluster = new();

    private FakeKubernetes Api => _cluster.Api;

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public async Task Reconcile_ControlPlaneJoin_PreparesTheNodeAndSignsItsIdentity()
    {
        using var join = new JoinCase();
        var key = await _cluster.ArrangeAsync(join);

        await _cluster.ReconcileAsync(key);

        var chain = AuthorityBundle.Read(Encoding.ASCII.GetString(_cluster.StatusOf(key)!.Certificate!));
        Assert.True(LeafInspector.IsSignedBy(chain[0], _cluster.Node.Signers.Cluster.Active.Certificate));
        Assert.Equal(LeafKeyUsage.Client, LeafKeyUsageConverter.Of(chain[0]));
        Assert.Empty(SubjectAltNameNormalizer.Of(chain[0]));
        var opened = await new SignersSecretStore(Api).TryOpenAsync("cp2", join.Sealing, Cancellation);
        Assert.Equal(_cluster.Node.Signers.ToJson(), opened!.ToJson());
        var created = await Api.GetAsync(ResourceTypes.ControlPlaneNodes, null, "cp2", Cancellation);
        Assert.Null(created.Metadata.Labels);
        Assert.Equal((7L, NodeRoles.ControlPlane, "10.0.0.12"), (created.Spec.TargetRevision, created.Spec.Role, created.Spec.Ip));
        Assert.Contains(Api.Applied, IsAgentsBinding);
        Assert.NotNull(await TokenAsync(join));
    }

    [Fact]
    public async Task Reconcile_PromotedWorker_ChangesItsRoleAndSealsTheKeys()
    {
        using var join = new JoinCase();
        var worker = JoinCase.Worker(uid: null);
        worker.Spec.DesiredRole = NodeRoles.ControlPlane;
        worker = await Api.CreateAsync(ResourceTypes.ControlPlaneNodes, worker, Cancellation);
        join.AskAsWorker(worker.Metadata.Uid);
        _cluster.PutControlPlane();
        var key = await _cluster.SubmitAsync(join.Request);

        await _cluster.ReconcileAsync(key);

        Assert.NotNull(_cluster.StatusOf(key)!.Certificate);
        Assert.NotNull(await new SignersSecretStore(Api).TryOpenAsync("cp2", join.Sealing, Cancellation));
        var promoted = await Api.GetAsync(ResourceTypes.ControlPlaneNodes, null, "cp2", Cancellation);
        Assert.Equal((worker.Metadata.Uid, NodeRoles.ControlPlane), (promoted.Metadata.Uid, promoted.Spec.Role));
    }

    [Fact]
    public async Task Reconcile_OnceTheNodeIsHeardOf_DeletesTheToken()
    {
        using var join = new JoinCase();
        var key = await _cluster.ArrangeAsync(join);
        await _cluster.ReconcileAsync(key);
        await _cluster.ReconcileAsync(key);
        Assert.NotNull(await TokenAsync(join));

        await HeartbeatAsync();
        await _cluster.ReconcileAsync(key);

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
            using var cluster = new AdmittingCluster();
            var api = cluster.Api;
            var key = await cluster.ArrangeAsync(join);
            api.FailAtWrite = api.Writes.Count + write;
            api.FailAfterEffect = afterEffect;
            try
            {
                await cluster.ReconcileAsync(key);
                Assert.True(write > 5);
                return;
            }
            catch (KubernetesTransportException)
            {
                api.FailAtWrite = null;
            }

            await cluster.ReconcileAsync(key);
            await cluster.ReconcileAsync(key);

            Assert.NotEmpty(cluster.StatusOf(key)!.Certificate!);
            Assert.NotNull(await new SignersSecretStore(api).TryOpenAsync("cp2", join.Sealing, Cancellation));
            Assert.Contains(api.Applied, manifest => manifest["kind"]!.GetValue<string>() == "ClusterRoleBinding");
        }
    }

    [Fact]
    public async Task Reconcile_SecondRequestWithAUsedToken_IsDenied()
    {
        using var join = new JoinCase();
        await _cluster.ReconcileAsync(await _cluster.ArrangeAsync(join));
        var other = PrivateKey.Create(KeyAlgorithm.EcdsaP256);
        join.Pem = NodeCsrBuilder.Create("cp3", "10.0.0.13", NodeRole.ControlPlane, other, join.Sealing.PublicKey);
        var second = await _cluster.SubmitAsync(join.Request);

        await _cluster.ReconcileAsync(second);

        var denied = Assert.Single(_cluster.StatusOf(second)!.Conditions!);
        Assert.Equal(("Denied", "TokenUsed"), (denied.Type, denied.Reason));
    }

    [Fact]
    public async Task Reconcile_WithoutARevision_WaitsAndSignsNothing()
    {
        using var join = new JoinCase();
        var key = await _cluster.ArrangeAsync(join, latestRevision: null);

        var result = await _cluster.ReconcileAsync(key);

        Assert.NotNull(result.RequeueAfter);
        Assert.Null(_cluster.StatusOf(key)?.Certificate);
    }

    [Fact]
    public async Task Reconcile_TwoMachinesOfOneNameWaitForARevision_AdmitsOne()
    {
        using var first = new JoinCase();
        using var second = new JoinCase();
        var winner = await _cluster.ArrangeAsync(first, latestRevision: null);
        await Api.CreateAsync(ResourceTypes.Secrets, second.TokenSecret!, Cancellation);
        var loser = await _cluster.SubmitAsync(second.Request);
        foreach (var key in new[] { winner, loser })
            await _cluster.ReconcileAsync(key);
        var revision = new JsonObject { ["status"] = new JsonObject { ["latestRevision"] = 7 } };
        await Api.MergePatchStatusAsync(ResourceTypes.ControlPlanes, null, "cluster", revision, Cancellation);

        foreach (var key in new[] { winner, loser, winner })
            await _cluster.ReconcileAsync(key);

        Assert.NotEmpty(_cluster.StatusOf(winner)!.Certificate!);
        var refused = _cluster.StatusOf(loser)!;
        Assert.Null(refused.Certificate);
        Assert.Contains(refused.Conditions!, condition => condition is { Type: "Failed", Reason: "NameTaken" });
        Assert.NotNull(await new SignersSecretStore(Api).TryOpenAsync("cp2", first.Sealing, Cancellation));
    }

    [Fact]
    public async Task Reconcile_WorkerJoin_GetsAnIdentityAndAnObjectToReportInButNoSigners()
    {
        using var join = new JoinCase(NodeRole.Worker);
        var key = await _cluster.ArrangeAsync(join);

        await _cluster.ReconcileAsync(key);

        Assert.NotEmpty(_cluster.StatusOf(key)!.Certificate!);
        Assert.Null(await new SignersSecretStore(Api).RecipientAsync("cp2", Cancellation));
        var created = await Api.GetAsync(ResourceTypes.ControlPlaneNodes, null, "cp2", Cancellation);
        Assert.Equal((0L, NodeRoles.Worker, "10.0.0.12"), (created.Spec.TargetRevision, created.Spec.Role, created.Spec.Ip));
        Assert.Contains(Api.Applied, IsAgentsBinding);
        Assert.NotNull(await TokenAsync(join));
        Assert.Equal(join.KeyFingerprint, created.Metadata.Annotations!["cpctl.dev/identity"]);
        Assert.Equal(["cpctl.dev/worker"], created.Metadata.Labels!.Keys);
        using var identity = X509Certificate2.CreateFromPem(Encoding.ASCII.GetString(_cluster.StatusOf(key)!.Certificate!));
        Assert.Equal($"O=cpctl:workers, O=cpctl:node:{created.Metadata.Uid}, CN=cpctl:agent:cp2", identity.Subject);
    }

    [Fact]
    public async Task Reconcile_ApprovedRenewalOfAWorkerThatIsRemovedMeanwhile_FailsAndMakesNoNodeAgain()
    {
        using var join = new JoinCase(NodeRole.Worker);
        join.AskAsWorker("u2");
        _cluster.PutControlPlane();
        var request = join.Request;
        request.Status = new CertificateSigningRequestStatus
        {
            Conditions = [new CertificateSigningRequestCondition { Type = "Approved", Status = ConditionStatus.True }],
        };
        Api.Put(ResourceTypes.CertificateSigningRequests, request);

        await _cluster.ReconcileAsync(ObjectKey.Of(request));

        var answered = _cluster.StatusOf(ObjectKey.Of(request))!;
        Assert.Contains(answered.Conditions!, condition => condition is { Type: "Failed", Reason: "NodeRemoved" });
        Assert.Null(answered.Certificate);
        Assert.Null(await Api.TryGetAsync(ResourceTypes.ControlPlaneNodes, null, "cp2", Cancellation));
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
        var leaf = LeafCatalog.ForWorker(identity, _cluster.Node.Paths).Single(leaf => leaf.Name == name);
        join.Pem = NodeCsrBuilder.ForLeaf(leaf, join.Key);
        join.Usages = NodeCsrBuilder.Usages(leaf.Use);
        var key = await _cluster.ArrangeAsync(join);
        await Api.TryCreateAsync(ResourceTypes.Nodes, new KubeNode { Metadata = new ObjectMeta { Name = "cp2" } }, Cancellation);
        if (known)
            Api.Put(ResourceTypes.ControlPlaneNodes, JoinCase.Worker());

        await _cluster.ReconcileAsync(key);

        Assert.Equal(own && known, _cluster.StatusOf(key)!.Certificate is { Length: > 0 });
    }

    [Fact]
    public async Task Reconcile_TokenWithACount_AdmitsThatManyWorkersAndTheirRetries()
    {
        _cluster.PutControlPlane();
        var tokens = new BootstrapTokenStore(Api, _cluster.Node.Time) { Count = 2 };
        var (token, key) = (await tokens.CreateAsync(NodeRole.Worker, null, null, Cancellation), NewKey());
        using var controller = _cluster.Controller();

        Assert.Null(await AskAsync(controller, token, "w1", "10.0.0.21", key));
        Assert.Equal("NameTaken", await AskAsync(controller, token, "w1", "10.0.0.22", NewKey()));
        Assert.Null(await AskAsync(controller, token, "w2", "10.0.0.22", key));
        Assert.Equal("TokenUsed", await AskAsync(controller, token, "w3", "10.0.0.23", key));
        Assert.Null(await AskAsync(controller, token, "w1", "10.0.0.21", key));

        Assert.Equal(2, Assert.Single(await tokens.ListAsync(Cancellation)).Admitted);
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
            using var cluster = new AdmittingCluster();
            var api = cluster.Api;
            var key = await cluster.ArrangeAsync(join);
            (api.FailAtWrite, api.FailAfterEffect) = (api.Writes.Count + write, afterEffect);
            await Assert.ThrowsAsync<KubernetesTransportException>(() => cluster.ReconcileAsync(key));

            await cluster.ReconcileAsync(key);

            Assert.NotEmpty(cluster.StatusOf(key)!.Certificate!);
            Assert.Equal(1, Assert.Single(await new BootstrapTokenStore(api, cluster.Node.Time).ListAsync(Cancellation)).Admitted);
        }
    }

    [Fact]
    public async Task Reconcile_WhileTheCachesLearnNothing_KnowsWhichAddressesAreTaken()
    {
        _cluster.PutControlPlane();
        var token = await new BootstrapTokenStore(Api, _cluster.Node.Time).CreateAsync(NodeRole.Worker, null, null, Cancellation);
        using var controller = _cluster.Controller();

        Assert.Equal("AddressTaken", await AskAsync(controller, token, "w1", "10.0.0.11", NewKey()));
        Assert.Equal("NameReserved", await AskAsync(controller, token, "cp1", "10.0.0.21", NewKey()));
        Assert.Null(await AskAsync(controller, token, "w1", "10.0.0.21", NewKey()));
        Assert.Equal("AddressTaken", await AskAsync(controller, token, "w2", "10.0.0.21", NewKey()));
        await Api.DeleteAsync(ResourceTypes.ControlPlaneNodes, null, "w1", Cancellation);
        Assert.Null(await AskAsync(controller, token, "w2", "10.0.0.21", NewKey()));
    }

    /// <summary>Lets a worker ask for its identity with a token.</summary>
    /// <returns>The reason of the refusal; null if the worker is admitted.</returns>
    private async Task<string?> AskAsync(NodeIdentityController controller, BootstrapToken token, string name, string ip, PrivateKey key)
    {
        var pem = NodeCsrBuilder.Create(name, ip, NodeRole.Worker, key, null);
        var request = NodeCsrBuilder.ToObject($"join-{Api.Writes.Count}", name, WellKnownNames.NodeSigner, LeafKeyUsage.Client, pem);
        _cluster.RequestAs($"system:bootstrap:{token.Id}", WellKnownNames.WorkerBootstrappers);
        await _cluster.SubmitAsync(request);
        await controller.ReconcileAsync(ObjectKey.Of(request), Cancellation);
        var status = _cluster.StatusOf(ObjectKey.Of(request))!;
        return status.Certificate is null ? status.Conditions![^1].Reason : null;
    }

    private static PrivateKey NewKey() => PrivateKey.Create(KeyAlgorithm.EcdsaP256);

    private Task<Secret?> TokenAsync(JoinCase join) =>
        Api.TryGetAsync(ResourceTypes.Secrets, WellKnownNames.TokenNamespace, BootstrapTokenSecret.Name(join.Token.Id), Cancellation);

    private Task<ControlPlaneNode> HeartbeatAsync() =>
        Api.MergePatchStatusAsync(
            ResourceTypes.ControlPlaneNodes,
            null,
            "cp2",
            new JsonObject { ["status"] = new JsonObject { ["lastHeartbeat"] = "2030-01-02T03:04:10Z" } },
            Cancellation
        );

    private static bool IsAgentsBinding(JsonObject manifest) =>
        (string?)manifest["kind"] == "ClusterRoleBinding" && (string?)manifest["metadata"]!["name"] == "cpctl:agent:cp2";
}
