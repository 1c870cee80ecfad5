using Cpctl.NodeLocal.Phases;

namespace Cpctl.Recovery.Tests.ObjectRestore.Real;

/// <summary>The dialog of a command that runs with --yes. Notes and warnings go to a writer.</summary>
internal sealed class WrittenDialog(TextWriter output) : IUserDialog
{
    public Task<string> ShowAsync(
        IReadOnlyList<string> phases,
        Func<IPhaseProgress, Task<string>> work,
        CancellationToken cancellationToken
    ) => throw new NotSupportedException();

    public void Warn(string text) => output.WriteLine(text);

    public void Note(string text) => output.WriteLine(text);

    public void Confirm(string plan, string answer = "yes") => Assert.Fail("The command asked in spite of --yes.");
}
