using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Text;
using Cpctl.Cli.Terminal;
using Cpctl.KubeClient;
using Cpctl.Pki.Users;

namespace Cpctl.Cli.Kubeconfig;

/// <summary><c>cpctl kubeconfig revoke</c>: removes the roles that a user received with a kubeconfig.</summary>
internal sealed class KubeconfigRevokeHandler(IKubernetesClient api, CliConsole console, TimeProvider time)
{
    public async Task<int> RunAsync(string user, bool dryRun, CancellationToken cancellationToken)
    {
        var revoked = await new UserAccessRevoker(api, time).RevokeAsync(user, dryRun, cancellationToken);
        foreach (var binding in revoked.Removed)
            await console.Out.WriteLineAsync($"{(dryRun ? "would remove" : "removed")} clusterrolebinding/{binding.Name}: {binding.Role}");
        if (revoked.Others.Count > 0)
        {
            await console.Out.WriteLineAsync(
                $"{user} keeps these roles, which others gave. To remove one: kubectl delete BINDING --namespace=NAMESPACE"
            );
            RoleBindingTableWriter.Write(console.Out, revoked.Others);
        }
        else
        {
            await console.Out.WriteLineAsync($"no other role is bound to {user} or its groups");
        }

        await console.Out.WriteLineAsync(
            revoked.Certificates is [.., var last]
                ? $"The certificate of {user} is valid until {ReadableTime.Minutes(last.ExpiresAt)}: "
                    + $"until then, roles that are bound to {user} or its groups take effect. "
                    + "Only `cpctl certs rotate cluster` invalidates it earlier, and with it everybody's kubeconfig."
                : $"cpctl issued no certificate to {user} that is still valid"
        );
        return (int)ExitCode.Done;
    }
}
