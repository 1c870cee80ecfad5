using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;

namespace Cpctl.Pki.Rotation;

/// <summary>Checks whether a rotation may be requested, before anything is written. Pure.</summary>
public static class RotationPreconditions
{
    /// <param name="name">What to rotate.</param>
    /// <param name="controlPlane">The current ControlPlane.</param>
    /// <param name="nodes">Every ControlPlaneNode.</param>
    /// <exception cref="CpctlException">
    /// Exit code 2: the name is unknown. Exit code 3: another rotation is running, or this one could never finish.
    /// </exception>
    public static void Check(string name, ControlPlane controlPlane, IReadOnlyCollection<ControlPlaneNode> nodes)
    {
        if (!RotationName.All.Contains(name, StringComparer.Ordinal))
        {
            throw new CpctlException(
                ExitCode.BadInput,
                $"{name} can't be rotated",
                $"the names are {string.Join(", ", RotationName.All)}",
                "`cpctl certs list` lists CAs and certificates. To renew a certificate, run `cpctl certs renew`."
            );
        }

        if (Progress(controlPlane) is { } progress)
        {
            throw new CpctlException(
                ExitCode.Refused,
                "another rotation is running",
                progress,
                "Wait until it is complete: `kubectl get controlplane cluster -o jsonpath='{.status.rotation}'` shows the progress."
            );
        }

        if (name == RotationName.ServiceAccount && controlPlane.Spec.ApiServer.ServiceAccountSigningEndpoint is { } signer)
        {
            throw new CpctlException(
                ExitCode.Refused,
                "the key of cpctl signs no tokens",
                $"the external signer at {signer} signs them (spec.apiServer.serviceAccountSigningEndpoint)",
                "Rotate the key of the signer, by its own means: API servers take up its keys without a restart."
            );
        }

        var members = nodes.Count(node => node.Spec.Role == NodeRoles.ControlPlane);
        if (RotationRequest.WouldNeverEnd(name, controlPlane, members))
        {
            throw new CpctlException(
                ExitCode.Refused,
                "the rotation would never complete",
                "every etcd member must restart, and with two members none may",
                "Join a third control-plane node, or set spec.rollout.allowOutage and accept the outage."
            );
        }
    }

    /// <summary>Describes a running rotation in one sentence.</summary>
    public static string Text(KeyRotationStatus rotation)
    {
        var since = rotation.Since is { } moment ? ReadableTime.Seconds(moment) : "just now";
        return $"{rotation.Name} is being rotated: {rotation.Step} since {since}{(rotation.Waiting is { } waiting ? $": {waiting}" : "")}";
    }

    /// <summary>Describes the running or requested rotation; null when there is none.</summary>
    public static string? Progress(ControlPlane controlPlane)
    {
        var rotation = controlPlane.Status?.Rotation;
        if (rotation is { CompletedAt: null })
            return Text(rotation);

        return RotationRequest.Of(controlPlane) is { } request && request.Id != rotation?.Id
            ? $"the rotation of {request.Name} was requested, and the operator has not started it yet"
            : null;
    }
}
