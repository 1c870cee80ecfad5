namespace Cpctl.NodeLocal.Host;

/// <summary>The shell and systemd lines that run <c>cpctl machine repair</c> before each start of the kubelet.</summary>
public static class KubeletPreStartHook
{
    /// <summary>
    /// The shell command prefix that runs <c>cpctl machine</c> from the copy of cpctl on the host. The caller appends a subcommand.
    /// </summary>
    /// <param name="bin">The path of <see cref="NodePaths.BinDirectory"/>.</param>
    public static string Machine(string bin) => $"{bin}/ld.so --library-path {bin}/lib {bin}/cpctl machine";

    /// <summary>The shell command that repairs the node once. It does nothing before an agent has copied cpctl to the host.</summary>
    /// <inheritdoc cref="Machine"/>
    public static string Repair(string bin) => $"test ! -x {bin}/cpctl || timeout 60 {Machine(bin)} repair || true";

    /// <summary>The line of the kubelet's rollback script that runs <c>cpctl machine repair</c> before the kubelet starts.</summary>
    /// <inheritdoc cref="Machine"/>
    public static string GuardLine(string bin) => $"test \"$1\" != before-start || {Repair(bin)}";

    /// <summary>The line of the kubelet's systemd drop-in that runs the rollback script, and so the repair, before each start.</summary>
    public static string DropInLine(NodePaths paths) => $"ExecStartPre=-/bin/sh {paths.OnNode(paths.KubeletGuardFile)} before-start";
}
