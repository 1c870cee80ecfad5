using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Cpctl.Fuzzing;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Links;

namespace Cpctl.NodeLocal.Tests.Host;

[Trait("Category", "Unit")]
public sealed class ListeningPortScannerTests
{
    [Fact]
    public void Parse_KernelTable_TakesOnlyListeningSockets()
    {
        string[] table =
        [
            "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode",
            "   0: 0100007F:192B 00000000:0000 0A 00000000:00000000 00:00000000 00000000     0        0 4711 1 0000 100 0 0 10 0",
            "   1: 0100007F:8000 0100007F:192B 01 00000000:00000000 00:00000000 00000000     0        0 4712 1 0000 100 0 0 10 0",
        ];
        Assert.Equal([(6443, "4711")], TcpListeners.Parse(table).Select(socket => (socket.Port, socket.Inode)));
    }

    [Fact]
    public void Read_OwnListener_NamesThisProcess()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var port = ((IPEndPoint)listener.LocalEndpoint).Port;
        var found = ListeningPortScanner.Read("/proc").Single(entry => entry.Port == port);
        Assert.Contains(Environment.ProcessId.ToString(CultureInfo.InvariantCulture), found.Owner, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("127.0.0.1", "tcp")]
    [InlineData("127.0.0.2", "tcp")]
    [InlineData("::1", "tcp6")]
    public void Read_ByNetlink_EqualsTheKernelsTable(string address, string table)
    {
        using var listener = new TcpListener(IPAddress.Parse(address), 0);
        listener.Start();
        var endpoint = (IPEndPoint)listener.LocalEndpoint;

        var listed = TcpListeners.Parse(File.ReadLines($"/proc/net/{table}")).First(socket => socket.Port == endpoint.Port);

        Assert.Contains(listed, TcpListeners.Read("/proc"));
        Assert.Contains(endpoint, ListeningPortScanner.Of("/proc", Environment.ProcessId));
    }

    [Theory]
    [InlineData("--config=/a", "/a")]
    [InlineData("--config|/b", "/b")]
    [InlineData("--configuration=/c", null)]
    public void Flag_OfAProcess_IsReadInBothForms(string arguments, string? expected) =>
        Assert.Equal(expected, new RunningProcess(1, ["kubelet", .. arguments.Split('|')]).Flag("config"));

    [Fact]
    public void Parse_Damaged_GivesWhatIsLeft() =>
        ReaderFuzz.Run(
            [
                new(
                    "sockets of the kernel",
                    FuzzedReader.Texts(
                        """
                          sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode
                           0: 0100007F:192B 00000000:0000 0A 00000000:00000000 00:00000000 00000000     0        0 12345 1 0000000000000000 100 0 0 10 0
                        """
                    ),
                    input =>
                        Assert.All(TcpListeners.Parse(Encoding.UTF8.GetString(input).Split('\n')), socket => Assert.NotNull(socket.Inode))
                ),
            ],
            0,
            2_000
        );
}
