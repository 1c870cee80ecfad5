using System.CommandLine;

namespace Cpctl.Dev.Commands;

/// <summary>Adds an option to a command and returns it. Help lists options in the order in which they are added.</summary>
internal static class CommandOptions
{
    /// <param name="helpName">The placeholder for the option's value in the help, such as FILE.</param>
    public static Option<T> AddOption<T>(this Command command, string name, string description, string? helpName = null)
    {
        var option = new Option<T>(name)
        {
            Description = description,
            HelpName = helpName,
            AllowMultipleArgumentsPerToken = typeof(T).IsArray,
        };
        command.Add(option);
        return option;
    }

    public static Option<T> WithDefault<T>(this Option<T> option, T value)
    {
        option.DefaultValueFactory = _ => value;
        return option;
    }

    /// <summary>Adds an option that takes one or several of the choices. The default is all of them.</summary>
    public static Option<string[]> AddChoices(this Command command, string name, string description, string[] choices) =>
        command.AddOption<string[]>(name, description).WithDefault(choices).AcceptOnlyFromAmong(choices);
}
