using System.ComponentModel;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Cpctl.NodeLocal;

/// <summary>
/// Calls that .NET does not offer: fsync of a directory, early writeback, rename with errno, flock, chown, chroot, statx, malloc_trim, and
/// setenv for native libraries.
/// </summary>
internal static partial class LibC
{
    internal const int Enoent = 2;
    internal const int Exdev = 18;
    internal const int Ebusy = 16;
    internal const int Ewouldblock = 11;

    private const int ReadOnly = 0;
    private const int Create = 0x40;
    private const int ReadWrite = 2;
    private const int CloseOnExec = 0x80000;
    private const int LockExclusive = 2;
    private const int LockNonBlocking = 4;
    private const int LockRelease = 8;
    private const uint BeginToWrite = 2;
    private const int WorkingDirectory = -100;
    private const uint BasicStatus = 0x7ff;
    private const int Permissions = 0xfff;
    private const uint Swap = 2;

    /// <summary>Fsyncs a directory, so that a rename in it survives a power loss.</summary>
    internal static void SyncDirectory(string directory)
    {
        var descriptor = Open(directory, ReadOnly | CloseOnExec, 0);
        if (descriptor < 0)
            throw LastError($"open {directory}");

        try
        {
            if (Sync(descriptor) != 0)
                throw LastError($"fsync {directory}");
        }
        finally
        {
            _ = Close(descriptor);
        }
    }

    /// <summary>
    /// Starts writeback of a file range without waiting. It makes nothing durable, so it is harmless where it is unsupported.
    /// </summary>
    internal static void BeginWriting(SafeFileHandle file, long offset, long length) => _ = SyncRange(file, offset, length, BeginToWrite);

    /// <summary>rename(2). Returns 0 or the errno, so that callers can tell "another file system" from a failure.</summary>
    internal static int Rename(string from, string to) => RenameNative(from, to) == 0 ? 0 : Marshal.GetLastPInvokeError();

    /// <summary>Changes the owner to root:root. Does nothing without root, as <c>cpctl render</c> and tests may run as any user.</summary>
    internal static void GiveToRoot(string path) => GiveTo(path, 0);

    /// <summary>Changes the owner to a user and the group with the same id when running as root. Does not follow links.</summary>
    internal static void GiveTo(string path, int user) => GiveTo(path, (uint)user, (uint)user);

    internal static void GiveTo(string path, uint user, uint group)
    {
        if (EffectiveUser() == 0 && ChangeOwner(path, user, group) != 0)
            throw LastError($"chown {path}");
    }

    /// <summary>The device number of a path's file system; 0 if it can't be read.</summary>
    internal static ulong Device(string path)
    {
        Span<byte> status = stackalloc byte[256];
        return Status(WorkingDirectory, path, 0, BasicStatus, ref status[0]) == 0 ? BitConverter.ToUInt64(status[136..]) : 0;
    }

    internal static bool Exchange(string one, string other) => RenameAt(WorkingDirectory, one, WorkingDirectory, other, Swap) == 0;

    /// <summary>The owner and permissions of a path, following links; null if they can't be read.</summary>
    internal static (uint User, uint Group, UnixFileMode Mode)? Owner(string path)
    {
        // Use a fixed buffer and offsets, because struct statx has the same layout on every architecture.
        Span<byte> status = stackalloc byte[256];
        return Status(WorkingDirectory, path, 0, BasicStatus, ref status[0]) == 0
            ? (
                BitConverter.ToUInt32(status[20..]),
                BitConverter.ToUInt32(status[24..]),
                (UnixFileMode)(BitConverter.ToUInt16(status[28..]) & Permissions)
            )
            : null;
    }

    /// <summary>Opens and locks a file. Returns the descriptor, or -1 when another process or handle holds the lock.</summary>
    internal static int TryLock(string path)
    {
        var descriptor = Open(path, ReadWrite | Create | CloseOnExec, Convert.ToInt32("600", 8));
        if (descriptor < 0)
            throw LastError($"open {path}");

        if (Lock(descriptor, LockExclusive | LockNonBlocking) == 0)
            return descriptor;

        var error = Marshal.GetLastPInvokeError();
        _ = Close(descriptor);
        return error == Ewouldblock ? -1 : throw new IOException($"flock {path}: {new Win32Exception(error).Message}");
    }

    /// <summary>
    /// Unlocks, then closes. Closing alone is not enough: a forked child holds a copy of the descriptor until it calls exec, which would
    /// keep the lock alive (flock(2)).
    /// </summary>
    internal static void Unlock(int descriptor)
    {
        _ = Lock(descriptor, LockRelease);
        _ = Close(descriptor);
    }

    internal static void ChangeRoot(string directory)
    {
        if (ChangeRootNative(directory) != 0)
            throw LastError($"chroot {directory}");
    }

    private static IOException LastError(string action) => new($"{action}: {new Win32Exception(Marshal.GetLastPInvokeError()).Message}");

    /// <summary>Returns free pages of glibc's heap to the system, such as what OpenSSL held for ended connections.</summary>
    internal static void TrimHeap() => _ = MallocTrim(0);

    /// <summary>Sets an environment variable for this process's native libraries only.</summary>
    internal static void SetVariableForLibraries(string name, string value)
    {
        // Make .NET cache the environment before setenv changes it, so that managed code and child processes keep seeing the old value.
        Environment.SetEnvironmentVariable(name, Environment.GetEnvironmentVariable(name));
        _ = SetEnvironment(name, value, overwrite: 1);
    }

    [LibraryImport("libc", EntryPoint = "realpath", StringMarshalling = StringMarshalling.Utf8)]
    internal static partial nint RealPath(string path, ref byte resolved);

    [LibraryImport("libc", EntryPoint = "renameat2", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int RenameAt(int fromDirectory, string from, int toDirectory, string to, uint flags);

    [LibraryImport("libc", EntryPoint = "setenv", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int SetEnvironment(string name, string value, int overwrite);

    [LibraryImport("libc", EntryPoint = "malloc_trim")]
    private static partial int MallocTrim(nuint keep);

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags, int mode);

    [LibraryImport("libc", EntryPoint = "close", SetLastError = true)]
    private static partial int Close(int descriptor);

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    private static partial int Sync(int descriptor);

    [LibraryImport("libc", EntryPoint = "sync_file_range", SetLastError = true)]
    private static partial int SyncRange(SafeFileHandle file, long offset, long length, uint flags);

    [LibraryImport("libc", EntryPoint = "flock", SetLastError = true)]
    private static partial int Lock(int descriptor, int operation);

    [LibraryImport("libc", EntryPoint = "rename", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int RenameNative(string from, string to);

    [LibraryImport("libc", EntryPoint = "lchown", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int ChangeOwner(string path, uint user, uint group);

    [LibraryImport("libc", EntryPoint = "chroot", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int ChangeRootNative(string path);

    [LibraryImport("libc", EntryPoint = "statx", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Status(int directory, string path, int flags, uint mask, ref byte status);

    [LibraryImport("libc", EntryPoint = "geteuid")]
    private static partial uint EffectiveUser();
}
