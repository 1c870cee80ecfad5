namespace Cpctl.Bootstrap.Preflight;

/// <summary>One check of the machine. Checks are read-only and run concurrently.</summary>
internal interface IPreflightCheck
{
    /// <summary>What is wrong, empty when all is well. An exception is reported as a warning: a check must not stop what works.</summary>
    Task<IReadOnlyList<Finding>> CheckAsync(PreflightSubject subject, CancellationToken cancellationToken);
}
