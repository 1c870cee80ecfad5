namespace Cpctl.Api.Contract.Status;

/// <summary>The reasons of a ControlPlane's notices. They are public: scripts and documentation use them.</summary>
public static class NoticeReasons
{
    public const string NoFaultTolerance = "NoFaultTolerance";
    public const string EvenVoters = "EvenVoters";
    public const string QuorumInOneZone = "QuorumInOneZone";
    public const string EndpointIsOneNode = "EndpointIsOneNode";
    public const string NoSpareLeft = "NoSpareLeft";
    public const string RoleChangePending = "RoleChangePending";
    public const string NoBackups = "NoBackups";
    public const string BackupOnOneMachine = "BackupOnOneMachine";
    public const string EtcdSlow = "EtcdSlow";
    public const string EtcdFillingUp = "EtcdFillingUp";
    public const string SetKept = "SetKept";
    public const string UpkeepFailing = "UpkeepFailing";
    public const string WorkersSilent = ConditionReasons.WorkersSilent;
    public const string NoNetworkPlugin = "NoNetworkPlugin";
    public const string NetworkPolicyNotEnforced = "NetworkPolicyNotEnforced";
    public const string SharedPodSubnet = "SharedPodSubnet";
    public const string WorkersNotReady = ConditionReasons.WorkersNotReady;
}
