using System.Security.Cryptography.X509Certificates;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;
using Cpctl.Pki.Sealing;

namespace Cpctl.Pki.Joining;

/// <summary>
/// Decides on requests for a node identity. A bootstrap token admits a node of the token's role under a name that no live node has; a
/// worker's agent may renew its own identity, or be promoted; everything else is denied. Pure.
/// </summary>
internal static class JoinRequestPolicy
{
    private const string TokenUserPrefix = "system:bootstrap:";
    private static readonly HashSet<string> ReservedNames = new(
        ["localhost", "kubernetes", "default", "svc", "cluster", "local"],
        StringComparer.Ordinal
    );

    public static JoinDecision Decide(JoinPolicyInputs facts)
    {
        var (terms, problem) = JoinRequestParser.Read(facts.Request.Spec.Request);
        if (terms is null)
            return JoinDecision.Deny("Malformed", problem);

        if (
            !facts
                .Request.Spec.Usages.Order(StringComparer.Ordinal)
                .SequenceEqual(NodeCsrBuilder.Usages(Leaves.LeafKeyUsage.Client).Order(StringComparer.Ordinal), StringComparer.Ordinal)
        )
        {
            return JoinDecision.Deny("Malformed", "the identity of a node is for client authentication only");
        }

        if (WorkerPromotionPolicy.Applies(facts.Request, terms))
            return ChangeSinceApproval(facts, terms) ?? JoinDecision.Approve($"worker {terms.Node} is promoted");

        return TokenId(facts.Request) is null
            ? Renewal(facts, terms)
            : TokenProblem(facts, terms)
                ?? EvictedProblem(facts, terms)
                ?? NameProblem(facts, terms)
                ?? AddressProblem(facts, terms.Node, terms.Ip, terms.Role)
                ?? FamilyProblem(facts, terms.Ip)
                ?? JoinDecision.Approve($"{Word(terms.Role)} {terms.Node} joins with token {TokenId(facts.Request)}");
    }

    /// <summary>
    /// Rechecks an approved certificate request before it is signed; returns a denial, or null if the approval still holds. The approval
    /// may have come from a user, or from an operator that then died. Also, two machines with the same name can both be approved while
    /// their joins wait for the cluster's first revision; only the first to be admitted gets the name.
    /// </summary>
    internal static JoinDecision? ChangeSinceApproval(JoinPolicyInputs facts, ParsedJoinRequest terms) =>
        EvictedProblem(facts, terms)
        ?? (
            WorkerPromotionPolicy.Applies(facts.Request, terms) ? WorkerPromotionPolicy.Problem(facts, terms)
            : KubeletCsrApprovalPolicy.NodeOf(facts.Request) == terms.Node ? WorkerIdentityRule.Problem(facts, terms.Node)
            : null
        )
        ?? (TokenId(facts.Request) is null || facts.ControlPlaneNode is null ? null : NameProblem(facts, terms));

    /// <summary>The id of the bootstrap token the requester used, or null.</summary>
    internal static string? TokenId(CertificateSigningRequest request) =>
        request.Spec.Username is { } user && user.StartsWith(TokenUserPrefix, StringComparison.Ordinal)
            ? user[TokenUserPrefix.Length..]
            : null;

    /// <summary>Whether the request is a retry by a worker that was already counted against its bootstrap token's node limit.</summary>
    internal static bool IsCounted(JoinPolicyInputs facts, ParsedJoinRequest terms) =>
        facts.Token?.Metadata.Annotations?.GetValueOrDefault(WellKnownNames.LastAdmittedAnnotation) == terms.NameAndKey
        || (facts.ControlPlaneNode is { } node && WorkerIdentityRule.JoinedKey(node) == terms.KeyFingerprint);

    private static JoinDecision Renewal(JoinPolicyInputs facts, ParsedJoinRequest terms)
    {
        var spec = facts.Request.Spec;
        return
            terms.Role == NodeRole.Worker
            && spec.Username == $"cpctl:agent:{terms.Node}"
            && spec.Groups?.Contains(Leaves.LeafCatalog.WorkersGroup, StringComparer.Ordinal) == true
            ? WorkerIdentityRule.Problem(facts, terms.Node)
                ?? MovedProblem(facts, terms)
                ?? AddressProblem(facts, terms.Node, terms.Ip, terms.Role)
                ?? JoinDecision.Approve($"worker {terms.Node} renews its identity")
            : JoinDecision.Deny("NotEntitled", $"{spec.Username} may not ask for the identity of {Word(terms.Role)} {terms.Node}");
    }

    /// <summary>
    /// Denies the keys of an evicted node even with a valid token. The machine can rejoin only with new keys, after `cpctl reset`.
    /// </summary>
    private static JoinDecision? EvictedProblem(JoinPolicyInputs facts, ParsedJoinRequest terms) =>
        facts.Evicted.Any(evicted =>
            evicted.Key == terms.KeyFingerprint || (terms.Sealing is { } sealing && evicted.Sealing == sealing.Fingerprint)
        )
            ? JoinDecision.Deny("NodeEvicted", "the request uses the key of an evicted node")
            : null;

    /// <summary>
    /// Denies a worker's certificate renewal if it names an address other than the one that the worker joined with. Changing the address
    /// takes a new join token.
    /// </summary>
    private static JoinDecision? MovedProblem(JoinPolicyInputs facts, ParsedJoinRequest terms) =>
        WorkerIdentityRule.IsSameAddress(terms.Ip, facts.ControlPlaneNode!.Spec.Ip)
            ? null
            : JoinDecision.Deny(
                "AddressOfAnother",
                $"worker {terms.Node} was admitted with address {facts.ControlPlaneNode.Spec.Ip}, not {terms.Ip}"
            );

    private static JoinDecision? TokenProblem(JoinPolicyInputs facts, ParsedJoinRequest terms)
    {
        var id = TokenId(facts.Request);
        if (facts.Token is null || BootstrapTokenSecret.Read(facts.Token) is not { } token || token.Id != id)
            return JoinDecision.Deny("TokenGone", $"token {id} no longer exists: it was used or deleted, or has expired");

        var group = BootstrapTokenSecret.Group(terms.Role);
        if (token.Role != terms.Role || facts.Request.Spec.Groups?.Contains(group, StringComparer.Ordinal) != true)
        {
            var made = token.Role is { } role ? $"made for {Word(role)} nodes" : "not made by cpctl";
            return JoinDecision.Deny("TokenForOtherRole", $"token {id} is {made}, not for a {Word(terms.Role)} node");
        }

        if (token.ExpiresAt is not { } expires || expires <= facts.Now)
            return JoinDecision.Deny("TokenExpired", $"token {id} has expired");

        if (token.Admitted >= token.Count && !IsCounted(facts, terms))
            return JoinDecision.Deny("TokenUsed", $"token {id} has admitted all the workers that it was made for ({token.Count})");

        return token.SingleUse && token.UsedBy is { } used && used != terms.KeyFingerprint
            ? JoinDecision.Deny("TokenUsed", $"token {id} has already admitted a node; it admits only one")
            : null;
    }

    private static JoinDecision? NameProblem(JoinPolicyInputs facts, ParsedJoinRequest terms)
    {
        if (!NodeName.IsValid(terms.Node))
            return JoinDecision.Deny("NameReserved", $"{terms.Node} is not a valid node name: many programs read it as an IPv4 address");

        string[] matches = [terms.Node, $"*.{terms.Node.Split('.', 2).ElementAtOrDefault(1)}"];
        if (ReservedNames.Contains(terms.Node) || (terms.Role == NodeRole.Worker && facts.ApiServerNames.Overlaps(matches)))
            return JoinDecision.Deny("NameReserved", $"{terms.Node} is not a valid node name: the API server uses it");

        // Deny names under .svc: the kubelet's serving certificate contains the node's name, so the node could pose as a Service.
        if (HostNames.IsWithin(terms.Node, "svc") || HostNames.IsWithin(terms.Node, $"svc.{facts.Spec?.Networking.DnsDomain}"))
            return JoinDecision.Deny("NameReserved", $"{terms.Node} is not a valid node name: Services have such names");

        if (facts.ControlPlaneNode is { Spec.Role: NodeRoles.ControlPlane })
        {
            // Allow a retry by the same machine, whose earlier request was admitted but whose response was lost.
            return terms.Sealing is { } sealing && facts.SealedTo == sealing.Fingerprint
                ? null
                : JoinDecision.Deny(
                    "NameTaken",
                    $"a control-plane node {terms.Node} exists; run `cpctl reset` there, or choose another name"
                );
        }

        if (facts.Token?.Metadata.Annotations?.GetValueOrDefault(WellKnownNames.AdoptsAnnotation) is { } adopted)
            return adopted == terms.Node ? null : JoinDecision.Deny("TokenForOtherNode", $"the token admits only {adopted}");

        var isRetry = facts.Token is { } secret && BootstrapTokenSecret.Read(secret)?.UsedBy == terms.KeyFingerprint;
        if (facts.ControlPlaneNode is { } worker)
        {
            // Admit only the machine that first joined under this name. An impostor would get the cluster's keys if the worker is promoted.
            return WorkerIdentityRule.JoinedKey(worker) == terms.KeyFingerprint || (isRetry && WorkerIdentityRule.JoinedKey(worker) is null)
                ? null
                : JoinDecision.Deny(
                    "NameTaken",
                    $"a worker {terms.Node} exists; "
                        + $"if it no longer exists, remove it first (cpctl node remove {terms.Node}), or choose another name"
                );
        }

        var isReady =
            facts.KubeNode?.Status?.Conditions.Any(condition => condition is { Type: "Ready", Status: ConditionStatus.True }) == true;
        return isReady && !isRetry
            ? JoinDecision.Deny(
                "NameTaken",
                $"node {terms.Node} exists and is Ready; delete it first (kubectl delete node {terms.Node}) or choose another name"
            )
            : null;
    }

    /// <summary>
    /// Denies an address that belongs to another node, the API server, or the service or pod subnets. Compares normalized forms.
    /// </summary>
    internal static JoinDecision? AddressProblem(JoinPolicyInputs facts, string node, string text, NodeRole role)
    {
        if (!IpAddressRules.TryParse(text, out var address) || !IpAddressRules.IsUsable(address))
            return JoinDecision.Deny("Malformed", $"{text} is not a valid address for a node");

        if (facts.Addresses.TryGetValue(address.ToString(), out var owner) && owner != node)
            return JoinDecision.Deny("AddressTaken", $"{text} is the address of node {owner}");

        if (facts.Spec is { } spec && ControlPlaneRules.CheckNodeAddress(spec, address) is [{ } problem, ..])
            return JoinDecision.Deny("AddressTaken", $"{problem.Path}: {problem.What}");

        return role == NodeRole.Worker && facts.ApiServerNames.Contains(address.ToString())
            ? JoinDecision.Deny("AddressTaken", $"{text} is an address of the API server")
            : null;
    }

    /// <summary>
    /// Denies a joining node whose IP family does not fit the cluster. Renewals are not checked: a node that was admitted before this rule
    /// must still get its certificates.
    /// </summary>
    private static JoinDecision? FamilyProblem(JoinPolicyInputs facts, string text) =>
        facts.Spec is { } spec
        && IpAddressRules.TryParse(text, out var address)
        && ControlPlaneRules.CheckNodeAddressFamily(spec, address) is [{ } family, ..]
            ? JoinDecision.Deny("OtherAddressFamily", $"{family.Path} {family.What}; {family.Why}. {family.Remedy}")
            : null;

    private static string Word(NodeRole role) => role == NodeRole.ControlPlane ? "control-plane" : "worker";
}

/// <summary>The decision to approve or deny a node's certificate request, with the reason.</summary>
/// <param name="Approved">False denies the request permanently; the node must submit a new one.</param>
/// <param name="Reason">A CamelCase word for conditions and events.</param>
/// <param name="Message">For the person who runs <c>cpctl join</c>.</param>
internal sealed record JoinDecision(bool Approved, string Reason, string Message)
{
    internal static JoinDecision Deny(string reason, string message) => new(false, reason, message);

    internal static JoinDecision Approve(string message) => new(true, "CpctlPolicy", message);
}

/// <summary>The parsed content of a node's well-formed request.</summary>
/// <param name="Ip">The address that the node claims.</param>
/// <param name="PublicKey">The key to certify.</param>
/// <param name="KeyFingerprint">sha256:&lt;hex&gt; of that key.</param>
/// <param name="Sealing">The public key to which the cluster's CAs and keys are encrypted; control-plane nodes only.</param>
internal sealed record ParsedJoinRequest(
    string Node,
    string Ip,
    NodeRole Role,
    PublicKey PublicKey,
    string KeyFingerprint,
    SealingPublicKey? Sealing
)
{
    public string NameAndKey => $"{Node} {KeyFingerprint}";
}
