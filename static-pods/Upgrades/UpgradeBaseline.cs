using Cpctl.Api.Contract.Resources;

namespace Cpctl.StaticPods.Upgrades;

/// <summary>
/// What a change of versions is measured from: the oldest release that any node runs. In the middle of an upgrade that forbids the step
/// after the next one, and allows to go back to what other nodes still run: as long as one does, nothing has been stored that it could not
/// read.
/// </summary>
internal static class UpgradeBaseline
{
    /// <summary>The newest settings with the oldest versions; null when nothing runs yet.</summary>
    /// <param name="running">The settings that nodes run, newest first.</param>
    /// <param name="wanted">The spec that is to follow them.</param>
    public static ControlPlaneSpec? Of(IReadOnlyList<ControlPlaneSpec> running, ControlPlaneSpec wanted) =>
        running.Count == 0
            ? null
            : running[0] with
            {
                Version = running.MinBy(settings => ReleaseVersion.Parse(settings.Version))!.Version,
                Etcd = running[0].Etcd with { Version = Etcd(running, wanted) },
            };

    /// <summary>A downgrade is measured from the newest: in the middle of one, that forbids the next.</summary>
    private static string Etcd(IReadOnlyList<ControlPlaneSpec> running, ControlPlaneSpec wanted)
    {
        var versions = running.Select(settings => settings.EtcdVersion).OrderBy(ReleaseVersion.Parse).ToArray();
        return ReleaseVersion.TryParse(wanted.EtcdVersion) is { } next && ReleaseVersion.Parse(versions[0]).IsNewerMinorThan(next)
            ? versions[^1]
            : versions[0];
    }
}
