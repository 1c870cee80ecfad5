using System.Globalization;
using System.Text.RegularExpressions;
using Cpctl.Api.Contract.Text;

namespace Cpctl.Workstation.Ssh;

/// <summary>
/// Turns a ProxyJump of the user's configuration into a ProxyCommand with cpctl's options. ssh passes no -o to a jump host, which
/// would then prompt on the terminal and ignore --accept-new-host-keys.
/// </summary>
internal static partial class ProxyJumpTranslator
{
    /// <summary>How many jump hosts are converted; ssh itself handles any further ones. The limit guards against a cycle.</summary>
    private const int MostHops = 4;

    /// <returns>ssh's arguments for the route to the target; none without a jump host, and on Windows, which quotes differently.</returns>
    public static Task<string[]> ArgumentsAsync(SshTarget target, SshOptions options, CancellationToken cancellationToken) =>
        RouteAsync(target, options, [], OperatingSystem.IsWindows() ? 0 : MostHops, cancellationToken);

    /// <param name="given">If the target is itself in a list of jump hosts, the -J option with the hosts that precede it.</param>
    private static async Task<string[]> RouteAsync(SshTarget target, SshOptions options, string[] given, int hops, CancellationToken token)
    {
        if (hops == 0)
            return given;

        // With -G, ssh prints its settings for the target and connects to nothing.
        using var ssh = SshSession.Start(options, ["-G", .. given, .. options.ArgumentsFor(target)]);
        await ssh.StandardInput.DisposeAsync();
        if (LastHop().Match(await ssh.StandardOutput.ReadToEndAsync(token)) is not { Success: true } match)
            return given;

        int? port = Part("port") is { } digits ? int.Parse(digits, CultureInfo.InvariantCulture) : null;
        var hop = new SshTarget(Part("host")!, Part("user"), port);
        if (hop.Problem is not null)
            return given;
        var route = await RouteAsync(hop, options, Part("earlier") is { } earlier ? ["-J", earlier] : [], hops - 1, token);
        var arguments = string.Join(' ', route.Concat(options.ArgumentsFor(hop)).Select(Quote));
        return [$"-oProxyCommand={Quote(options.Program)} -W '[%h]:%p' {arguments}"];

        string? Part(string name) => match.Groups[name].Success ? match.Groups[name].Value : null;
    }

    /// <summary>Quotes a word for ssh, which expands %, and then for the shell. ssh would misread a backslash before a quote.</summary>
    private static string Quote(string word) =>
        $"'{word.Replace("%", "%%", StringComparison.Ordinal).Replace("'", "'\"'\"'", StringComparison.Ordinal)}'";

    [GeneratedRegex(
        @"^proxyjump ((?<earlier>[^%\s]+),)?((?<user>[\w.@-]+)@)?(\[(?<host>[\w.:]+)\]|(?<host>[\w.-]+))(:(?<port>[0-9]{1,5}))?$",
        RegexOptions.Multiline | RegexOptions.ExplicitCapture,
        RegexTimeout.Milliseconds
    )]
    private static partial Regex LastHop();
}
