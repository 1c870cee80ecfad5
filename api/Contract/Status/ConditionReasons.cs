namespace Cpctl.Api.Contract.Status;

/// <summary>The reasons of a ControlPlane's conditions. They are public: scripts and documentation use them.</summary>
public static class ConditionReasons
{
    public const string AsExpected = "AsExpected";

    // Reasons of the condition Progressing.
    public const string RevisionPending = "RevisionPending";
    public const string Starting = "Starting";
    public const string RollingOut = "RollingOut";
    public const string Paused = "Paused";
    public const string EndpointPending = "EndpointPending";

    // Reasons of the condition Available.
    public const string EtcdWithoutQuorum = "EtcdWithoutQuorum";
    public const string NoApiServerReady = "NoApiServerReady";

    // Reasons of the condition Degraded.
    public const string OperatorSilent = "OperatorSilent";
    public const string RevisionFailed = "RevisionFailed";
    public const string NodeSilent = "NodeSilent";
    public const string NodeUnobserved = "NodeUnobserved";
    public const string ActivityFailing = "ActivityFailing";
    public const string WorkerFailing = "WorkerFailing";
    public const string SignersMissing = "SignersMissing";
    public const string KmsPluginNotReady = "KmsPluginNotReady";
    public const string DuplicateMachine = "DuplicateMachine";
    public const string VirtualIPProblem = "VirtualIPProblem";
    public const string StrayManifest = "StrayManifest";
    public const string ClockDiffers = "ClockDiffers";
    public const string ComponentNotReady = "ComponentNotReady";
    public const string EtcdMemberUnhealthy = "EtcdMemberUnhealthy";
    public const string EtcdMemberWithoutNode = "EtcdMemberWithoutNode";
    public const string NodeDeleted = "NodeDeleted";
    public const string EtcdSetByHand = "EtcdSetByHand";
    public const string EtcdAlarm = "EtcdAlarm";
    public const string EtcdContentDiffers = "EtcdContentDiffers";
    public const string CertificateExpired = "CertificateExpired";
    public const string CertificateNotYetValid = "CertificateNotYetValid";
    public const string CertificateOverdue = "CertificateOverdue";
    public const string AuthorityExpiresSoon = "AuthorityExpiresSoon";
    public const string ApiServerUnreachable = "ApiServerUnreachable";
    public const string NodeNotReady = "NodeNotReady";
    public const string ComponentStalled = "ComponentStalled";

    // Reasons of the condition DataPlaneReady, which also uses Starting.
    public const string ChecksOutdated = "ChecksOutdated";
    public const string PodsUnavailable = "PodsUnavailable";
    public const string WorkersNotReady = "WorkersNotReady";
    public const string WorkersSilent = "WorkersSilent";

    // Reasons of the condition EtcdConsistent, which also uses EtcdContentDiffers.
    public const string NotCompared = "NotCompared";
    public const string ComparisonOutdated = "ComparisonOutdated";
    public const string CorruptAlarm = "CorruptAlarm";

    // Reasons of the condition EndpointReachable, which also uses Starting.
    public const string Unreachable = "Unreachable";
    public const string PartlyUnreachable = "PartlyUnreachable";

    // Reasons of the condition ManifestsApplied, which also uses Starting.
    public const string ManifestsRefused = "ManifestsRefused";
    public const string ObjectsKept = "ObjectsKept";
    public const string NoPods = "NoPods";

    // Reasons of the condition NodePoolsApplied.
    public const string PoolMissing = "PoolMissing";
    public const string PoolNotApplied = "PoolNotApplied";

    public const string DrainBlocked = "DrainBlocked";

    // Reasons of the condition RolloutsComplete, which also uses Starting, RollingOut, Paused and PoolNotApplied.
    public const string ChangeFailed = "ChangeFailed";

    // Reasons of the condition UpdateAvailable, which also uses Starting and IndexUnusable.
    public const string ReleaseAvailable = "ReleaseAvailable";
    public const string ReleaseInstalling = "ReleaseInstalling";

    // Reasons of the conditions Progressing and UpdateBlocked.
    public const string Rehearsing = "Rehearsing";
    public const string ApprovalNeeded = "ApprovalNeeded";

    // Reasons of the condition UpdateBlocked.
    public const string IndexUnusable = "IndexUnusable";
    public const string ReleaseFailed = "ReleaseFailed";
    public const string UpdatesHeld = "UpdatesHeld";
    public const string ReleaseTooNew = "ReleaseTooNew";
    public const string UpgradeRefused = "UpgradeRefused";
    public const string NotUpgradeable = "NotUpgradeable";
    public const string NoRecentBackup = "NoRecentBackup";
    public const string OutsideWindow = "OutsideWindow";
    public const string RemovedApiInUse = "RemovedApiInUse";
    public const string KubeletsBehind = "KubeletsBehind";
    public const string WorkersBehind = "WorkersBehind";
    public const string NotVerified = "NotVerified";

    // Reasons of the condition SpecValid.
    public const string Invalid = "Invalid";

    // Reasons of the condition Upgradeable. If another condition blocks upgrades, Upgradeable repeats that condition's reason.
    public const string SpecInvalid = "SpecInvalid";
}
