using System.Globalization;

namespace Cpctl.Etcd.Maintenance;

/// <summary>
/// A request from <c>cpctl etcd make-room</c> to run every member with a larger quota for a while. It is stored as the name of an etcd
/// role, because a full database rejects new keys but still replicates roles. A role has no effect while authentication is off.
/// </summary>
/// <param name="QuotaBytes">The larger quota.</param>
/// <param name="Until">The earliest time at which the members return to their configured quota.</param>
public sealed record RoomRequest(long QuotaBytes, DateTimeOffset Until)
{
    public string RoleName => string.Create(CultureInfo.InvariantCulture, $"cpctl.dev/room/v1/{QuotaBytes}/{Until.ToUnixTimeSeconds()}");

    /// <returns>The request that the role's name encodes; null if the role is not a quota request.</returns>
    public static RoomRequest? Parse(string role) =>
        role.Split('/') is ["cpctl.dev", "room", "v1", var quota, var until]
        && long.TryParse(quota, NumberStyles.None, CultureInfo.InvariantCulture, out var bytes)
        && uint.TryParse(until, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds)
            ? new(bytes, DateTimeOffset.FromUnixTimeSeconds(seconds))
            : null;
}
