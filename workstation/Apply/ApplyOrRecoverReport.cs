using Cpctl.Api.Contract;

namespace Cpctl.Workstation.Apply;

/// <summary>The result of <c>cpctl apply</c> or <c>cpctl recover</c>.</summary>
/// <param name="Changes">Changes of the cluster's objects, and nodes that were removed.</param>
/// <param name="Notes">What the user should know or do next.</param>
/// <param name="Errors">The error of each host that failed, then the one that ended the command, if any.</param>
public sealed record ApplyOrRecoverReport(
    IReadOnlyList<HostApplyResult> Hosts,
    IReadOnlyList<string> Changes,
    IReadOnlyList<string> Warnings,
    IReadOnlyList<string> Notes,
    IReadOnlyList<CpctlException> Errors
);

/// <param name="Name">The node's name; null if it is not known.</param>
public sealed record HostApplyResult(string Host, string? Name, string Role, string? Ip, IReadOnlyList<string> Changes, bool HasFailed);
