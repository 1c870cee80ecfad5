using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.NodeLocal;

namespace Cpctl.Pki.Joining;

/// <summary>Creates, lists and deletes the tokens that admit nodes.</summary>
public sealed class BootstrapTokenStore(IKubernetesClient client, TimeProvider time)
{
    /// <summary>The lifetime of a control-plane join token. It is short because the token leads to full control of the cluster.</summary>
    public static readonly TimeSpan ControlPlaneLifetime = TimeSpan.FromHours(1);

    public static readonly TimeSpan WorkerLifetime = TimeSpan.FromHours(24);

    /// <summary>The NodePool of nodes that join with tokens created here; null for none.</summary>
    public string? Pool { get; init; }

    /// <summary>The name of an existing worker to adopt: new tokens admit only it, to give it a cpctl agent. Null for new nodes.</summary>
    public string? Adopts { get; init; }

    /// <summary>How many workers a token created here admits; null for any number.</summary>
    public int? Count { get; init; }

    /// <summary>Creates a token. A control-plane token admits one node; a worker token admits up to <see cref="Count"/> nodes.</summary>
    /// <param name="lifetime">How long the token is valid; null for the role's default.</param>
    public async Task<BootstrapToken> CreateAsync(
        NodeRole role,
        TimeSpan? lifetime,
        string? description,
        CancellationToken cancellationToken
    )
    {
        while (true)
        {
            var token = BootstrapToken.Generate();
            if (await EnsureAsync(token, role, lifetime, description, cancellationToken))
                return token;
        }
    }

    /// <summary>
    /// Stores a bootstrap token that the caller has generated, unless it exists. An interrupted caller can thus retry with the same token.
    /// </summary>
    /// <returns>False when a token with that id already exists.</returns>
    public Task<bool> EnsureAsync(
        BootstrapToken token,
        NodeRole role,
        TimeSpan? lifetime,
        string? description,
        CancellationToken cancellationToken
    )
    {
        var life = lifetime ?? (role == NodeRole.ControlPlane ? ControlPlaneLifetime : WorkerLifetime);
        var secret = BootstrapTokenSecret.Create(token, role, time.GetUtcNow() + life, description, Pool, Adopts, Count);
        return client.TryCreateAsync(ResourceTypes.Secrets, secret, cancellationToken);
    }

    /// <summary>Lists all bootstrap tokens without their secrets, sorted by id. Includes tokens that cpctl did not create.</summary>
    public async Task<IReadOnlyList<BootstrapTokenMetadata>> ListAsync(CancellationToken cancellationToken)
    {
        var secrets = await client.ListAllAsync(
            ResourceTypes.Secrets,
            WellKnownNames.TokenNamespace,
            labelSelector: null,
            cancellationToken
        );
        return
        [
            .. secrets
                .Select(BootstrapTokenSecret.Read)
                .OfType<BootstrapTokenMetadata>()
                .OrderBy(token => token.Id, StringComparer.Ordinal),
        ];
    }

    /// <param name="idOrToken">The id, or the whole token.</param>
    /// <returns>False when there was no such token.</returns>
    public Task<bool> DeleteAsync(string idOrToken, CancellationToken cancellationToken) =>
        client.DeleteAsync(
            ResourceTypes.Secrets,
            WellKnownNames.TokenNamespace,
            BootstrapTokenSecret.Name(idOrToken.Split('.')[0]),
            cancellationToken
        );
}

/// <summary>The details of a bootstrap token, without its secret.</summary>
/// <param name="Id">The first six characters.</param>
/// <param name="Role">The role of the nodes that it admits; null for a token that cpctl did not create.</param>
/// <param name="ExpiresAt">Null when the token never expires.</param>
/// <param name="SingleUse">Whether the token admits only one node and is then deleted.</param>
/// <param name="UsedBy">The key fingerprint of the node that used the token; null while it is unused.</param>
public sealed record BootstrapTokenMetadata(
    string Id,
    NodeRole? Role,
    DateTimeOffset? ExpiresAt,
    bool SingleUse,
    string? UsedBy,
    string? Description
)
{
    /// <summary>The total number of workers that may join with the token; null for no limit.</summary>
    public int? Count { get; init; }

    /// <summary>How many workers have joined with the token; counted only if it has a limit.</summary>
    public int Admitted { get; init; }
}
