using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Cpctl.Agent.Planning;
using Cpctl.Agent.Slots;
using Cpctl.Agent.State;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Status;
using Cpctl.Etcd.Membership;
using Cpctl.Fuzzing;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Tests;
using Cpctl.StaticPods.NodeObjects;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.RevisionStorage;
using Cpctl.TestSupport;
using Cpctl.Updates.Releases;
using Cpctl.Updates.Tests.Releases;

namespace Cpctl.Agent.Tests.Fuzz;

/// <summary>The fuzz targets of the static pods project: every parser of a node's files, revisions, and API objects.</summary>
internal sealed class StaticPodReaders : IDisposable
{
    private static readonly DateTimeOffset Now = new(2026, 12, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly NodePaths _paths = new(TemporaryFolder.Create().FullName);

    public void Dispose() => Directory.Delete(_paths.Root, recursive: true);

    public IReadOnlyList<FuzzedReader> All()
    {
        var revision = Revision.After(null, RevisionRenderer.Render(TestSpecs.Spec(), TestSpecs.Facts));
        var manifest = revision.Content.Files.First(file => file.IsManifest).Text;
        var settings = revision.Content.Files.First(file => file.Component == ComponentNames.Settings).Text;
        var (controlPlane, nodes) = (ApiAnswers.For("/controlplanes/").ToJsonString(), ApiAnswers.For("/controlplanenodes").ToJsonString());
        return
        [
            new(
                "revision",
                [FuzzSeed.Of(JsonSerializer.SerializeToUtf8Bytes(RevisionSecret.Of(revision, signers: null), ApiJson.Default.Secret))],
                input =>
                {
                    if (Parsed(input, ApiJson.Default.Secret) is not { } secret)
                        return;
                    _ = RevisionSecret.NumberOf(secret);
                    _ = RevisionSecret.ReadVerified(secret, own: null);
                },
                typeof(InvalidDataException)
            ),
            new("settings of a node", FuzzedReader.Texts(settings), input => NodeSettings.Read(Text(input)), typeof(InvalidDataException))
            {
                Kept = ["certSANs: a", "a: b: c"],
            },
            new(
                "settings on disk",
                FuzzedReader.Texts(settings),
                input =>
                {
                    TemporaryNode.Write(Path.Combine(_paths.Root, "etc/kubernetes/cpctl/settings.yaml"), input);
                    _ = RevisionSettingsFile.TryRead(_paths);
                },
                typeof(InvalidDataException)
            ),
            new("manifest", FuzzedReader.Texts(manifest), input => PodStartRequirements.Read(Text(input)), typeof(InvalidDataException)),
            new("stray manifest", FuzzedReader.Texts(manifest), input => StrayManifest.Of("etcd.yaml.bak", Text(input))),
            new(
                "state of an agent",
                FuzzedReader.Texts(
                    """
                    {"desired":4,"lastGood":3,"previous":2,"failed":4,"failureReason":"it ended","retry":1,"failedAtRetry":0,"restarted":"a","etcdEndpoints":["https://10.0.0.1:2379"],"epoch":2,
                     "successor":{"epoch":3,"etcdEndpoint":"https://10.0.0.1:2379","apiEndpoint":"lb:6443"}}
                    """
                ),
                input =>
                {
                    TemporaryNode.Write(_paths.AgentStateFile, input);
                    _ = LastSeenEtcdEndpoints.Read(_paths).Count;
                    var state = AgentState.Load(_paths);
                    _ = state.WithSuccessor(state.Successor).Arrived(1).FailedWith(5, "why").Effective;
                },
                typeof(InvalidDataException)
            )
            {
                Kept = ["""{"successor":{"epoch":3,"etcdEndpoint":"https://10.0.0.1:2379","apiEndpoint":"lb:6443"}}"""],
            },
            new("list of nft", FuzzedReader.Texts(NftScript.Redirect(6443, 6444)), input => NftScript.ReadSlot(Text(input), 6443)),
            new(
                "maps of a process",
                FuzzedReader.Texts("7f1c00000000-7f1c00001000 r-xp 00000000 08:01 123   /usr/lib/x86_64-linux-gnu/libc.so.6\n"),
                input => CpctlHostInstaller.Of("/usr/bin/cpctl", Text(input).Split('\n'))
            ),
            new(
                "index of releases",
                FuzzedReader.Texts(
                    """{"apiVersion":"cpctl.dev/v1beta1","kind":"ReleaseIndex","sequence":7,"expires":"2026-02-01T00:00:00Z","releases":[{"name":"v1.20.3","kubernetes":"v1.20.3","etcd":"3.5.31","channels":["stable"],"published":"2025-12-20T00:00:00Z","images":["etcd@sha256:00"],"from":["v1.20.2"]}]}"""
                ),
                input => ReleaseIndexParser.Read(input),
                typeof(InvalidDataException)
            ),
            new(
                "signature of minisign",
                FuzzedReader.Texts(new TestPublisher().Sign("a"u8.ToArray()).Signature),
                input =>
                    MinisignSignature.Parse(Text(input)).Verify("a"u8.ToArray(), [MinisignPublicKey.Parse(new TestPublisher().PublicKey)]),
                typeof(InvalidDataException)
            ),
            new("version of Kubernetes", FuzzedReader.Texts("v1.29.2", "1.20.0-rc.1"), input => ReleaseVersion.TryParse(Text(input))),
            new("control plane", FuzzedReader.Texts(controlPlane), input =>
            {
                if (Parsed(input, ApiJson.Default.ControlPlane) is { } one)
                    Judge(one, Parsed(Encoding.UTF8.GetBytes(nodes), ApiJson.Default.ResourceListControlPlaneNode)!.Items);
            }) { Kept = ["""{"metadata":{"name":"cluster"},"spec":{},"status":{"etcd":{"members":null}}}"""] },
            new("nodes", FuzzedReader.Texts(nodes), input =>
            {
                if (
                    Parsed(input, ApiJson.Default.ResourceListControlPlaneNode) is { Items: { } items }
                    && items.All(item => item.Metadata is { Name: not null })
                )
                {
                    Judge(Parsed(Encoding.UTF8.GetBytes(controlPlane), ApiJson.Default.ControlPlane)!, items);
                }
            }),
        ];
    }

    private static string Text(byte[] input) => Encoding.UTF8.GetString(input);

    /// <summary>Parses a response as the API client does; null if the client would reject it.</summary>
    private static T? Parsed<T>(byte[] input, JsonTypeInfo<T> type)
        where T : class
    {
        try
        {
            return NullItems.Reject(JsonSerializer.Deserialize(input, type), type);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>Passes fuzzed objects through the status logic of operators, agents and commands.</summary>
    private static void Judge(ControlPlane controlPlane, IReadOnlyList<ControlPlaneNode> nodes)
    {
        if (controlPlane.Metadata is null)
            return;
        _ = NodeProblemRules.Judge(controlPlane, nodes, Now, cause: null);
        ControlPlaneNode[] members = [.. nodes.Where(node => node.Spec.Role == NodeRoles.ControlPlane)];
        var rollout = RolloutNodeList.Read(members, controlPlane, Now);
        _ = ControlPlaneStatusBuilder.Build(
            new StatusInputs
            {
                ControlPlane = controlPlane,
                Nodes = members,
                Rollout = rollout,
                VersionOf = _ => "v1.20.2",
                Now = Now,
            }
        );
        _ = OperatorDownStatusBuilder.Patch(controlPlane, OperatorDownStatusBuilder.Why(nodes), Now);
        _ = ReplacementClusterInfo.Of(controlPlane);
        _ = KnownEtcdEndpoints.Of(nodes, controlPlane);
    }
}
