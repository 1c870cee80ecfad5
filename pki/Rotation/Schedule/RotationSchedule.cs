using Cpctl.Api.Contract.Resources;

namespace Cpctl.Pki.Rotation.Schedule;

/// <summary>Finds the next scheduled rotation. Intervals count from the end of a key's last rotation, scheduled or not.</summary>
internal static class RotationSchedule
{
    /// <param name="controlPlane">The current ControlPlane, whose schedule has been validated.</param>
    /// <param name="members">The number of control-plane nodes.</param>
    /// <param name="heldUp">The rotation that can't begin now; null when all can.</param>
    /// <returns>The rotation with the earliest due time; null when none is scheduled.</returns>
    public static ScheduledRotation? Next(ControlPlane controlPlane, int members, string? heldUp = null) =>
        controlPlane.Spec.Certificates.RotateEvery is { } every
            ? Intervals(every)
                .Where(line =>
                    line.Name != heldUp
                    && GoDuration.TryParse(line.Interval ?? "", out _)
                    && !RotationRequest.WouldNeverEnd(line.Name, controlPlane, members)
                )
                .Select(line => new ScheduledRotation(line.Name, Last(controlPlane, line.Name) + GoDuration.Parse(line.Interval!)))
                .MinBy(rotation => rotation.At)
            : null;

    /// <summary>When the key was last rotated; the cluster's creation time if it never was.</summary>
    private static DateTimeOffset Last(ControlPlane controlPlane, string name) =>
        controlPlane.Status?.Rotated is { } rotated && rotated.TryGetValue(name, out var last)
            ? last
            : controlPlane.Metadata.CreationTimestamp ?? DateTimeOffset.MinValue;

    /// <summary>Lists each key's rotation interval. Rotations that are due at the same time run in this order.</summary>
    private static IEnumerable<(string Name, string? Interval)> Intervals(RotationIntervals every) =>
        [
            (RotationName.Encryption, every.Encryption),
            (RotationName.ServiceAccount, every.ServiceAccount),
            (RotationName.FrontProxy, every.FrontProxy),
            (RotationName.Etcd, every.Etcd),
            (RotationName.Cluster, every.Cluster),
        ];
}

/// <param name="Name">One of <see cref="RotationName"/>.</param>
/// <param name="At">When it is due.</param>
internal sealed record ScheduledRotation(string Name, DateTimeOffset At);
