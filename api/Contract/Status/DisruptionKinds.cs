namespace Cpctl.Api.Contract.Status;

/// <summary>
/// Operations that disrupt a control-plane node. A cluster-wide lock lets one run at a time; status.gate.holder.operation names it.
/// </summary>
public static class DisruptionKinds
{
    public const string Rollout = "Rollout";
    public const string Restart = "Restart";
    public const string Reboot = "Reboot";
    public const string MachineTrial = "MachineTrial";
    public const string Defragmentation = "Defragmentation";
    public const string Removal = "Removal";
    public const string Repair = "Repair";
    public const string Restore = "Restore";
    public const string Adoption = "Adoption";
    public const string Ejection = "Ejection";
    public const string QuotaChange = "QuotaChange";
    public const string RuntimeRestart = "RuntimeRestart";
}
