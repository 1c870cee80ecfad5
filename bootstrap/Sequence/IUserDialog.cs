using Cpctl.Api.Contract;

namespace Cpctl.Bootstrap.Sequence;

/// <summary>The person who runs a command: sees its phases, is warned, and confirms what can't be undone.</summary>
public interface IUserDialog
{
    /// <param name="phases">Names of what is to come.</param>
    /// <param name="work">The sequence; returns what to tell at its end.</param>
    /// <param name="cancellationToken">Ends it.</param>
    Task<string> ShowAsync(IReadOnlyList<string> phases, Func<IPhaseProgress, Task<string>> work, CancellationToken cancellationToken);

    /// <summary>Something that the user should know and that is no obstacle.</summary>
    void Warn(string text);

    /// <param name="plan">What is about to be done.</param>
    /// <param name="answer">What the user has to type.</param>
    /// <exception cref="CpctlException">Bad input (2): there is nobody to ask, or the answer was no.</exception>
    void Confirm(string plan, string answer = "yes");
}
