using System.ComponentModel;
using System.Runtime.InteropServices;
using Cpctl.Api.Contract;

namespace Cpctl.NodeLocal.Links;

/// <summary>Sends one netlink message to the kernel and reads the replies. .NET has no netlink sockets.</summary>
internal static partial class NetlinkSocket
{
    private const int Netlink = 16;
    private const int RawAndCloseOnExec = 3 | 0x80000;
    private const int Route = 0;
    private const int Ethtool = 0x8946;
    private const int SetTransmitChecksum = 0x17;

    // The message types that end a reply (NLMSG_ERROR, NLMSG_DONE). Such a message holds the negated errno, or 0 on success.
    private const ushort Error = 2;
    private const ushort Done = 3;

    /// <summary>The receive buffer's size. The kernel sends no more at once, unless a reader has offered a larger buffer.</summary>
    private const int BufferSize = 8192;

    /// <summary>EADDRNOTAVAIL: there is no such address to remove.</summary>
    internal const int NoSuchAddress = 99;

    /// <returns>0 or the errno.</returns>
    /// <exception cref="IOException">The netlink socket failed.</exception>
    internal static int Apply(byte[] message) => -BitConverter.ToInt32(Exchange(message)[^1], RtnetlinkMessage.HeaderLength);

    /// <param name="what">The change, for the error message, such as "remove the interface".</param>
    /// <param name="harmless">An errno to ignore, because it means that the change is already in place.</param>
    /// <exception cref="CpctlException">The kernel refused.</exception>
    internal static void Change(byte[] message, string what, string remedy, int harmless = 0)
    {
        if (Apply(message) is not 0 and var error && error != harmless)
            throw new CpctlException(ExitCode.Failed, $"the kernel refuses to {what}", new Win32Exception(error).Message, remedy);
    }

    /// <summary>Returns all replies to a message, including the last one.</summary>
    /// <exception cref="IOException">The netlink socket failed.</exception>
    internal static List<byte[]> Exchange(byte[] message, int protocol = Route)
    {
        var descriptor = Socket(Netlink, RawAndCloseOnExec, protocol);
        if (descriptor < 0)
            throw LastError("socket");

        try
        {
            if (Send(descriptor, message, message.Length, 0) < 0)
                throw LastError("send");

            // These reads never block, because the kernel produces its replies synchronously, within the send and receive calls.
            var (replies, buffer) = (new List<byte[]>(), new byte[BufferSize]);
            while (replies.Count == 0 || BitConverter.ToUInt16(replies[^1], sizeof(int)) is not (Error or Done))
            {
                var length = Receive(descriptor, buffer, buffer.Length, 0);
                if (length <= RtnetlinkMessage.HeaderLength)
                    throw LastError("recv");
                for (var at = 0; at < length; at += RtnetlinkMessage.Padded(replies[^1].Length))
                    replies.Add(buffer[at..(at + BitConverter.ToInt32(buffer, at))]);
            }

            return replies;
        }
        finally
        {
            _ = Close(descriptor);
        }
    }

    /// <summary>Does the same as <c>ethtool -K NAME tx off</c>, and ignores a failure. The ioctl works on any socket.</summary>
    /// <param name="name">The interface's name, of at most 16 bytes.</param>
    internal static void TryDisableChecksumOffload(byte[] name)
    {
        // The request is a struct ifreq that points to a struct ethtool_value: the command, and 0 for off.
        var value = GCHandle.Alloc(new[] { SetTransmitChecksum, 0 }, GCHandleType.Pinned);
        var pointer = BitConverter.GetBytes(value.AddrOfPinnedObject().ToInt64());
        var descriptor = Socket(Netlink, RawAndCloseOnExec, Route);
        _ = Control(descriptor, Ethtool, [.. name, .. new byte[16 - name.Length], .. pointer, .. new byte[16]]);
        _ = Close(descriptor);
        value.Free();
    }

    private static IOException LastError(string call) =>
        new($"the kernel can't be asked to change the network: {call}: {new Win32Exception(Marshal.GetLastPInvokeError()).Message}");

    [LibraryImport("libc", EntryPoint = "socket", SetLastError = true)]
    private static partial int Socket(int family, int type, int protocol);

    [LibraryImport("libc", EntryPoint = "send", SetLastError = true)]
    private static partial nint Send(int descriptor, byte[] data, nint length, int flags);

    [LibraryImport("libc", EntryPoint = "recv", SetLastError = true)]
    private static partial nint Receive(int descriptor, [Out] byte[] data, nint length, int flags);

    [LibraryImport("libc", EntryPoint = "ioctl")]
    private static partial int Control(int descriptor, nint command, [In] byte[] request);

    [LibraryImport("libc", EntryPoint = "close", SetLastError = true)]
    private static partial int Close(int descriptor);
}
