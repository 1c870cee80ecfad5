using Cpctl.Api.Contract.Text;
using Cpctl.Cli.Services;
using Cpctl.Cli.Terminal;
using Cpctl.NodeLocal.Phases;

namespace Cpctl.Cli.Progress;

/// <summary>Shows progress, warnings and confirmation prompts on the console.</summary>
/// <param name="command">The command's name, such as "restore".</param>
internal sealed class ConsoleDialog(CliServices services, string command) : IUserDialog
{
    public async Task<string> ShowAsync(
        IReadOnlyList<string> phases,
        Func<IPhaseProgress, Task<string>> work,
        CancellationToken cancellationToken
    )
    {
        var result = "";
        await ProgressDisplaySelector.RunAsync(
            services.Console,
            services.Time,
            phases,
            async progress => result = await work(progress),
            cancellationToken
        );
        return result;
    }

    public void Warn(string text) => services.Console.Error.WriteLine($"warning: {new IndentedText(text, 2)}");

    public void Note(string text) => services.Console.Error.WriteLine(text);

    public void Confirm(string plan, string answer = "yes") => ConfirmationPrompt.Ask(services.Console, command, plan, answer);
}
