using System.CommandLine;
using Cpctl.Cli.Options;
using Cpctl.Cli.Services;
using Cpctl.Workstation.Ssh;

namespace Cpctl.Cli.Remote;

/// <summary>The option --host. It runs the cpctl installed on that host directly over ssh, so it works with every release.</summary>
internal sealed class HostOption : Option<string?>
{
    public HostOption()
        : base("--host")
    {
        Description = "Run the command on this node, over ssh.";
        HelpName = "[USER@]ADDRESS";
    }

    /// <param name="result">The name of the option that gives the command's output file, which is copied back from the host.</param>
    public Task<int> RunAsync(
        ParseResult parsed,
        CliServices services,
        SshOptionSet ssh,
        string? result,
        CancellationToken cancellationToken
    )
    {
        var (target, console) = (SshTarget.Parse(parsed.GetValue(this)!), services.Console);
        var remote = new SshCpctlRunner(target, ssh.Of(parsed), services.Time, console.Out, console.Error);
        var line = new ParsedCommandLine(parsed);
        var words = line.Without([Name, result, .. ssh.All.Select(option => option.Name)]);
        string[] arguments = [.. words.Select(word => FormerOptionNames.ForNode(parsed, word))];
        return result is null
            ? remote.RunAsync(arguments, cancellationToken)
            : remote.FetchAsync(arguments, line.Value(result), cancellationToken);
    }
}
