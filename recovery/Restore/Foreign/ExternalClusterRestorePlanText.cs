using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Bootstrap.Install;
using Cpctl.Etcd.Restoration;

namespace Cpctl.Recovery.Restore.Foreign;

/// <summary>Formats the plan of <c>cpctl restore --pki</c> for the user.</summary>
internal static class ExternalClusterRestorePlanText
{
    public static string Of(BootstrapRequestResolver.BootstrapInput request, ExternalClusterSnapshot snapshot)
    {
        var (record, facts) = (request.Record, snapshot.Facts.RestoredOn(request.Record.NodeName));
        var spec = record.ControlPlane.Spec;
        return TerminalLine.Of(
            $"""
            restore would {(
                request.IsResumed ? "go on to make" : "make"
            )} this machine node {record.NodeName} ({record.Addresses}), the only control-plane node of a cluster under cpctl, from
            {snapshot.Display}:
              Kubernetes  {spec.Version}{Before(facts.Kubeadm?.Version, spec.Version)}, etcd {spec.EtcdVersion}
              endpoint    {spec.ControlPlaneEndpoint}{Before(
                facts.Kubeadm?.Endpoint,
                spec.ControlPlaneEndpoint
            )}: it must lead to this machine
              etcd        revision {snapshot.Revision} becomes {snapshot.Revision
                + RestoredDirBuilder.Bump}, and earlier revisions count as compacted
              Secrets     {Secrets(facts)}
              image       {spec.Images.Cpctl}
              taken out   {Names(facts.ControlPlaneNodes)}
              workers     {Names(facts.Workers)}
            Not restored: addresses of API servers, leases and objects with a lease (Events), static pods of the old control plane, alarms.{new IndentedText(
                LeftOut(snapshot.Modes) + string.Concat(snapshot.Notes.Select(note => Environment.NewLine + note)),
                0
            )}
            """
        );
    }

    /// <summary>
    /// Formats one line for each etcd-wide setting in the backup that is not restored, such as enabled authentication.
    /// </summary>
    internal static string LeftOut(IEnumerable<string> modes) =>
        string.Concat(modes.Select(mode => $"{Environment.NewLine}Left out: {mode} in the backup's etcd, and is not in the restored one."));

    private static string Before(string? old, string? now) => old is null || old == now ? "" : $", before {old}";

    private static string Secrets(ForeignSnapshotContent facts) =>
        facts.SecretKeys.Count == 0
            ? "not encrypted; new and changed Secrets will be"
            : $"read with {string.Join(", ", facts.SecretKeys.Select(key => key.Name))}, written with a new key";

    private static string Names(IEnumerable<ExternalClusterNode> nodes) =>
        string.Join(", ", nodes.Select(node => node.Name)) is { Length: > 0 } names ? names : "none";
}
