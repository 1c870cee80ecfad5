using Cpctl.Api.Contract.Resources;

namespace Cpctl.Pki.Tests;

internal static class NodeObjects
{
    internal static ControlPlaneNode ControlPlane(string name, ControlPlaneNodeStatus? status = null) =>
        new() { Metadata = { Name = name }, Status = status };

    internal static ControlPlaneNode Worker(string name, ControlPlaneNodeStatus? status = null) =>
        ControlPlane(name, status) with
        {
            Spec = new ControlPlaneNodeSpec { Role = NodeRoles.Worker },
        };
}
