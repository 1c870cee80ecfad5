using System.Text.Json.Serialization;
using Cpctl.Api.Contract;

namespace Cpctl.Adoption.Doctor;

/// <summary>What <c>cpctl doctor</c> shows; also its JSON and YAML form, which scripts depend on.</summary>
/// <param name="Installer">"kubeadm" or "cpctl".</param>
/// <param name="Findings">The worst first.</param>
public sealed record DoctorReport(string Node, string Installer, IReadOnlyList<DoctorFinding> Findings)
{
    [JsonIgnore]
    public ExitCode ExitCode =>
        Findings.Select(finding => finding.Severity).DefaultIfEmpty(Severity.Notice).Min() switch
        {
            Severity.Critical or Severity.Warning => ExitCode.Failed,
            Severity.Unchecked => ExitCode.Unreachable,
            _ => ExitCode.Done,
        };
}

/// <summary>A fault, a risk, or something that could not be checked.</summary>
/// <param name="Check">One of <see cref="DoctorChecks"/>.</param>
/// <param name="Message">May quote text from the cluster.</param>
/// <param name="Remedy">Never quotes text from the cluster, because users paste its commands into a shell.</param>
public sealed record DoctorFinding(Severity Severity, string Check, string Message, string Remedy)
{
    internal static DoctorFinding Unchecked(string check, string? why) =>
        new(Severity.Unchecked, check, $"not checked: {why}", "Remove the cause, and run `cpctl doctor` again.");
}

/// <summary>How bad a finding is, the worst first.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<Severity>))]
public enum Severity
{
    /// <summary>Something is broken, or can lose data or break within days.</summary>
    [JsonStringEnumMemberName("critical")]
    Critical,

    /// <summary>The cluster works, but somebody has to act.</summary>
    [JsonStringEnumMemberName("warning")]
    Warning,

    /// <summary>A check did not get its facts, so it says nothing.</summary>
    [JsonStringEnumMemberName("unchecked")]
    Unchecked,

    /// <summary>Nothing has to be done yet. Notices do not change the exit code.</summary>
    [JsonStringEnumMemberName("notice")]
    Notice,
}
