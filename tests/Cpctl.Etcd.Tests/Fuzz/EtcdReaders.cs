using System.Text;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Launch;
using Cpctl.Etcd.Membership;
using Cpctl.Etcd.Observation;
using Cpctl.Etcd.Restoration;
using Cpctl.Etcd.Tests.Database;
using Cpctl.Fuzzing;
using Etcdserverpb;
using Google.Protobuf;

namespace Cpctl.Etcd.Tests.Fuzz;

/// <summary>The fuzz targets of the etcd project: every parser of members' responses, databases, logs and related files.</summary>
internal sealed class EtcdReaders : IDisposable
{
    private const string MemberJson =
        """{"id":10276657743932975437,"peerURLs":["https://10.0.0.1:2380"],"name":"cp1","clientURLs":["https://10.0.0.1:2379"],"isLearner":false}""";

    private readonly AnsweringEtcd _etcd = new();
    private readonly DirectoryInfo _directory = TemporaryFolder.Create();

    private string Identity => Path.Combine(_directory.FullName, "membership.json");

    public void Dispose()
    {
        _etcd.Member.Dispose();
        _etcd.Dispose();
        _directory.Delete(recursive: true);
    }

    public IReadOnlyList<FuzzedReader> All()
    {
        var header = new ResponseHeader
        {
            ClusterId = 5,
            MemberId = 7,
            Revision = 9,
            RaftTerm = 2,
        };
        var member = new Member
        {
            ID = 7,
            Name = "cp1",
            PeerURLs = { "https://10.0.0.1:2380" },
            ClientURLs = { "https://10.0.0.1:2379" },
        };
        var value = new Mvccpb.KeyValue
        {
            Key = ByteString.CopyFromUtf8("/registry/a"),
            Value = ByteString.CopyFromUtf8("{}"),
            CreateRevision = 1,
            ModRevision = 2,
            Version = 3,
            Lease = 4,
        };
        var image = new EtcdImage();
        foreach (var name in new[] { "pods/default/a", "pods/default/b", "secrets/kube-system/c" })
            image.Put($"/registry/{name}", 90);
        image.Delete("/registry/pods/default/a");
        return
        [
            Answer(
                "status",
                new StatusResponse
                {
                    Header = header,
                    Version = "3.5.30",
                    DbSize = 5,
                    Leader = 7,
                    RaftIndex = 8,
                    Errors = { "memberID:7 alarm:NOSPACE " },
                },
                etcd => etcd.StatusAsync(default)
            ),
            Answer(
                "members",
                new MemberListResponse
                {
                    Header = header,
                    Members =
                    {
                        member,
                        new Member
                        {
                            ID = 8,
                            IsLearner = true,
                            PeerURLs = { "https://[fe80::1]:2380" },
                        },
                    },
                },
                UseMembersAsync
            ),
            Answer(
                "keys",
                new RangeResponse
                {
                    Header = header,
                    Kvs = { value, value },
                    Count = 2,
                    More = true,
                },
                async etcd =>
                {
                    _ = await etcd.GetAsync("/registry/a", default);
                    _ = await etcd.RangeAsync("/registry/", null, 10, 0, default);
                }
            ),
            Answer(
                "hash",
                new HashKVResponse
                {
                    Header = header,
                    Hash = 5,
                    CompactRevision = 3,
                },
                etcd => etcd.HashNowAsync(default)
            ),
            Answer(
                "alarms",
                new AlarmResponse
                {
                    Header = header,
                    Alarms =
                    {
                        new AlarmMember { MemberID = 7, Alarm = AlarmType.Corrupt },
                    },
                },
                etcd => etcd.AlarmsAsync(default)
            ),
            Answer("write", new PutResponse { Header = header }, etcd => etcd.PutAsync("a", new byte[1], default)),
            Answer("added member", new MemberAddResponse { Header = header, Member = member }, etcd =>
                etcd.AddLearnerAsync("https://10.0.0.1:2380", default)
            ),
            new(
                "database",
                [FuzzSeed.Of(image.Build(withFreeList: true))],
                input =>
                {
                    _ = DatabaseInspector.Run(new MemoryBytes(input), default);
                    _ = ExpectedEtcdContent.Read(new MemoryBytes(input), (_, _, _) => { }, default);
                },
                typeof(InvalidDataException)
            )
            {
                IsSlow = true,
            },
            new(
                "stored member",
                FuzzedReader.Texts(MemberJson),
                input => StoredMemberParser.Parse("8e9e05c52164694d"u8, input),
                typeof(InvalidDataException)
            ),
            new("stored modes", FuzzedReader.Texts("""{"target-version":"3.4.0","enabled":true}"""), input =>
                UnsupportedEtcdFeatures.Of("cluster", "downgrade"u8, input)
            ),
            new("stored pair", [FuzzSeed.Of(value.ToByteArray())], input => StoredKeyValue.Parse(input), typeof(InvalidDataException)),
            new("key of a resource", FuzzedReader.Texts("/registry/example.com/widgets/default/one"), input =>
                _ = ResourceKey.IsDecidedByParent(input) | ResourceKey.Parse(input).Type.Length > 0
            ),
            new("successor", FuzzedReader.Texts("""{"epoch":3,"etcd":"https://10.0.0.1:2379","api":"lb:6443"}"""), input =>
                ReplacementClusterInfo.TryParse(Encoding.UTF8.GetString(input))
            )
            {
                Kept = ["""{"epoch":3,"epoch":3,"etcd":"https://10.0.0.1:2379","api":"lb:6443"}"""],
            },
            new("epoch", FuzzedReader.Texts("""{"metadata":{"name":"cluster"},"status":{"etcd":{"epoch":3}}}"""), input =>
                ClusterEpochProbe.EpochIn(new EtcdKeyValue("/registry/a", input, 1, 1, 1))
            ),
            new(
                "member identity",
                FuzzedReader.Texts(
                    System.Text.Json.JsonSerializer.Serialize(
                        MemberIdentity.First("cp1", "https://10.0.0.1:2380", 1, "token"),
                        LaunchJsonContext.Default.MemberIdentity
                    )
                ),
                input =>
                {
                    File.WriteAllBytes(Identity, input);
                    var identity = MemberIdentity.Load(Identity);
                    _ = identity.At("https://10.0.0.2:2380").ClientUrlsOfInitialCluster().ToList();
                    _ = new DataDirectoryValidator(_directory.FullName).Check(identity);
                },
                typeof(InvalidDataException)
            )
            {
                Kept =
                [
                    """{"name":"cp1","epoch":1,"initialCluster":"..","initialClusterState":"new","initialClusterToken":"t","peerUrl":"https://10.0.0.1:2380"}""",
                    """{"name":"cp1","epoch":1,"initialClusterState":"new","initialClusterToken":"t","peerUrl":"https://10.0.0.1:2380"}""",
                ],
            },
            new(
                "stamp of a data directory",
                FuzzedReader.Texts(
                    """{"name":"cp1","clusterId":"5","memberId":"7","epoch":1,"initialClusterToken":"token","hasData":true}"""
                ),
                input =>
                {
                    File.WriteAllBytes(Path.Combine(_directory.FullName, DataDirectoryOwner.FileName), input);
                    _ = new DataDirectoryValidator(_directory.FullName).Check(
                        MemberIdentity.First("cp1", "https://10.0.0.1:2380", 1, "token")
                    );
                }
            ),
            new("version", FuzzedReader.Texts("3.5.30", "v3.6.0-rc.1"), input => ReleaseVersion.TryParse(Encoding.UTF8.GetString(input))),
        ];
    }

    private static async Task UseMembersAsync(EtcdMemberClient etcd)
    {
        var members = await etcd.RememberedMembersAsync(default);
        _ = MemberIdentity.Joining(members, "cp1", "https://10.0.0.1:2380", 1);
        _ = members.Members.Select(member => member.Display).ToList();
    }

    private FuzzedReader Answer(string name, IMessage seed, Func<EtcdMemberClient, Task> ask) =>
        new(
            $"answer of etcd: {name}",
            [FuzzSeed.Of(seed.ToByteArray())],
            input =>
            {
                _etcd.Answer = input;
                ask(_etcd.Member).GetAwaiter().GetResult();
            },
            typeof(EtcdException)
        )
        {
            Kept = [""],
        };
}
