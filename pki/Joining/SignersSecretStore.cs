using System.Globalization;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Resilience;
using Cpctl.Pki.Sealing;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Joining;

/// <summary>
/// Reads and writes the Secret <c>cpctl-system/signers</c>, which holds the cluster's CAs and keys (the signers). Each control-plane node
/// has its own encrypted copy, called a sealed box. All copies always have the same generation (change counter): a change replaces them in
/// one write, and a copy of another generation is never added. <see cref="SignersSecretSignature"/> authenticates the writer.
/// </summary>
public sealed class SignersSecretStore(IKubernetesClient client)
{
    /// <summary>
    /// The reason of the Event which reports that the Secret with the cluster's CAs and keys was not written by a cpctl operator.
    /// </summary>
    public const string RefusedReason = "SignersRefused";

    /// <summary>
    /// Stores the cluster's CAs and keys encrypted to a node's key, replacing that node's earlier entry. Removes entries that the Secret's
    /// signature does not cover.
    /// </summary>
    /// <returns>False, with nothing written, when the Secret has another generation of the keys; the caller must reload them.</returns>
    /// <exception cref="CpctlException">Exit code 3: the Secret was written by someone without the cluster's CA key.</exception>
    public async Task<bool> PutAsync(SignerSet signers, string node, SealingPublicKey recipient, CancellationToken cancellationToken)
    {
        var box = SealedBox.Seal(signers.ToJson(), recipient, signers.ClusterId, node);
        if (await client.TryCreateAsync(ResourceTypes.Secrets, First(signers, node, box), cancellationToken))
            return true;

        if (await GetAsync(cancellationToken) is not { } secret || GenerationOf(secret) != signers.Generation)
            return false;

        var boxes = new Dictionary<string, byte[]>(VerifiedBoxes(secret, signers), StringComparer.Ordinal) { [node] = box };
        return await TryPatchAsync(secret, boxes, signers, cancellationToken);
    }

    /// <summary>Atomically replaces the CAs and keys in the Secret with their next generation, for every node that has an entry.</summary>
    /// <param name="read">The Secret as it was read.</param>
    /// <param name="own">The CAs and keys on this node's disk, against which the Secret is verified.</param>
    /// <param name="next">The next generation of the CAs and keys.</param>
    /// <param name="evicted">Evicted nodes, which get no copy.</param>
    /// <returns>False on a write conflict; nothing was written, and the caller must reload the CAs and keys.</returns>
    /// <exception cref="CpctlException">Exit code 3: the Secret was written by someone without the cluster's CA key.</exception>
    /// <exception cref="InvalidOperationException">A node's entry lacks the public key to which it is encrypted.</exception>
    internal async Task<bool> ReplaceAsync(
        Secret read,
        SignerSet own,
        SignerSet next,
        IReadOnlyCollection<EvictedNode> evicted,
        CancellationToken cancellationToken
    )
    {
        var content = next.ToJson();
        var boxes = Recipients(VerifiedBoxes(read, own))
            .Where(recipient => evicted.All(node => node.Sealing != recipient.Key.Fingerprint))
            .ToDictionary(
                recipient => recipient.Name,
                recipient => SealedBox.Seal(content, recipient.Key, next.ClusterId, recipient.Name),
                StringComparer.Ordinal
            );
        CryptographicOperations.ZeroMemory(content);
        return await TryPatchAsync(read, boxes, next, cancellationToken);
    }

    /// <summary>Adds a signature to a Secret that an older cpctl left unsigned, so that later tampering is detected.</summary>
    /// <param name="own">The CAs and keys on this node's disk, which must equal those in the Secret.</param>
    internal Task<bool> SignAsync(
        Secret read,
        SignersSecretCheck.UnsignedSecret unsigned,
        SignerSet own,
        CancellationToken cancellationToken
    ) => TryPatchAsync(read, unsigned.Boxes, own, cancellationToken);

    /// <summary>Lists every control-plane node in the signers Secret, with the public key to which its entry is encrypted.</summary>
    /// <exception cref="InvalidOperationException">A node's entry lacks the public key to which it is encrypted.</exception>
    internal static IReadOnlyList<(string Name, SealingPublicKey Key)> Recipients(IReadOnlyDictionary<string, byte[]> boxes) =>
        [
            .. boxes.Select(entry =>
                (
                    entry.Key,
                    SealedBox.RecipientKeyOf(entry.Value)
                        ?? throw new InvalidOperationException(
                            $"the signers sealed to {entry.Key} do not name its key: an older cpctl wrote them"
                        )
                )
            ),
        ];

    /// <summary>
    /// Decrypts this node's copy of the cluster's CAs and keys; null when it has none yet. Does not verify who wrote the Secret;
    /// <see cref="TryOpenAsync(string, SealingKey, SignerSet, CancellationToken)"/> does.
    /// </summary>
    /// <exception cref="CryptographicException">The node's copy is encrypted to another key, or was altered.</exception>
    public async Task<SignerSet?> TryOpenAsync(string node, SealingKey key, CancellationToken cancellationToken) =>
        await GetAsync(cancellationToken) is { } secret ? Open(secret, node, key) : null;

    /// <summary>
    /// Decrypts this node's copy of the cluster's CAs and keys from the Secret; null if it has no copy. The Secret's signature is first
    /// verified with the CAs on the node's disk.
    /// </summary>
    /// <param name="own">The CAs and keys on this node's disk.</param>
    /// <exception cref="CryptographicException">
    /// The node's copy is encrypted to another key, was altered, or was written by someone without the cluster's CA key.
    /// </exception>
    public async Task<SignerSet?> TryOpenAsync(string node, SealingKey key, SignerSet own, CancellationToken cancellationToken) =>
        await GetAsync(cancellationToken) is { } secret ? Open(secret, node, key, own) : null;

    /// <inheritdoc cref="TryOpenAsync(string, SealingKey, SignerSet, CancellationToken)"/>
    internal static SignerSet? Open(Secret secret, string node, SealingKey key, SignerSet own) =>
        SignersSecretCheck.Of(secret, own) switch
        {
            SignersSecretCheck.VerifiedSecret { Boxes: var boxes } when boxes.ContainsKey(node) => Open(secret, node, key)
                ?.AsAuthenticated(),
            SignersSecretCheck.UnsignedSecret => Open(secret, node, key),
            SignersSecretCheck.UntrustedSecret foreign => throw new CryptographicException(
                $"Secret {WellKnownNames.SystemNamespace}/{WellKnownNames.SignersSecret} was not written by an operator: {foreign.Why}"
            ),
            _ => null,
        };

    /// <summary>
    /// Decrypts a joining node's copy of the cluster's CAs and keys, after verifying the Secret against the node's pinned CA.
    /// </summary>
    /// <returns>Null when the Secret has no copy for the node, or is not signed yet.</returns>
    /// <exception cref="CryptographicException">The copy is encrypted to another key, altered, or signed by another CA.</exception>
    public async Task<SignerSet?> TryOpenAsync(string node, SealingKey key, X509Certificate2 pinned, CancellationToken cancellationToken)
    {
        if (
            await GetAsync(cancellationToken) is not { } secret
            || SignersSecretSignature.Of(secret) is not { } signed
            || ClusterIdOf(secret) is not { } clusterId
        )
        {
            return null;
        }

        return !signed.IsSignedBy([pinned], clusterId)
                ? throw new CryptographicException("the signers were not sealed by an operator of the pinned cluster")
            : signed.Genuine(secret).ContainsKey(node) ? Open(secret, node, key)?.AsAuthenticated()
            : null;
    }

    /// <exception cref="CryptographicException">The node's copy is encrypted to another key, or was altered.</exception>
    internal static SignerSet? Open(Secret secret, string node, SealingKey key) =>
        secret.Data?.GetValueOrDefault(node) is { } box && ClusterIdOf(secret) is { } clusterId
            ? SignerSet.FromJson(SealedBox.Open(box, key, clusterId, node))
            : null;

    /// <summary>Fingerprint of the key to which a node's entry in the signers Secret is encrypted; null when it has no entry.</summary>
    public async Task<string?> RecipientAsync(string node, CancellationToken cancellationToken) =>
        (await GetAsync(cancellationToken))?.Data?.GetValueOrDefault(node) is { } box ? SealedBox.RecipientOf(box) : null;

    /// <summary>The generation (change counter) of the CAs and keys in the Secret; null if the Secret does not exist.</summary>
    public async Task<long?> GenerationAsync(CancellationToken cancellationToken) =>
        await GetAsync(cancellationToken) is { } secret ? GenerationOf(secret) : null;

    /// <summary>Removes a departed node's encrypted copy of the cluster's CAs and keys from the Secret.</summary>
    /// <param name="own">
    /// This node's CAs and keys, or null. They are used to sign the Secret anew, so that the removed copy cannot be put back.
    /// </param>
    public async Task RemoveAsync(string node, SignerSet? own, CancellationToken cancellationToken)
    {
        var isGone = await RetryPipeline.SignersChange.RunAsync(
            token => TryRemoveAsync(node, own, token),
            _ => false,
            Network.Current.Time,
            cancellationToken,
            isFailure: removed => !removed
        );
        if (!isGone)
        {
            throw new KubernetesApiException(
                System.Net.HttpStatusCode.Conflict,
                "Conflict",
                $"Secret {WellKnownNames.SignersSecret} changes all the time"
            );
        }
    }

    /// <returns>False on a write conflict.</returns>
    private async Task<bool> TryRemoveAsync(string node, SignerSet? own, CancellationToken cancellationToken)
    {
        if (await GetAsync(cancellationToken) is not { Data: { } data } secret || !data.ContainsKey(node))
            return true;

        // Skip re-signing if this node has no keys or keys of another generation, or if the Secret's current signature is not valid.
        if (
            own is null
            || GenerationOf(secret) != own.Generation
            || SignersSecretCheck.Of(secret, own) is not SignersSecretCheck.VerifiedSecret genuine
        )
        {
            var patch = new JsonObject { ["data"] = new JsonObject { [node] = null } };
            await PatchAsync(patch, cancellationToken);
            return true;
        }

        var rest = genuine.Boxes.Where(box => box.Key != node).ToDictionary(StringComparer.Ordinal);
        return await TryPatchAsync(secret, rest, own, cancellationToken);
    }

    private Task<Secret> PatchAsync(JsonObject patch, CancellationToken cancellationToken) =>
        client.MergePatchAsync(
            ResourceTypes.Secrets,
            WellKnownNames.SystemNamespace,
            WellKnownNames.SignersSecret,
            patch,
            cancellationToken
        );

    internal Task<Secret?> GetAsync(CancellationToken cancellationToken) =>
        client.TryGetAsync(ResourceTypes.Secrets, WellKnownNames.SystemNamespace, WellKnownNames.SignersSecret, cancellationToken);

    private static long GenerationOf(Secret secret) =>
        SignersSecretSignature.Of(secret)?.Generation
        ?? (
            long.TryParse(
                secret.Metadata.Annotations?.GetValueOrDefault(WellKnownNames.GenerationAnnotation),
                NumberStyles.None,
                CultureInfo.InvariantCulture,
                out var number
            )
                ? number
                : 0
        );

    internal static Guid? ClusterIdOf(Secret secret) =>
        Guid.TryParse(secret.Metadata.Annotations?.GetValueOrDefault(WellKnownNames.ClusterIdAnnotation), out var id) ? id : null;

    /// <summary>
    /// Returns each node's encrypted copy of the cluster's CAs and keys from the Secret, omitting copies that fail signature verification.
    /// </summary>
    /// <exception cref="CpctlException">Exit code 3: the Secret was not written by a cpctl operator.</exception>
    internal static IReadOnlyDictionary<string, byte[]> VerifiedBoxes(Secret secret, SignerSet own) =>
        SignersSecretCheck.Of(secret, own) switch
        {
            SignersSecretCheck.VerifiedSecret genuine => genuine.Boxes,
            SignersSecretCheck.UnsignedSecret unsigned => unsigned.Boxes,
            SignersSecretCheck.UntrustedSecret foreign => throw Foreign(foreign.Why),
        };

    private static CpctlException Foreign(string why) =>
        new(
            ExitCode.Refused,
            "the published signers are rejected",
            $"Secret {WellKnownNames.SystemNamespace}/{WellKnownNames.SignersSecret} was not written by an operator: {why}",
            "Find out who writes Secrets there (see docs/security.md). "
                + "Then delete the Secret: each operator seals the signers to its own node again."
        );

    private static Secret First(SignerSet signers, string node, byte[] box)
    {
        var boxes = new Dictionary<string, byte[]>(StringComparer.Ordinal) { [node] = box };
        return new Secret
        {
            Metadata = new ObjectMeta
            {
                Name = WellKnownNames.SignersSecret,
                Namespace = WellKnownNames.SystemNamespace,
                Annotations = new Dictionary<string, string>(StringComparer.Ordinal)
                {
                    [WellKnownNames.ClusterIdAnnotation] = signers.ClusterId.ToString(),
                    [WellKnownNames.GenerationAnnotation] = Text(signers.Generation),
                    [WellKnownNames.SignedBoxesAnnotation] = SignersSecretSignature.Sign(signers, boxes).ToText(),
                },
            },
            Type = "cpctl.dev/signers",
            Data = boxes,
        };
    }

    private static string Text(long generation) => generation.ToString(CultureInfo.InvariantCulture);

    /// <summary>
    /// Replaces every node's encrypted copy of the cluster's CAs and keys. Returns false if the Secret has changed since it was read.
    /// </summary>
    private async Task<bool> TryPatchAsync(
        Secret read,
        IReadOnlyDictionary<string, byte[]> boxes,
        SignerSet signers,
        CancellationToken cancellationToken
    )
    {
        var data = new JsonObject();
        foreach (var gone in (read.Data?.Keys ?? []).Where(node => !boxes.ContainsKey(node)))
            data[gone] = null;

        foreach (var (node, box) in boxes)
            data[node] = Convert.ToBase64String(box);

        var patch = new JsonObject
        {
            ["metadata"] = new JsonObject
            {
                ["resourceVersion"] = read.Metadata.ResourceVersion,
                ["annotations"] = new JsonObject
                {
                    // Write the Secret's identifying annotations on every update, which reverts any tampering with them.
                    [WellKnownNames.ClusterIdAnnotation] = signers.ClusterId.ToString(),
                    [WellKnownNames.GenerationAnnotation] = Text(signers.Generation),
                    [WellKnownNames.SignedBoxesAnnotation] = SignersSecretSignature.Sign(signers, boxes).ToText(),
                },
            },
            ["data"] = data,
        };
        try
        {
            await PatchAsync(patch, cancellationToken);
            return true;
        }
        catch (KubernetesApiException e) when (e.IsConflict || e.IsNotFound)
        {
            return false;
        }
    }
}
