using System.Text.RegularExpressions;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Text;

namespace Cpctl.NodeLocal.Host;

/// <summary>
/// Chooses the machine's container runtime socket. The choice is made when the machine becomes a node, and is saved in its identity file.
/// </summary>
public static partial class RuntimeSocketSelector
{
    /// <summary>The longest Unix socket path on Linux: 108 bytes including the terminating zero (unix(7)).</summary>
    private const int LongestSocket = 107;

    /// <param name="given">The socket, with or without unix://. Null selects the node's recorded socket, or else the only one that
    /// exists.</param>
    /// <returns>A copy of the given paths that has the chosen socket.</returns>
    /// <exception cref="CpctlException">Bad input (exit code 2): the socket path is invalid, or none is given and several exist. Refused
    /// (exit code 3): the node uses another runtime.</exception>
    public static NodePaths Choose(NodePaths paths, string? given)
    {
        var socket = given is null ? null : Parse(given);
        if (Remembered(paths) is { } own)
        {
            return socket is null || socket == own
                ? paths.WithRuntime(own)
                : throw new CpctlException(
                    ExitCode.Refused,
                    $"this node works with the container runtime at {own}",
                    "its pods run there, and another runtime knows nothing of them",
                    "Omit --cri-socket. To change the runtime, run `cpctl reset` and let the machine join again."
                );
        }

        if (socket is not null)
            return paths.WithRuntime(socket);
        string[] present = [.. new[] { RuntimeSockets.Containerd, RuntimeSockets.Crio }.Where(known => Path.Exists(paths.At(known)))];
        return present.Length < 2
            ? paths.WithRuntime(present.FirstOrDefault())
            : throw new CpctlException(
                ExitCode.BadInput,
                "this machine has several container runtimes",
                $"there are sockets at {string.Join(" and ", present)}",
                $"Choose one, for example: --cri-socket unix://{present[0]}"
            );
    }

    /// <summary>The runtime socket in the node's identity file; null if the machine is not a node or the file is unreadable.</summary>
    public static string? Remembered(NodePaths paths)
    {
        try
        {
            return NodeIdentity.TryLoad(paths) is { } identity ? identity.RuntimeSocket ?? RuntimeSockets.Containerd : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            return null; // Code that needs the identity reports the error.
        }
    }

    private static string Parse(string given)
    {
        var path = given.StartsWith("unix://", StringComparison.Ordinal) ? given["unix://".Length..] : given;
        if (!SocketPath().IsMatch(path) || path.Length > LongestSocket || path.Split('/').Any(part => part is "." or ".."))
        {
            throw new CpctlException(
                ExitCode.BadInput,
                $"--cri-socket can't be {given}",
                $"it must be the absolute path of a socket, of at most {LongestSocket} letters, digits, dots, dashes and underscores",
                $"Write, for example, --cri-socket unix://{RuntimeSockets.Containerd}"
            );
        }

        return Path.GetDirectoryName(path) is not ("/" or "/run" or "/var/run")
            ? path
            : throw new CpctlException(
                ExitCode.BadInput,
                $"the socket {path} is in no directory of its own",
                "cpctl's agent sees the directory of the socket, "
                    + "because a restarted runtime makes a new one, and must not see everything there",
                "Have the runtime listen in a directory of its own, such as /run/crio."
            );
    }

    [GeneratedRegex(@"^(/[A-Za-z0-9._-]+)+\z", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture, RegexTimeout.Milliseconds)]
    private static partial Regex SocketPath();
}
