using Cpctl.Api.Contract.Resources;
using Etcdserverpb;
using Google.Protobuf;

namespace Cpctl.Etcd.Client;

/// <summary>An etcd member's storage version and downgrade target. etcd reports them from 3.6 on.</summary>
/// <param name="Version">The oldest minor release that can read the member's database and log.</param>
/// <param name="DowngradeTo">The minor release to which a downgrade of the cluster is enabled; null when none is.</param>
public sealed record StorageVersionStatus(ReleaseVersion Version, ReleaseVersion? DowngradeTo)
{
    // Protobuf tags of the status fields that etcd 3.6 added, which dotnet-etcd does not parse. Source: etcd's etcdserverpb/rpc.proto.
    private const uint StorageVersionTag = (11 << 3) | (uint)WireFormat.WireType.LengthDelimited;
    private const uint DowngradeInfoTag = (13 << 3) | (uint)WireFormat.WireType.LengthDelimited;
    private const uint EnabledTag = (1 << 3) | (uint)WireFormat.WireType.Varint;
    private const uint TargetVersionTag = (2 << 3) | (uint)WireFormat.WireType.LengthDelimited;

    /// <returns>Null when the response has no storage version.</returns>
    internal static StorageVersionStatus? Of(StatusResponse answer)
    {
        ReleaseVersion? version = null;
        ReleaseVersion? downgradeTo = null;
        using var fields = new CodedInputStream(answer.ToByteArray());
        while (fields.ReadTag() is var tag and not 0)
        {
            if (tag == StorageVersionTag)
                version = ReleaseVersion.TryParse(fields.ReadString());
            else if (tag == DowngradeInfoTag)
                downgradeTo = EnabledTarget(fields.ReadBytes());
            else
                fields.SkipLastField();
        }

        return version is null ? null : new(version, downgradeTo);
    }

    private static ReleaseVersion? EnabledTarget(ByteString downgradeInfo)
    {
        var (isEnabled, target) = (false, "");
        using var fields = downgradeInfo.CreateCodedInput();
        try
        {
            while (fields.ReadTag() is var tag and not 0)
            {
                if (tag == EnabledTag)
                    isEnabled = fields.ReadBool();
                else if (tag == TargetVersionTag)
                    target = fields.ReadString();
                else
                    fields.SkipLastField();
            }
        }
        catch (InvalidProtocolBufferException)
        {
            // Treat a malformed nested protobuf message as absent; gRPC has validated only the outer message.
            return null;
        }

        return isEnabled ? ReleaseVersion.TryParse(target) : null;
    }
}
