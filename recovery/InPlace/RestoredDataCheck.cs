using Cpctl.Api.Contract;
using Cpctl.Recovery.Quorum;

namespace Cpctl.Recovery.InPlace;

/// <summary>
/// Checks that an in-place restore has built its new etcd data. Until then nothing may be stopped and the current data may not be moved.
/// </summary>
internal static class RestoredDataCheck
{
    /// <exception cref="CpctlException">Exit code 1: the data is neither prepared nor already swapped in.</exception>
    public static void Require(RecoveryContext recovery)
    {
        if (recovery.Files.IsRebuilt || recovery.HasNewData || Directory.Exists(Path.Combine(recovery.Files.Building, "member")))
            return;
        throw new CpctlException(
            ExitCode.Failed,
            "the data that was prepared for this restore is missing",
            $"there is no {recovery.Files.Building}",
            "Run `cpctl restore --in-place --abort` to restart what was stopped, then start the restore again."
        );
    }
}
