using Cpctl.Api.Contract;
using Cpctl.Recovery.Quorum;

namespace Cpctl.Recovery.InPlace;

/// <summary>The new data that was built beside the present: nothing may be stopped, and the present not go, without it.</summary>
internal static class BuiltData
{
    /// <exception cref="CpctlException">Failed (1): it is not there, and not in its place either.</exception>
    public static void Need(RecoveryWork recovery)
    {
        if (recovery.Files.IsRebuilt || SwappedData.IsIn(recovery) || Directory.Exists(Path.Combine(recovery.Files.Building, "member")))
            return;
        throw new CpctlException(
            ExitCode.Failed,
            "the data that was prepared for this restore is missing",
            $"there is no {recovery.Files.Building}",
            "Run `cpctl restore --in-place --abort` to restart what was stopped, then start the restore again."
        );
    }
}
