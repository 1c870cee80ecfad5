using Cpctl.Cli.Terminal;
using Cpctl.Pki.Users;

namespace Cpctl.Cli.Kubeconfig;

/// <summary>Prints a user's role bindings, each with the subject (user or group) through which it applies.</summary>
internal static class RoleBindingTableWriter
{
    public static void Write(TerminalWriter output, IReadOnlyList<UserRoleBinding> bindings)
    {
        var table = new TextTable("BINDING", "NAMESPACE", "ROLE", "THROUGH");
        foreach (var binding in bindings)
        {
            var kind = binding.Namespace is null ? "clusterrolebinding" : "rolebinding";
            table.Add($"{kind}/{binding.Name}", binding.Namespace ?? "all", binding.Role, string.Join(", ", binding.Through));
        }

        table.Write(output, "  ");
    }
}
