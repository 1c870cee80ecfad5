using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Updates.Automatic;
using Cpctl.Updates.Tests.Releases;

namespace Cpctl.Updates.Tests.Automatic;

/// <summary>A cluster with v1.30.2 in which an update may begin, and an index with v1.30.3.</summary>
internal static class Situations
{
    public static readonly DateTimeOffset Now = new(2026, 1, 1, 2, 30, 0, TimeSpan.Zero);

    public static UpdatesSpec Updates { get; } = new() { Source = "https://r.example/index.json", PublicKeys = ["RW"] };

    public static UpdatesSpec Minors { get; } = Updates with { Automatic = AutomaticUpdates.Minor };

    public static VerificationResult Passed { get; } = new([], 1, TimeSpan.FromSeconds(9));

    public static Release Next { get; } = TestPublisher.Release("v1.30.3", Now);

    public static ControlPlane ControlPlane(UpdatesSpec? updates = null, BackupStatus? backup = null, string upgradeable = "True") =>
        new()
        {
            Spec = new ControlPlaneSpec
            {
                Version = "v1.30.2",
                Etcd = new EtcdSpec { Version = "3.5.30" },
                Images = new ImagesSpec { Cpctl = "r.example:5000/cpctl:0.1.0-5f1e" },
                Updates = updates ?? Updates,
                Backup = new BackupSpec(),
            },
            Status = new ControlPlaneStatus
            {
                Backup = backup ?? new BackupStatus { LastVerifiedAt = Now.AddHours(-23) },
                Conditions =
                [
                    new Condition
                    {
                        Type = ConditionTypes.Upgradeable,
                        Status = upgradeable,
                        Message = "there is a problem",
                    },
                ],
            },
        };

    /// <summary>Returns status.updates right after an update has chosen its release.</summary>
    public static UpdatesStatus Begun(Release release) => AutoUpdatePlanner.Next(Of(ControlPlane(Minors), null, null, release));

    public static UpdateDecisionInput Of(
        ControlPlane controlPlane,
        UpdatesStatus? status = null,
        ControlPlaneUpdateProgress? outcome = null,
        params Release[] releases
    )
    {
        var index = TestPublisher.Index(Now, 1, releases.Length == 0 ? [Next] : releases);
        status ??= new UpdatesStatus();
        controlPlane = EffectiveSpec.Of(controlPlane with { Status = controlPlane.Status! with { Updates = status } });
        return new UpdateDecisionInput
        {
            ControlPlane = controlPlane,
            Status = status,
            Index = index,
            Release = ReleaseSelector.Of(index, controlPlane, status.Failed, Now),
            Outcome = outcome ?? new(),
            Nodes = 3,
            Now = Now,
        };
    }
}
