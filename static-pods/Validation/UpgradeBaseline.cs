using Cpctl.Api.Contract.Resources;

namespace Cpctl.StaticPods.Validation;

/// <summary>
/// The baseline for validating a version change: the oldest release that any node runs. During an upgrade this forbids a further step, and
/// allows a return to the release that other nodes still run: while one does, nothing has been stored that it can't read.
/// </summary>
public static class UpgradeBaseline
{
    /// <summary>The newest settings with the oldest versions; null when nothing runs yet.</summary>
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
    /// The etcd version from which a change is measured, normally the oldest running one. A downgrade is measured from the newest running
    /// etcd, which forbids a second downgrade while the first is in progress.
    /// </summary>
    private static string Etcd(IReadOnlyList<ControlPlaneSpec> running, ControlPlaneSpec wanted)
    {
        var versions = running.Select(settings => settings.EtcdVersion).OrderBy(ReleaseVersion.Parse).ToArray();
        return ReleaseVersion.TryParse(wanted.EtcdVersion) is { } next && ReleaseVersion.Parse(versions[0]).IsNewerMinorThan(next)
            ? versions[^1]
            : versions[0];
    }
}
