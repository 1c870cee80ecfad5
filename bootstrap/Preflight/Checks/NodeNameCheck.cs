using Cpctl.Api.Contract.Checks;
using Cpctl.NodeLocal;

namespace Cpctl.Bootstrap.Preflight.Checks;

/// <summary>
/// Checks that the node's name is a lower-case DNS name and not localhost. An invalid one would surface much later as a kubelet that never
/// registers.
/// </summary>
internal static class NodeNameCheck
{
    public static PreflightCheck Definition { get; } =
        new("node-name", Severity.Error, "Kubernetes accepts the node's name, and it is not `localhost`", Run) { CanBeIgnored = false };

    private static IEnumerable<Finding> Run(PreflightInput subject, PreflightMachine machine) =>
        Find(subject.NodeName) is { } finding ? [finding] : [];

    private static Finding? Find(string name)
    {
        if (name.Split('.')[0] == "localhost")
        {
            return Finding.Error(
                "this machine's name is localhost, as it is on every machine that was given none",
                "Name the machine (hostnamectl set-hostname NAME), or specify a name with --node-name."
            );
        }

        return NodeName.IsValid(name)
            ? null
            : Finding.Error(
                $"'{name}' is not a valid node name",
                "With --node-name, specify a name of at most 63 lower-case letters, digits, "
                    + "'-' and '.', whose last part is not a number (such as 10, 0x1f or 1.2.3.4)."
            );
    }
}
