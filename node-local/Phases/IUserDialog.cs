using Cpctl.Api.Contract;

namespace Cpctl.NodeLocal.Phases;

/// <summary>The interaction with the user of a command: progress, warnings, and confirmation of irreversible steps.</summary>
public interface IUserDialog
{
    /// <param name="phases">The names of the phases that will run.</param>
    /// <param name="work">Runs the phases, and returns the message to show when they have finished.</param>
    Task<string> ShowAsync(IReadOnlyList<string> phases, Func<IPhaseProgress, Task<string>> work, CancellationToken cancellationToken);

    /// <summary>Shows a warning that does not stop the command.</summary>
    void Warn(string text);

    /// <summary>Shows something that the user should know, such as how an argument was understood.</summary>
    void Note(string text);

    /// <param name="plan">What is about to be done.</param>
    /// <param name="answer">What the user has to type.</param>
    /// <exception cref="CpctlException">Exit code 2: there is no terminal to prompt on, or the user did not confirm.</exception>
    void Confirm(string plan, string answer = "yes");
}
