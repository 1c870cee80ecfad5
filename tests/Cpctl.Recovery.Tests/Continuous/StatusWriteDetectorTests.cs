using System.Text;
using Cpctl.Etcd.Client;
using Cpctl.Recovery.Continuous;
using Google.Protobuf;
using Mvccpb;

namespace Cpctl.Recovery.Tests.Continuous;

[Trait("Category", "Unit")]
public sealed class StatusWriteDetectorTests
{
    private const string Node = "/registry/cpctl.dev/controlplanenodes/cp1";
    private const string First = """{"metadata":{"managedFields":[1]},"spec":{"a":1},"status":{"b":1}}""";
    private const string Beat = """{"metadata":{"managedFields":[2]},"spec":{"a":1},"status":{"b":2}}""";

    [Theory]
    [InlineData(Node, Beat, false)]
    [InlineData("/registry/cpctl.dev/controlplanes/cluster", Beat, false)]
    [InlineData("/registry/example.com/widgets/one", Beat, true)]
    [InlineData(Node, """{"metadata":{"managedFields":[1]},"spec":{"a":2},"status":{"b":1}}""", true)]
    [InlineData(Node, """{"metadata":{"labels":{"status":"x"}},"spec":{"a":1},"status":{"b":1}}""", true)]
    [InlineData(Node, "k8s:enc:aescbc:v1:key:", true)]
    [InlineData(Node, null, true)]
    public void Draft_SecondChange_IsKeptAndUrgentUnlessOnlyCpctlsStatusChanged(string key, string? second, bool isUrgent)
    {
        var draft = new SegmentDraft(0, default, []);
        Add(1, First);
        Assert.True(draft.IsUrgent);
        draft.Take();

        Add(2, second);

        Assert.Equal(isUrgent, draft.IsUrgent);
        Assert.NotEqual(0, draft.Bytes);

        void Add(long revision, string? value)
        {
            var pair = new KeyValue { Key = ByteString.CopyFromUtf8(key), Value = ByteString.CopyFromUtf8(value ?? "") };
            EtcdKeyChange change = new(revision, value is null, Encoding.UTF8.GetBytes(key), pair.ToByteArray());
            Assert.True(draft.TryAdd(new([change], false, revision), default));
        }
    }
}
