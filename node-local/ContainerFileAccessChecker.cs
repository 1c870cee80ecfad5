using System.Runtime.InteropServices;

namespace Cpctl.NodeLocal;

/// <summary>Asks the kernel whether a container without capabilities could open a file in one of its hostPath volumes.</summary>
public static partial class ContainerFileAccessChecker
{
    private const int PathOnly = 0x200000;
    private const int CloseOnExec = 0x80000;
    private const int Eacces = 13;
    private const uint CapabilityVersion = 0x20080522;

    /// <summary>Whether the kernel denies the access. A caller that is not root gets the answer for its own user.</summary>
    /// <param name="user">The container's user and group id.</param>
    /// <param name="volume">The volume's path. The container runtime mounts it, so the directories above it do not count.</param>
    /// <param name="file">The volume itself, or a path below it.</param>
    /// <param name="writes">Whether the container writes the file, or creates files in the directory.</param>
    public static bool IsDenied(int user, string volume, string file, bool writes)
    {
        var mode = (writes ? 2 : 4) | (Directory.Exists(file) ? 1 : 0);
        var descriptor = Open(volume, PathOnly | CloseOnExec);
        var path = $"/proc/self/fd/{descriptor}{file[volume.Length..]}";
        var isDenied = false;

        // Test the access on a throwaway thread: Linux keeps credentials per thread, and a thread can't regain those it has dropped.
        var trial = new Thread(() =>
        {
            Become(user);
            isDenied = Access(path, mode) != 0 && Marshal.GetLastPInvokeError() == Eacces;
        });
        trial.Start();
        trial.Join();
        _ = Close(descriptor);
        return isDenied;
    }

    /// <summary>Changes this thread's credentials by raw system calls, because glibc's functions would change every thread's.</summary>
    private static void Become(int user)
    {
        var (setGroups, setGroup, setUser) = RuntimeInformation.ProcessArchitecture == Architecture.X64 ? (116, 119, 117) : (159, 149, 147);
        _ = SystemCall(setGroups, 0, 0, 0);
        _ = SystemCall(setGroup, user, user, user);
        _ = SystemCall(setUser, user, user, user);
        uint[] header = [CapabilityVersion, 0];
        var none = new uint[6];
        _ = SetCapabilities(ref header[0], ref none[0]);
    }

    [LibraryImport("libc", EntryPoint = "syscall")]
    private static partial nint SystemCall(nint number, nint first, nint second, nint third);

    [LibraryImport("libc", EntryPoint = "capset")]
    private static partial int SetCapabilities(ref uint header, ref uint data);

    [LibraryImport("libc", EntryPoint = "access", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Access(string path, int mode);

    [LibraryImport("libc", EntryPoint = "open", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "close")]
    private static partial int Close(int descriptor);
}
