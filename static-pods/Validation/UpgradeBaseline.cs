using Cpctl.Api.Contract.Resources;

namespace Cpctl.StaticPods.Validation;

/// <summary>
/// Computes the baseline for validating a version change: the oldest release that any node runs. During an upgrade, this forbids a second
/// upgrade on top of the first. It allows a rollback while some node still runs the old release: only once all nodes are upgraded is data
/// stored that the old release can't read.
/// </summary>
public static class UpgradeBaseline
{
    /// <summary>
    /// Returns the spec against which a version change is validated: the newest running spec, normally with the oldest Kubernetes and etcd
    /// versions that any node runs. Null when nothing runs yet.
    /// </summary>
    /// <param name="running">The settings that nodes run, newest first.</param>
    /// <param name="wanted">The requested spec.</param>
    public static ControlPlaneSpec? Of(IReadOnlyList<ControlPlaneSpec> running, ControlPlaneSpec wanted) =>
        running.Count == 0
            ? null
            : running[0] with
            {
                Version = running.MinBy(settings => ReleaseVersion.Parse(settings.Version))!.Version,
                Etcd = running[0].Etcd with { Version = Etcd(running, wanted) },
            };

    /// <summary>
    /// The etcd version against which a change is validated, normally the oldest running one. A downgrade is validated against the newest
    /// running one, which forbids a second downgrade while the first is in progress.
    /// </summary>
    private static string Etcd(IReadOnlyList<ControlPlaneSpec> running, ControlPlaneSpec wanted)
    {
        var versions = running.Select(settings => settings.EtcdVersion).OrderBy(ReleaseVersion.Parse).ToArray();
        return ReleaseVersion.TryParse(wanted.EtcdVersion) is { } next && ReleaseVersion.Parse(versions[0]).IsNewerMinorThan(next)
            ? versions[^1]
            : versions[0];
    }
}
