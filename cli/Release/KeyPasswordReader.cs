using System.Text;
using Cpctl.Api.Contract;
using Cpctl.Cli.Services;

namespace Cpctl.Cli.Release;

/// <summary>Reads the release signing key's password. It is never taken from the command line, which any local user can read.</summary>
internal static class KeyPasswordReader
{
    public const string Variable = "CPCTL_KEY_PASSWORD";

    /// <param name="file">A file whose first line is the password; null falls back to the environment variable, then to a prompt.</param>
    /// <exception cref="CpctlException">Exit code 2: no password is given, and there is no terminal to prompt on.</exception>
    public static string Read(CliServices services, string? file)
    {
        if (file is not null)
            return File.ReadLines(file).FirstOrDefault() ?? "";
        if (services.Host.Variable(Variable) is { } given)
            return given;
        if (!services.Console.InIsTerminal)
        {
            throw new CpctlException(
                ExitCode.BadInput,
                "the key needs a password",
                "there is no terminal to ask for it",
                $"Set {Variable}, or name a file with --password-file."
            );
        }

        services.Console.Error.Write("Password: ");
        var password = new StringBuilder();
        while (Console.ReadKey(intercept: true) is { Key: not ConsoleKey.Enter } key)
        {
            if (key.Key == ConsoleKey.Backspace)
                password.Length = Math.Max(0, password.Length - 1);
            else if (!char.IsControl(key.KeyChar))
                password.Append(key.KeyChar);
        }

        services.Console.Error.WriteLine();
        return password.ToString();
    }
}
