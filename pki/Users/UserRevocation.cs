using Cpctl.Api.Contract;
using Cpctl.Api.Kubernetes;

namespace Cpctl.Pki.Users;

/// <summary>
/// Takes back what cpctl gave a user with a kubeconfig. Kubernetes has no list of revoked certificates: the user stays who it is until its
/// certificate ends, so that what others bound to it, or to its groups, is told.
/// </summary>
public sealed class UserRevocation(IKubernetesClient client, TimeProvider time)
{
    /// <exception cref="CpctlException">Bad input (2): nobody knows that user.</exception>
    public async Task<RevokedUser> RevokeAsync(string user, bool dryRun, CancellationToken cancellationToken)
    {
        var certificates = (await new IssuedKubeconfigs(client, time).ListAsync(cancellationToken))
            .Where(issued => issued.User == user)
            .ToList();
        var bindings = new UserBindings(client);
        var found = await bindings.ListAsync(
            user,
            certificates.SelectMany(issued => issued.Groups).ToHashSet(StringComparer.Ordinal),
            cancellationToken
        );
        if (certificates.Count == 0 && found.Count == 0)
        {
            throw new CpctlException(
                ExitCode.BadInput,
                $"there is nothing to revoke for {user}",
                "cpctl issued no kubeconfig of that name that is still valid, and no role is bound to it",
                "`cpctl kubeconfig list` lists the users."
            );
        }

        foreach (var binding in found.Where(binding => binding.IsOwn && !dryRun))
            await bindings.RemoveAsync(binding, cancellationToken);

        return new RevokedUser([.. found.Where(binding => binding.IsOwn)], [.. found.Where(binding => !binding.IsOwn)], certificates);
    }
}

/// <summary>What became of a user's rights.</summary>
/// <param name="Removed">Bindings that cpctl had made for it.</param>
/// <param name="Others">Bindings of others that still give it a role.</param>
/// <param name="Certificates">That are still accepted, the last to end at the end.</param>
public sealed record RevokedUser(
    IReadOnlyList<UserBinding> Removed,
    IReadOnlyList<UserBinding> Others,
    IReadOnlyList<IssuedKubeconfig> Certificates
);
