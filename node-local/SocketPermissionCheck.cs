namespace Cpctl.NodeLocal;

/// <summary>
/// Checks that kube-apiserver may connect to a Unix socket. A test connection by the agent would not show that: the agent bypasses file
/// permissions, while kube-apiserver runs as root without capabilities and is subject to them.
/// </summary>
internal static class SocketPermissionCheck
{
    /// <returns>
    /// Why access is denied; null if it is allowed. Also null if this process is not root, because the kernel then checked the permissions
    /// when this process connected.
    /// </returns>
    public static string? Problem(string socket) =>
        !Environment.IsPrivilegedProcess ? null
        : LibC.Owner(socket) is { } file && !Allows(file, UnixFileMode.UserWrite, UnixFileMode.GroupWrite, UnixFileMode.OtherWrite)
            ? "API servers may not connect to its socket: it must belong to root, or everybody must be able to write to it"
        : LibC.Owner(Path.GetDirectoryName(socket)!) is { } directory
        && !Allows(directory, UnixFileMode.UserExecute, UnixFileMode.GroupExecute, UnixFileMode.OtherExecute)
            ? "API servers may not enter the directory of its socket: it must belong to root, or have mode 0755"
        : null;

    /// <summary>
    /// Whether root without capabilities has a permission on a file. As in Linux, only the first matching class of owner, group and others
    /// counts.
    /// </summary>
    internal static bool Allows(
        (uint User, uint Group, UnixFileMode Mode) file,
        UnixFileMode ofUser,
        UnixFileMode ofGroup,
        UnixFileMode ofOthers
    ) =>
        file.Mode.HasFlag(
            file.User == 0 ? ofUser
            : file.Group == 0 ? ofGroup
            : ofOthers
        );
}
