using System.Text;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Usage;

namespace Cpctl.Etcd.Tests.Usage;

[Trait("Category", "Unit")]
public sealed class StoredWriterTests
{
    [Theory]
    [InlineData("pods", """{"a":[{"manager":"no"}],"metadata":{"labels":{"manager":"no"},"managedFields":[{"manager":"yes"}]}}""", "yes")]
    [InlineData("pods", """{"metadata":{"managedFields":[{"manager":"new","time":"2026-01-01T00:00:00Z"},{"manager":"old"}]}}""", "new")]
    [InlineData("pods", """{"metadata":{"managedFields":[{"fieldsV1":{"f:a":{}},"manager":"one"}]}}""", "one")]
    [InlineData("events", """{"metadata":{},"reportingComponent":"","source":{"component":"kubelet"}}""", "kubelet")]
    [InlineData("events", """{"metadata":{},"reportingComponent":"policy","source":{"component":"kubelet"}}""", "policy")]
    [InlineData("secrets/events", """{"source":{"component":"private"},"metadata":{}}""", "(unknown)")]
    [InlineData("secrets", "k8s:enc:aescbc:v1:key:text", "(encrypted)")]
    [InlineData("pods", """{"metadata":{"na""", "(unknown)")]
    [InlineData("pods", "k8s\0\u0012\u007f", "(unknown)")]
    [InlineData("pods", "", "(unknown)")]
    public void Of_Value_NamesTheWriter(string resource, string value, string expected) =>
        Assert.Equal(expected, NameOf(resource, Encoding.UTF8.GetBytes(value)));

    [Fact]
    public void Of_Protobuf_NamesTheNewestManager()
    {
        var metadata = new ProtoWriter().Bytes(17, Entry("new"u8, 20)).Bytes(17, Entry("old"u8, 10));

        Assert.Equal("new", NameOf("pods", Stored(new ProtoWriter().Bytes(1, metadata.Written))));
    }

    [Theory]
    [InlineData("events", "policy", "policy")]
    [InlineData("events", "", "kubelet")]
    [InlineData("secrets", "private", "(unknown)")]
    public void Of_ProtobufWithoutManagers_NamesOnlyAnEventsComponent(string resource, string reporter, string expected)
    {
        var source = new ProtoWriter().Bytes(1, "kubelet"u8);
        var message = new ProtoWriter().Bytes(5, source.Written).Bytes(14, Encoding.UTF8.GetBytes(reporter));

        Assert.Equal(expected, NameOf(resource, Stored(message)));
    }

    private static byte[] Entry(ReadOnlySpan<byte> manager, ulong seconds) =>
        new ProtoWriter().Bytes(1, manager).Bytes(4, new ProtoWriter().Number(1, seconds).Written).ToArray();

    private static byte[] Stored(ProtoWriter message) => [.. "k8s\0"u8, .. new ProtoWriter().Bytes(2, message.Written).ToArray()];

    private static string NameOf(string resource, byte[] value) =>
        Encoding.UTF8.GetString(StoredWriter.Of(Encoding.UTF8.GetBytes($"/registry/{resource}/one"), value).Name);
}
