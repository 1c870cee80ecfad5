using System.Security.Cryptography;
using System.Text.Json;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Sealing;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Rotation.Provided;

/// <summary>
/// The Secret cpctl-system/brought-authority: a user-supplied CA for a rotation, encrypted separately for each control-plane node. It
/// exists from the request until an operator has published or rejected the CA.
/// </summary>
internal sealed class UserSuppliedCaSecret(IKubernetesClient client)
{
    internal const string SecretName = "brought-authority";

    /// <summary>
    /// Stores the user-supplied CA in the Secret, encrypted for each control-plane node. It replaces a CA left by an earlier request.
    /// </summary>
    /// <exception cref="CpctlException">
    /// Exit code 3: the nodes' public keys can't be read, because the Secret cpctl-system/signers is missing, unverified or lacks one.
    /// </exception>
    public async Task PutAsync(RotationRequest request, CaKeyPair authority, CancellationToken cancellationToken)
    {
        var signers = await new SignersSecretStore(client).GetAsync(cancellationToken);
        if (signers is null || SignersSecretStore.ClusterIdOf(signers) is not { } clusterId)
        {
            throw CannotBeSealed(
                $"there is no Secret {WellKnownNames.SystemNamespace}/{WellKnownNames.SignersSecret} with the keys of the nodes"
            );
        }

        var content = JsonSerializer.SerializeToUtf8Bytes(
            new UserSuppliedCaDocument { Request = request.ToString(), Authority = ClusterKeySetMapper.One(authority) },
            ClusterKeySetJson.Default.UserSuppliedCaDocument
        );
        var boxes = RecipientsOf(await GenuineAsync(signers, clusterId, cancellationToken))
            .ToDictionary(node => node.Name, node => SealedBox.Seal(content, node.Key, clusterId, node.Name), StringComparer.Ordinal);
        CryptographicOperations.ZeroMemory(content);
        await RemoveAsync(cancellationToken);
        await client.CreateAsync(
            ResourceTypes.Secrets,
            new Secret
            {
                Metadata = new ObjectMeta
                {
                    Name = SecretName,
                    Namespace = WellKnownNames.SystemNamespace,
                    Annotations = new Dictionary<string, string>(StringComparer.Ordinal)
                    {
                        [WellKnownNames.ClusterIdAnnotation] = clusterId.ToString(),
                    },
                },
                Type = "cpctl.dev/authority",
                Data = boxes,
            },
            cancellationToken
        );
    }

    /// <summary>Decrypts this node's copy of the user-supplied CA for a rotation request.</summary>
    /// <exception cref="CryptographicException">The node has no copy, or cannot decrypt it; the message says why.</exception>
    internal async Task<CaKeyPair> OpenAsync(RotationRequest request, string node, SealingKey key, CancellationToken cancellationToken)
    {
        var secret = await client.TryGetAsync(ResourceTypes.Secrets, WellKnownNames.SystemNamespace, SecretName, cancellationToken)
            ?? throw new CryptographicException($"Secret {WellKnownNames.SystemNamespace}/{SecretName} no longer exists");
        if (secret.Data?.GetValueOrDefault(node) is not { } box || SignersSecretStore.ClusterIdOf(secret) is not { } clusterId)
            throw new CryptographicException($"it is not sealed to {node}, which joined later and leads now");

        try
        {
            var document = JsonSerializer.Deserialize(
                SealedBox.Open(box, key, clusterId, node),
                ClusterKeySetJson.Default.UserSuppliedCaDocument
            );
            var authority =
                document?.Request == request.ToString()
                    ? ClusterKeySetMapper.One(document.Authority)
                    : throw new CryptographicException("it was provided for another request");
            return authority.Fingerprint == request.Fingerprint
                ? authority
                : throw new CryptographicException(
                    request.Fingerprint is ""
                        ? "the request contains no fingerprint, because an earlier release of cpctl created it: request the rotation again"
                        : $"its fingerprint is {authority.Fingerprint}, the request names {request.Fingerprint}"
                );
        }
        catch (JsonException e)
        {
            throw new CryptographicException("the sealed content is not a CA", e);
        }
    }

    /// <summary>Deletes the Secret with the user-supplied CA, if it exists.</summary>
    public Task RemoveAsync(CancellationToken cancellationToken) =>
        client.DeleteAsync(ResourceTypes.Secrets, WellKnownNames.SystemNamespace, SecretName, cancellationToken);

    /// <summary>
    /// Returns the verified per-node entries of the Secret cpctl-system/signers; only these nodes receive the user-supplied CA. The entries
    /// must be signed by a CA in the cluster-info ConfigMap, so that nobody can become a recipient just by writing to that Secret.
    /// </summary>
    private async Task<IReadOnlyDictionary<string, byte[]>> GenuineAsync(
        Secret signers,
        Guid clusterId,
        CancellationToken cancellationToken
    )
    {
        var info = await client.TryGetAsync(ResourceTypes.ConfigMaps, ClusterInfo.Namespace, ClusterInfo.Name, cancellationToken);
        var authorities = AuthorityBundle.Read(
            ClusterInfo.AuthoritiesOf(info) ?? throw CannotBeSealed($"ConfigMap {ClusterInfo.Namespace}/{ClusterInfo.Name} contains no CA")
        );
        return SignersSecretSignature.Of(signers) is { } signed && signed.IsSignedBy(authorities, clusterId)
            ? signed.Genuine(signers)
            : throw CannotBeSealed(
                $"Secret {WellKnownNames.SystemNamespace}/{WellKnownNames.SignersSecret} is not signed by the cluster CA: "
                    + "either an older operator leads, or somebody else wrote it"
            );
    }

    private static IReadOnlyList<(string Name, SealingPublicKey Key)> RecipientsOf(IReadOnlyDictionary<string, byte[]> signers)
    {
        try
        {
            return SignersSecretStore.Recipients(signers);
        }
        catch (InvalidOperationException e)
        {
            throw CannotBeSealed(e.Message);
        }
    }

    private static CpctlException CannotBeSealed(string why) =>
        new(
            ExitCode.Refused,
            "the CA can't be sealed to the cluster's nodes",
            why,
            "Check the cluster with `cpctl status`. Nothing was sent."
        );
}
