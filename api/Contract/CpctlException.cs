using Cpctl.Api.Contract.Text;

namespace Cpctl.Api.Contract;

/// <summary>An error that is shown to the user: what happened, why, and what to do about it. Passwords in URLs are hidden.</summary>
/// <param name="code">The exit code of the command if this exception ends it.</param>
/// <param name="what">What could not be done, in one sentence.</param>
/// <param name="why">The reason; may quote another program's message.</param>
/// <param name="remedy">What the person can do now.</param>
/// <param name="inner">The cause, for logs.</param>
public sealed class CpctlException(ExitCode code, string what, string why, string remedy, Exception? inner = null)
    : Exception(UrlPasswordRedactor.Hide($"{what}: {why}"), inner)
{
    public ExitCode Code { get; } = code;

    public string What { get; } = UrlPasswordRedactor.Hide(what);

    public string Why { get; } = UrlPasswordRedactor.Hide(why);

    public string Remedy { get; } = UrlPasswordRedactor.Hide(remedy);
}
