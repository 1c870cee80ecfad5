using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Cli.Terminal;
using Cpctl.Pki.Users;

namespace Cpctl.Cli.Kubeconfig;

/// <summary>The notes that <c>cpctl kubeconfig user</c> prints: how long the kubeconfig is valid, and which roles its user has.</summary>
internal static class IssuedKubeconfigNotes
{
    /// <summary>The accepted gap between a certificate's requested and actual lifetime. Issuers round and backdate the dates.</summary>
    private static readonly TimeSpan Tolerance = TimeSpan.FromMinutes(10);

    public static void Write(TerminalWriter output, UserKubeconfigRequest user, UserKubeconfig issued)
    {
        output.WriteLine(
            $"The kubeconfig of {user.Name} is valid until {ReadableTime.Minutes(issued.ExpiresAt)}. "
                + $"It cannot be revoked; `cpctl kubeconfig revoke {user.Name}` removes roles."
        );
        var life = issued.ExpiresAt - issued.IssuedAt;
        var asked = GoDuration.Format(user.Life);
        if (life > user.Life + Tolerance)
        {
            output.WriteLine($"This is longer than --ttl {asked}: Kubernetes before 1.22 ignores the requested lifetime.");
        }
        else if (life < user.Life - Tolerance)
        {
            output.WriteLine(
                $"This is shorter than --ttl {asked}: "
                    + "the cluster gives at most spec.certificates.leafValidity, and nothing beyond the end of its CA."
            );
        }
        if (issued.Bindings.Count > 0)
        {
            output.WriteLine($"{user.Name} has these roles:");
            RoleBindingTableWriter.Write(output, issued.Bindings);
            return;
        }

        output.WriteLine(
            $"""
            {user.Name} has no permissions yet. To give a role, for example edit in namespace default:
              kubectl create rolebinding {user.Name}-edit --clusterrole=edit --user={user.Name} --namespace=default
            """
        );
    }
}
