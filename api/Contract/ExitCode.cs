namespace Cpctl.Api.Contract;

/// <summary>Exit codes of cpctl; stable, scripts depend on them.</summary>
public enum ExitCode
{
    /// <summary>The command succeeded, or had nothing to do.</summary>
    Done = 0,

    /// <summary>The command tried to do its work and failed.</summary>
    Failed = 1,

    /// <summary>Bad input or usage; nothing was changed.</summary>
    BadInput = 2,

    /// <summary>The command refused because it would do harm; nothing was changed.</summary>
    Refused = 3,

    /// <summary>The cluster or a node did not answer.</summary>
    Unreachable = 4,

    /// <summary>A restore wrote every object, but an object differs unexpectedly from the backup, or its pods were not created.</summary>
    Differs = 5,
}
