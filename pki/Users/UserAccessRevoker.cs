using Cpctl.Api.Contract;
using Cpctl.KubeClient;

namespace Cpctl.Pki.Users;

/// <summary>
/// Removes the role bindings that cpctl created when it issued a user's kubeconfig. The certificate stays valid, because Kubernetes cannot
/// revoke it, so the result lists the other bindings that still give the user access.
/// </summary>
public sealed class UserAccessRevoker(IKubernetesClient client, TimeProvider time)
{
    /// <exception cref="CpctlException">Exit code 2: the user has neither a valid certificate nor a binding.</exception>
    public async Task<UserRevocationResult> RevokeAsync(string user, bool dryRun, CancellationToken cancellationToken)
    {
        var certificates = (await new IssuedKubeconfigStore(client, time).ListAsync(cancellationToken))
            .Where(issued => issued.User == user)
            .ToList();
        var bindings = new UserRoleBinder(client);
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

        return new UserRevocationResult(
            [.. found.Where(binding => binding.IsOwn)],
            [.. found.Where(binding => !binding.IsOwn)],
            certificates
        );
    }
}

/// <param name="Removed">The bindings that cpctl had created for the user.</param>
/// <param name="Others">Other bindings, which still give the user a role.</param>
/// <param name="Certificates">The user's unexpired certificates, ordered by expiry.</param>
public sealed record UserRevocationResult(
    IReadOnlyList<UserRoleBinding> Removed,
    IReadOnlyList<UserRoleBinding> Others,
    IReadOnlyList<IssuedKubeconfig> Certificates
);
