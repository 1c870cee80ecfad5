using System.Net;
using System.Text;
using Cpctl.Api.Contract;
using Cpctl.Bootstrap.Members;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Restoration;
using Cpctl.Etcd.Tests.Database;
using Cpctl.Fuzzing;
using Cpctl.NodeLocal.Tests;
using Cpctl.Recovery.Age;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Drills;
using Cpctl.Recovery.InPlace;
using Cpctl.Recovery.Quorum;
using Cpctl.Recovery.Restore;
using Cpctl.Recovery.Restore.Foreign;
using Cpctl.Recovery.Tests.Age;
using Cpctl.Recovery.Tests.Bundles;

namespace Cpctl.Recovery.Tests.Fuzz;

/// <summary>
/// The fuzz targets of the recovery project: every parser of backup bundles, their records, stores' responses and stored objects.
/// </summary>
internal sealed class RecoveryReaders : IDisposable
{
    private const string Listing = """
        <?xml version="1.0" encoding="UTF-8"?>
        <ListBucketResult xmlns="http://s3.amazonaws.com/doc/2006-03-01/"><Name>bucket</Name><Prefix>backups/</Prefix><KeyCount>2</KeyCount><MaxKeys>1000</MaxKeys><IsTruncated>false</IsTruncated>
        <Contents><Key>backups/cpctl-20260102T030405Z-cp1.tar.age</Key><LastModified>2026-01-02T03:04:05.000Z</LastModified><ETag>"abc"</ETag><Size>5</Size><StorageClass>STANDARD</StorageClass></Contents>
        <NextContinuationToken>abc</NextContinuationToken></ListBucketResult>
        """;

    private const string Refusal =
        """<?xml version="1.0" encoding="UTF-8"?><Error><Code>AccessDenied</Code><Message>no</Message><Region>eu</Region></Error>""";

    private const string Kubeadm =
        "apiServer: {}\napiVersion: kubeadm.k8s.io/v1beta2\nkind: ClusterConfiguration\nkubernetesVersion: v1.20.2\ncontrolPlaneEndpoint: lb:6443\nnetworking:\n  podSubnet: 10.244.0.0/16\n";

    private static readonly RestoredMember Member = new("cp1", "https://10.0.0.1:2380", "token");

    private readonly TemporaryNode _node = new();
    private readonly SampleBundle _sample = new();
    private readonly AnsweringStore _store = new();
    private readonly AgeIdentity _key = AgeIdentity.Create();

    public void Dispose()
    {
        _store.Destination.Dispose();
        _store.Dispose();
        _sample.Dispose();
        _node.Dispose();
    }

    public async Task<IReadOnlyList<FuzzedReader>> AllAsync()
    {
        var bundle = await _sample.BuildAsync();
        var manifest = PlainTar.Files(bundle)[BundleLayout.Manifest];
        var record = StoredBundles.Record("cpctl-a.tar", size: 5, DateTimeOffset.UnixEpoch, revision: 3);
        var controlPlane = ApiAnswers.For("/controlplanes/").ToJsonString();
        var present = Path.Combine(_node.Paths.Root, "present.json");
        return
        [
            new(
                "encrypted file",
                [FuzzSeed.Of(Sealed.Of("content"u8.ToArray(), _key))],
                input => Sealed.Open(input, _key),
                typeof(AgeException)
            ),
            new(
                "recovery keys",
                FuzzedReader.Texts(_key.ToKeyFile(DateTimeOffset.UnixEpoch)),
                input => AgeIdentity.ParseFile(Text(input)),
                typeof(InvalidDataException)
            ),
            new("recipient", FuzzedReader.Texts(_key.Recipient.ToString()), input => AgeRecipient.TryParse(Text(input))),
            new(
                "kind of a backup",
                [FuzzSeed.Of([0x1F, 0x8B, 8, 0]), .. FuzzedReader.Texts("<!DOCTYPE html><html>", "<?xml version=\"1.0\"?>")],
                input => UnsupportedFileFormat.Of(input)
            ),
            new("bundle", [FuzzSeed.Of(bundle)], ReadBundle, typeof(BundleException)) { IsSlow = true },
            new("manifest of a bundle", [FuzzSeed.Of(manifest)], input => ReadBundle(Archive(input)), typeof(BundleException))
            {
                IsSlow = true,
            },
            new("record of a bundle", [FuzzSeed.Of(SignedJson.Sign(record.ToJson(), BundleMetadata.SignedAs, _sample.Signers))], input =>
            {
                _ = BundleMetadata.TryParse(input) is { } read && read.IsOfTheSameEtcd(record);
                _ = SignedJson.TryParse(input, BundleMetadata.SignedAs);
            }),
            new(
                "record of a restore in place",
                FuzzedReader.Texts(
                    """{"backup":"b","token":"t","epoch":3,"others":["cp2"],"built":"words","begunAt":"2026-01-01T00:00:00+00:00"}"""
                ),
                input =>
                {
                    Directory.CreateDirectory(_node.Paths.RecoveryDirectory);
                    File.WriteAllBytes(new RecoveryFiles(_node.Paths).InPlaceRecord, input);
                    _ = InPlaceRestoreRecord.TryLoad(_node.Paths);
                },
                typeof(CpctlException)
            ),
            new(
                "what stays of the present",
                FuzzedReader.Texts("""{"revision":5,"values":{"/registry/a":"YWJj"}}"""),
                input =>
                {
                    File.WriteAllBytes(present, input);
                    _ = RetainedKeyValues.Load(present);
                },
                typeof(CpctlException)
            ),
            new("listing of a store", FuzzedReader.Texts(Listing), input => Ask(HttpStatusCode.OK, input), typeof(IOException))
            {
                IsSlow = true,
                Kept =
                [
                    Listing.Replace("2026-01-02T", "yesterday", StringComparison.Ordinal),
                    Listing.Replace(">false<", ">true<", StringComparison.Ordinal),
                ],
            },
            new("refusal of a store", FuzzedReader.Texts(Refusal), input => Ask(HttpStatusCode.Forbidden, input), typeof(IOException))
            {
                IsSlow = true,
            },
            new("settings of kubeadm", FuzzedReader.Texts(Kubeadm), input => KubeadmSettings.TryParse(Text(input))),
            new(
                "object in protobuf",
                [
                    FuzzSeed.Of([
                        .. "k8s\0"u8,
                        0x12,
                        0x10,
                        0x0A,
                        0x0E,
                        0x5A,
                        0x06,
                        0x0A,
                        1,
                        (byte)'a',
                        0x12,
                        1,
                        (byte)'b',
                        0x62,
                        0x04,
                        0x0A,
                        0,
                        0x12,
                        0,
                    ]),
                ],
                ReadObject,
                typeof(InvalidDataException)
            ),
            new(
                "object in JSON",
                FuzzedReader.Texts(
                    """{"metadata":{"labels":{"a":"b"},"annotations":{"c":"d"}},"spec":{"clusterIP":"10.96.0.1","nodeName":"cp1"},"data":{"x":"y"}}"""
                ),
                ReadObject,
                typeof(InvalidDataException)
            ),
            new(
                "encrypted value",
                FuzzedReader.Texts("k8s:enc:secretbox:v1:key-1:abc"),
                input => EncryptionPrefix.Of(input),
                typeof(InvalidDataException)
            ),
            new("Secret of a drill", FuzzedReader.Texts("k8s:enc:secretbox:v1:key-1:abc"), input =>
                BackedUpSecret.TryRead("/registry/secrets/a/b"u8, 1, input)
            ),
            new(
                "control plane in a backup",
                FuzzedReader.Texts(controlPlane),
                input => Restore(Encoding.UTF8.GetBytes(controlPlane), input),
                typeof(InvalidDataException)
            )
            {
                Kept =
                [
                    """{"spec":{},"spec":{}}""",
                    """{"spec":{},"\ud800":1}""",
                    controlPlane.Replace("\"conditions\":[", "\"conditions\":[null,", StringComparison.Ordinal),
                ],
            },
        ];
    }

    private static string Text(byte[] input) => Encoding.UTF8.GetString(input);

    private static void ReadBundle(byte[] input) =>
        new BundleReader(new MemoryBytes(input)).ReadAsync(CancellationToken.None).GetAwaiter().GetResult();

    private static void ReadObject(byte[] input)
    {
        _ = StoredObjectReader.Text(input, ObjectFields.ClusterIp);
        _ = StoredObjectReader.Map(input, ObjectFields.Labels);
        _ = StoredObjectReader.Map(input, ObjectFields.ConfigMapData);
    }

    /// <summary>Passes a stored ControlPlane through every kind of restore.</summary>
    private static void Restore(byte[] present, byte[] backup)
    {
        var key = Encoding.UTF8.GetBytes(WellKnownEtcdKeys.ControlPlane);
        _ = new RecoveryEtcdKeyEditor(Member, 5).Edit(key, backup);
        _ = InPlaceControlPlaneMerger.Merge(present, backup, Member, 5);
        _ = InPlaceControlPlaneMerger.Merge(backup, present, Member, 5);
        var facts = ControlPlaneInSnapshot.Of([KeyValuePair.Create(Text(key), backup)]);
        _ = new RestoreEtcdKeyEditor(facts, new RestoredSpec("lb:6443", "image", facts.LatestRevision, facts.Epoch + 1)).Edit(key, backup);
    }

    /// <summary>Builds a tar archive with only the backup's manifest, which is validated before any other entry.</summary>
    private static byte[] Archive(byte[] manifest) => PlainTar.Of([(BundleLayout.Manifest, manifest)]);

    private void Ask(HttpStatusCode status, byte[] answer)
    {
        (_store.Status, _store.Answer) = (status, answer);
        _ = _store.Destination.ListAsync(CancellationToken.None).GetAwaiter().GetResult();
    }
}
