using System.Security.Cryptography.X509Certificates;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal;
using Cpctl.Pki.Leaves;
using Cpctl.Pki.Signers;
using Microsoft.Extensions.Logging;

namespace Cpctl.Pki.Joining;

/// <summary>
/// The operator's controller for nodes' CertificateSigningRequests, with the signerNames <c>cpctl.dev/node</c> and
/// <c>cpctl.dev/kubelet</c>. Every step is idempotent, so the next leading operator can resume an interrupted join.
/// </summary>
public sealed partial class NodeIdentityController : KeyedController<ObjectKey>
{
    /// <summary>
    /// The poll interval while a join waits for something that is not watched: a revision, or the node's first heartbeat.
    /// </summary>
    private static readonly TimeSpan Recheck = TimeSpan.FromSeconds(2);

    private readonly IKubernetesClient _client;
    private readonly Func<SignerSet> _signers;
    private readonly string _endpoint;
    private readonly Informer<CertificateSigningRequest> _requests;
    private readonly NodeAddressIndex _addresses;
    private readonly JoinPolicyInputsReader _facts;
    private readonly JoiningNodeRegistrar _admission;
    private readonly CsrResponder _answers;

    /// <param name="client">A client with the operator's permissions.</param>
    /// <param name="signers">Reads the cluster's CAs and keys from this node's disk. Called each time, because they may be rotated.</param>
    /// <param name="endpoint">The endpoint when the spec names none.</param>
    /// <param name="logger">Logs admitted and denied requests.</param>
    public NodeIdentityController(
        IKubernetesClient client,
        Informer<ControlPlaneNode> nodes,
        Informer<KubeNode> kubeNodes,
        Func<SignerSet> signers,
        string endpoint,
        TimeProvider time,
        ILogger logger
    )
        : base(Declaration.Name, time, logger)
    {
        _client = client;
        _signers = signers;
        _endpoint = endpoint;
        _requests = new Informer<CertificateSigningRequest>(
            client,
            ResourceTypes.CertificateSigningRequests,
            new InformerOptions(),
            time,
            logger
        );
        _addresses = new NodeAddressIndex(client);
        _facts = new JoinPolicyInputsReader(client, _addresses, time);
        _admission = new JoiningNodeRegistrar(client, _addresses);
        _answers = new CsrResponder(client, time);
        _requests.Subscribe(change => Enqueue(change.Object));
        nodes.Subscribe(_addresses.Follow);
        kubeNodes.Subscribe(_addresses.Follow);
    }

    public static ControllerAccessDeclaration Declaration { get; } =
        new(
            "node-identity",
            Reads: ["ControlPlane", "Node", "ConfigMap"],
            Writes:
            [
                new(["CertificateSigningRequest"], ControllerWriteScope.AnyName, ["approval", "status"], "the answer to a node's request"),
                new(
                    ["ControlPlaneNode"],
                    ControllerWriteScope.AnyName,
                    ["metadata.annotations.cpctl.dev/identity"],
                    "the key with which the node joined"
                ),
                MultiWriterDeclarations.NodeObjects,
                MultiWriterDeclarations.NodeAddress,
                MultiWriterDeclarations.NodeRole,
                MultiWriterDeclarations.AgentRoles,
                MultiWriterDeclarations.Signers,
                MultiWriterDeclarations.BootstrapTokens,
            ]
        );

    public override async Task RunAsync(CancellationToken cancellationToken)
    {
        _addresses.Invalidate();

        // Requeue the cached CertificateSigningRequests, so that none is missed when this operator becomes the leader again.
        foreach (var request in _requests.List())
            Enqueue(request);

        using var both = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task[] tasks = [_requests.RunAsync(both.Token), base.RunAsync(both.Token)];
        try
        {
            await await Task.WhenAny(tasks);
        }
        finally
        {
            await both.CancelAsync();
            await Task.WhenAll(tasks).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private void Enqueue(CertificateSigningRequest request)
    {
        if (request.Spec.SignerName is WellKnownNames.NodeSigner or WellKnownNames.KubeletSigner)
            Pending.Add(ObjectKey.Of(request));
    }

    public override async Task<ReconcileResult> ReconcileAsync(ObjectKey name, CancellationToken cancellationToken)
    {
        var request = await _client.TryGetAsync(ResourceTypes.CertificateSigningRequests, ns: null, name.Name, cancellationToken);
        if (request is null || CsrResponder.Has(request, CsrResponder.Denied) || CsrResponder.Has(request, CsrResponder.Failed))
            return ReconcileResult.Done;

        if (request.Status?.Certificate is { Length: > 0 })
        {
            return request.Spec.SignerName != WellKnownNames.NodeSigner || await _admission.RetireTokenAsync(request, cancellationToken)
                ? ReconcileResult.Done
                : ReconcileResult.After(Recheck);
        }

        var controlPlane = await _client.TryGetAsync(ResourceTypes.ControlPlanes, ns: null, ControlPlane.OnlyName, cancellationToken);
        if (controlPlane is null)
            return ReconcileResult.After(Recheck);

        var settings = PkiSettings.From(controlPlane.Spec, _endpoint);
        var facts = await _facts.ReadAsync(request, settings, controlPlane.Spec, cancellationToken);
        return request.Spec.SignerName == WellKnownNames.KubeletSigner
            ? await AnswerKubeletAsync(request, facts, settings, cancellationToken)
            : await AnswerNodeAsync(request, facts, settings, cancellationToken);
    }

    private async Task<ReconcileResult> AnswerKubeletAsync(
        CertificateSigningRequest request,
        JoinPolicyInputs facts,
        PkiSettings settings,
        CancellationToken cancellationToken
    )
    {
        var (leaf, key, decision) = KubeletCsrApprovalPolicy.Decide(facts);
        if (leaf is null || key is null)
            return await RefuseAsync(request, decision, cancellationToken);

        request = await _answers.ApproveAsync(request, decision, cancellationToken);
        return await SignAsync(request, leaf, key, settings, cancellationToken);
    }

    private async Task<ReconcileResult> AnswerNodeAsync(
        CertificateSigningRequest request,
        JoinPolicyInputs facts,
        PkiSettings settings,
        CancellationToken cancellationToken
    )
    {
        // Parse the CSR even if a user or a previous operator has approved it, because part of the policy is rechecked before signing.
        var (terms, problem) = JoinRequestParser.Read(request.Spec.Request);
        var isApproved = CsrResponder.Has(request, CsrResponder.Approved);
        var decision = !isApproved || terms is null ? JoinRequestPolicy.Decide(facts) : JoinRequestPolicy.ChangeSinceApproval(facts, terms);
        if (decision is { Approved: false } || terms is null)
            return await RefuseAsync(request, decision ?? JoinDecision.Deny("Malformed", problem), cancellationToken);

        if (!await _admission.ClaimTokenAsync(facts, terms, cancellationToken))
        {
            return ReconcileResult.After(TimeSpan.FromMilliseconds(100)); // Decides again with the changed token.
        }

        if (decision is not null)
            request = await _answers.ApproveAsync(request, decision, cancellationToken);

        if (
            WorkerPromotionPolicy.Applies(request, terms)
            && facts.ControlPlaneNode is { Spec.Role: NodeRoles.Worker } worker
            && !await _admission.PromoteAsync(worker, terms, cancellationToken)
        )
        {
            return ReconcileResult.After(TimeSpan.FromMilliseconds(100));
        }

        var signers = _signers();
        if (
            terms.Role == NodeRole.ControlPlane
            && !await _admission.PrepareControlPlaneAsync(signers, terms, facts.Token, cancellationToken)
        )
        {
            LogWaitsForRevision(Logger, terms.Node);
            return ReconcileResult.After(Recheck);
        }

        var identity = new NodeIdentity(terms.Node, terms.Ip, terms.Role, signers.ClusterId, settings.Endpoint);
        var leaf = LeafCatalog.Agent(identity, new NodePaths());
        if (terms.Role == NodeRole.Worker)
        {
            // Detect a worker's certificate renewal, which must not recreate a ControlPlaneNode that was deleted in the meantime.
            var isRenewal = KubeletCsrApprovalPolicy.NodeOf(request) is not null;
            if (
                await _admission.PrepareWorkerAsync(terms, facts.Token, mayCreate: !isRenewal, cancellationToken)
                is not { Metadata.Uid: { } uid }
            )
            {
                return ReconcileResult.After(TimeSpan.FromMilliseconds(100));
            }

            leaf = leaf with { FurtherOrganization = NodeUidGroup.GroupOf(uid) };
        }

        return await SignAsync(request, leaf, terms.PublicKey, settings, cancellationToken);
    }

    private async Task<ReconcileResult> SignAsync(
        CertificateSigningRequest request,
        LeafSpec leaf,
        PublicKey key,
        PkiSettings settings,
        CancellationToken cancellationToken
    )
    {
        // Sign only if the CAs on this node's disk match those in the cluster's Secret; during a CA rotation the disk may lag behind.
        var signers = _signers();
        if (await new SignersSecretStore(_client).GenerationAsync(cancellationToken) is { } published && published != signers.Generation)
            return ReconcileResult.After(Recheck);

        await _answers.SignAsync(request, leaf, key, signers.Cluster.Active, settings.LeafValidity, cancellationToken);
        LogSigned(Logger, leaf.CommonName, request.Metadata.Name ?? "");
        return ReconcileResult.After(Recheck);
    }

    private async Task<ReconcileResult> RefuseAsync(
        CertificateSigningRequest request,
        JoinDecision decision,
        CancellationToken cancellationToken
    )
    {
        LogDenied(Logger, request.Metadata.Name ?? "", decision.Reason, decision.Message);
        await _answers.RefuseAsync(request, decision, cancellationToken);
        return ReconcileResult.Done;
    }

    [LoggerMessage(2100, LogLevel.Information, "Signed {User} for request {Request}.")]
    private static partial void LogSigned(ILogger logger, string user, string request);

    [LoggerMessage(2101, LogLevel.Warning, "Denied request {Request}: {Reason}: {Message}")]
    private static partial void LogDenied(ILogger logger, string request, string reason, string message);

    [LoggerMessage(
        2102,
        LogLevel.Information,
        "Node {Node} waits to join: there is no revision yet, or this node has not loaded the published signers yet."
    )]
    private static partial void LogWaitsForRevision(ILogger logger, string node);
}
