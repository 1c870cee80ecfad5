using System.CommandLine;
using Cpctl.Cli.Services;
using Cpctl.KubeClient.Http;

namespace Cpctl.Cli.Options;

/// <summary>Adds an option or an argument to a command and returns it. Help lists them in the order in which they are added.</summary>
internal static class CommandOptionExtensions
{
    public static T AddOption<T>(this Command command, T option)
        where T : Option
    {
        command.Options.Add(option);
        return option;
    }

    public static Option<bool> AddFlag(this Command command, string name, string description, params string[] aliases) =>
        command.AddOption(new Option<bool>(name, aliases) { Description = description });

    /// <param name="value">The placeholder for the option's value in the help, such as FILE.</param>
    public static Option<string?> AddText(this Command command, string name, string value, string description, params string[] aliases) =>
        command.AddOption(new Option<string?>(name, aliases) { Description = description, HelpName = value });

    public static Option<T> AddValue<T>(this Command command, string name, string value, string description, T byDefault)
    {
        var option = command.AddOption(new Option<T>(name) { Description = description, HelpName = value });
        option.DefaultValueFactory = _ => byDefault;
        return option;
    }

    public static Option<string> AddRequired(this Command command, string name, string value, string description, params string[] aliases)
    {
        var option = command.AddOption(new Option<string>(name, aliases) { Description = description, HelpName = value });
        option.Required = true;
        return option;
    }

    /// <summary>Adds an option that may be repeated. Its default is the empty list.</summary>
    public static Option<string[]> AddList(this Command command, string name, string value, string description, params string[] aliases)
    {
        var option = command.AddOption(new Option<string[]>(name, aliases) { Description = description, HelpName = value });
        option.DefaultValueFactory = _ => [];
        return option;
    }

    public static Argument<T> AddArgument<T>(this Command command, Argument<T> argument)
    {
        command.Arguments.Add(argument);
        return argument;
    }

    public static Argument<T> AddArgument<T>(this Command command, string name, string description) =>
        command.AddArgument(new Argument<T>(name) { Description = description });

    public static Argument<T> AddOptionalArgument<T>(this Command command, string name, string description) =>
        command.AddArgument(new Argument<T>(name) { Description = description, Arity = ArgumentArity.ZeroOrOne });

    /// <summary>Adds --kubeconfig, and an action that gets a client for that cluster. API errors are explained to the user.</summary>
    public static void SetApiAction(
        this Command command,
        CliServices services,
        Func<ParseResult, KubernetesClient, CancellationToken, Task<int>> action
    )
    {
        var kubeconfig = command.AddOption(CommonOptions.Kubeconfig());
        command.SetAction(
            (parsed, cancellationToken) =>
                ClusterConnection.UseAsync(services, kubeconfig.Of(parsed), api => action(parsed, api, cancellationToken))
        );
    }
}
