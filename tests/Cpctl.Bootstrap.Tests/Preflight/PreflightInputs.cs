using Cpctl.Bootstrap.Preflight;
using Cpctl.NodeLocal.Tests;

namespace Cpctl.Bootstrap.Tests.Preflight;

internal static class PreflightInputs
{
    /// <summary>The input for a node with the name and the address that a fake host has.</summary>
    public static PreflightInput Of(TemporaryNode node) =>
        new()
        {
            Paths = node.Paths,
            NodeName = "cp1",
            NodeIp = "10.0.0.1",
        };
}
