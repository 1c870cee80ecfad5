using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Install;
using Cpctl.Bootstrap.Join;
using Cpctl.Bootstrap.Members;
using Cpctl.Cli.Certs;
using Cpctl.Cluster.Status;
using Cpctl.Fuzzing;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Registries;
using Cpctl.NodeLocal.Tests;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Cli.Tests.Fuzz;

/// <summary>
/// The fuzz targets of the command line itself: records of unfinished operations, pasted arguments, and objects to display.
/// </summary>
internal sealed class CommandReaders : IDisposable
{
    private static readonly DateTimeOffset Now = new(2026, 12, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly TemporaryNode _node = new();

    public void Dispose() => _node.Dispose();

    public IReadOnlyList<FuzzedReader> All()
    {
        var (controlPlane, nodes) = (ApiAnswers.For("/controlplanes/").ToJsonString(), ApiAnswers.For("/controlplanenodes").ToJsonString());
        var files = new RecoveryFiles(_node.Paths);
        return
        [
            new(
                "record of an installation",
                FuzzedReader.Texts(
                    $$"""
                    {"nodeName":"cp1","nodeIp":"10.0.0.1","given":{{controlPlane}},"controlPlane":{{controlPlane}},"authorities":{"cluster":"ab"},
                     "restored":{"backup":"b","lastRevision":3,"epoch":2,"takenOver":{"members":["https://10.0.0.1:2379"],"running":["cp1"],"off":[]} } }
                    """
                ),
                input =>
                {
                    TemporaryNode.Write(Path.Combine(_node.Paths.StateDirectory, "bootstrap.json"), input);
                    if (SavedBootstrapSettings.TryLoad(_node.Paths) is { } record)
                        _ = record.DriftTo(record with { NodeName = "other" });
                },
                typeof(CpctlException)
            ),
            new(
                "record of a recovery",
                FuzzedReader.Texts(
                    """
                    {"token":"t","knownEpoch":2,"absentAreOff":["cp2"],"others":[{"name":"cp2","clientURLs":["https://10.0.0.2:2379"],"peerURLs":["https://10.0.0.2:2380"]},"https://10.0.0.3:2379"],"begunAt":"2026-01-01T00:00:00+00:00"}
                    """
                ),
                input =>
                {
                    TemporaryNode.Write(files.Record, input);
                    _ = SavedRecoverySettings.TryLoad(_node.Paths);
                },
                typeof(CpctlException)
            ),
            new(
                "record of a join",
                FuzzedReader.Texts("""{"pin":"sha256:ab","name":"cp4","ip":"10.0.0.4","role":"ControlPlane"}"""),
                input =>
                {
                    TemporaryNode.Write(Path.Combine(_node.Paths.StateDirectory, "join", "join.json"), input);
                    _ = new JoinKeyStagingFolder(_node.Paths).IsFor(Join("lb:6443"));
                }
            ),
            new(
                "endpoint to join",
                FuzzedReader.Texts("lb.example.org:6443", "[fe80::1]:6443", "https://10.0.0.1:6443/"),
                input => _ = Join(Text(input)).Url,
                typeof(CpctlException)
            ),
            new(
                "credentials for registries",
                FuzzedReader.Texts(
                    """{"auths":{"registry.example.org":{"auth":"dTpw"},"https://index.docker.io/v1/":{"identitytoken":"t"}}}"""
                ),
                input =>
                {
                    TemporaryNode.Write(Path.Combine(_node.Paths.KubeletDirectory, "config.json"), input);
                    _ = DockerConfigCredentials
                        .Read(Path.Combine(_node.Paths.KubeletDirectory, "config.json"))
                        .For("registry.example.org/cpctl:0.1.0");
                },
                typeof(CpctlException)
            ),
            new("control plane to show", FuzzedReader.Texts(controlPlane), input =>
            {
                if (Parsed<ControlPlane>(input) is { Metadata: not null } one)
                    Show(one, Parsed<ResourceList<ControlPlaneNode>>(Encoding.UTF8.GetBytes(nodes))!.Items);
            }),
            new("nodes to show", FuzzedReader.Texts(nodes), input =>
            {
                if (
                    Parsed<ResourceList<ControlPlaneNode>>(input) is { Items: { } items }
                    && items.All(item => item is { Metadata: not null })
                )
                {
                    Show(Parsed<ControlPlane>(Encoding.UTF8.GetBytes(controlPlane))!, items);
                }
            }),
        ];
    }

    private static string Text(byte[] input) => Encoding.UTF8.GetString(input);

    private static JoinInput Join(string endpoint) =>
        JoinInput.Parse(
            new JoinArguments(endpoint, "abcdef.0123456789abcdef", $"sha256:{new string('a', 64)}", null, null, IsWorker: false),
            new NodeNaming("cp4", "10.0.0.4")
        );

    /// <summary>Parses a response as the API client does; null if the client would reject it.</summary>
    private static T? Parsed<T>(byte[] input)
        where T : class
    {
        try
        {
            var type = (JsonTypeInfo<T>)ApiJson.Default.GetTypeInfo(typeof(T))!;
            return NullItems.Reject(JsonSerializer.Deserialize(input, type), type);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private static void Show(ControlPlane controlPlane, IReadOnlyList<ControlPlaneNode> nodes)
    {
        _ = StatusReportBuilder.OfCluster(controlPlane, nodes, Now);
        _ = RolloutReportBuilder.Of(controlPlane, nodes, Now);
        _ = CertificateList.Of(StatusSource.Api, nodes, Now);
    }
}
