namespace Cpctl.Api.Contract.Status;

/// <summary>The reasons of Events about the control plane and its nodes. They are public: scripts and docs use them.</summary>
public static class EventReasons
{
    // Events of the ControlPlane, recorded by the operator.
    public const string RevisionMade = "RevisionMade";
    public const string RevisionRefused = "RevisionRefused";
    public const string RolloutSuperseded = "RolloutSuperseded";
    public const string NodeTold = "NodeTold";
    public const string GateWaits = "GateWaits";
    public const string RolloutPaused = "RolloutPaused";
    public const string RolloutResumed = "RolloutResumed";
    public const string RolloutStopped = "RolloutStopped";
    public const string RolloutComplete = "RolloutComplete";
    public const string Available = "Available";
    public const string Unavailable = "Unavailable";
    public const string Degraded = "Degraded";
    public const string Recovered = "Recovered";
    public const string SpecAccepted = "SpecAccepted";
    public const string SpecInvalid = "SpecInvalid";
    public const string ManifestsApplied = "ManifestsApplied";
    public const string ManifestsRefused = "ManifestsRefused";
    public const string NodePoolsApplied = "NodePoolsApplied";
    public const string NodePoolsNotApplied = "NodePoolsNotApplied";
    public const string EndpointReachable = "EndpointReachable";
    public const string EndpointUnreachable = "EndpointUnreachable";
    public const string UpdateFound = "UpdateFound";
    public const string UpgradeHeld = "UpgradeHeld";
    public const string TrialProgressed = "TrialProgressed";
    public const string TrialUndone = "TrialUndone";
    public const string UpdateBegun = "UpdateBegun";
    public const string UpdateInstalled = "UpdateInstalled";
    public const string UpdateFailed = "UpdateFailed";

    // Events of a ControlPlaneNode, recorded by the operator.
    public const string NodeLeaves = "NodeLeaves";
    public const string NodeRemoved = "NodeRemoved";
    public const string NodeDeleted = "NodeDeleted";
    public const string NodeEvicted = "NodeEvicted";
    public const string NodePromoting = "NodePromoting";
    public const string NodePromoted = "NodePromoted";
    public const string NodeDemoting = "NodeDemoting";
    public const string NodeDemoted = "NodeDemoted";
    public const string NodeGivenUp = "NodeGivenUp";
    public const string AddressChanged = "AddressChanged";
    public const string AddressRefused = "AddressRefused";

    // Events of a ControlPlaneNode, recorded by its agent.
    public const string ImagePulled = "ImagePulled";
    public const string KubeletConfigured = "KubeletConfigured";
    public const string ComponentStarted = "ComponentStarted";
    public const string ApiServerSwitched = "ApiServerSwitched";
    public const string EtcdLeadershipMoved = "EtcdLeadershipMoved";
    public const string EtcdDataArchived = "EtcdDataArchived";
    public const string ManifestArchived = "ManifestArchived";
    public const string ArchiveRemoved = "ArchiveRemoved";
    public const string RevisionCommitted = "RevisionCommitted";
    public const string RevisionFailed = "RevisionFailed";
    public const string StepFailed = "StepFailed";
    public const string VirtualIPTaken = "VirtualIPTaken";
    public const string VirtualIPReleased = "VirtualIPReleased";
    public const string VirtualIPProblem = "VirtualIPProblem";
}
