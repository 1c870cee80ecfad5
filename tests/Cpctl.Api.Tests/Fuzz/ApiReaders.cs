using System.Net;
using System.Net.WebSockets;
using System.Text;
using System.Text.Json;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Api.Tests.Contract.Configuration.Schema;
using Cpctl.Api.Tests.Testing;
using Cpctl.Fuzzing;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Access;
using Cpctl.KubeClient.Http;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Cri.Protocol;
using Google.Protobuf;
using ContainerStatus = Cpctl.NodeLocal.Cri.Protocol.ContainerStatus;

namespace Cpctl.Api.Tests.Fuzz;

/// <summary>The fuzz targets of api, kube-client and node-local: every parser of user input, responses and files left by crashes.</summary>
internal sealed class ApiReaders : IDisposable
{
    private const string Duration = "1h30m5.5s";

    private static readonly TestCertificates Certificates = new();

    private readonly TempDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    public IReadOnlyList<FuzzedReader> All()
    {
        var example = ExampleConfiguration.Text(new SchemaNode(CrdCatalog.ControlPlaneSchema).Property("spec")!);
        return
        [
            new("configuration", [.. FuzzedReader.Texts(example, Yaml.Read(example)!.ToJsonString())], input =>
                ClusterConfigReader.Read(Text(input), "cluster.yaml")
            )
            {
                IsSlow = true,
            },
            new(
                "YAML",
                FuzzedReader.Texts(example, Kubeconfig(), "a: &x [1, 1.5, 0x1f, ~, yes]\nb: *x\nc: |\n  text\n---\n- {d: !!str 5}\n"),
                input =>
                {
                    foreach (var document in Yaml.ReadAll(Text(input)))
                        Assert.NotNull(Yaml.Read(Yaml.Write(document)));
                },
                typeof(YamlFormatException)
            ),
            new(
                "text for kubectl",
                FuzzedReader.Texts(
                    "kind: AList\nitems:\n- &x {1.5: 0o7, on: !!binary aGk=, b: !!float 1_0}\n- <<: [*x]\n  c: |\n    text\n---\n- -0x1f\n",
                    """{"a": [1e3, "\ud83d\ude00", null], "a": true}{"b": {}} {"c": 1.0}"""
                ),
                input =>
                {
                    foreach (var one in KubectlDocumentReader.Documents(Text(input)).SelectMany(KubectlDocumentReader.Objects))
                        _ = one?.ToJsonString();
                },
                typeof(YamlFormatException)
            ),
            new(
                "kubeconfig",
                FuzzedReader.Texts(Kubeconfig(), Yaml.Read(Kubeconfig())!.ToJsonString()),
                UseKubeconfig,
                typeof(CpctlException)
            )
            {
                IsSlow = true,
            },
            Lists(ResourceTypes.ControlPlanes, "/controlplanes/"),
            Lists(ResourceTypes.ControlPlaneNodes, "/controlplanenodes/"),
            Lists(ResourceTypes.Secrets, "/secrets"),
            Lists(ResourceTypes.Nodes, "/api/v1/nodes"),
            Watch(ResourceTypes.ControlPlanes, "/controlplanes/"),
            Watch(ResourceTypes.ControlPlaneNodes, "/controlplanenodes/"),
            new("error of an API server", FuzzedReader.Texts(ApiAnswers.For("").ToJsonString(), "no such page"), input =>
            {
                using var response = new HttpResponseMessage(HttpStatusCode.Forbidden) { Content = new ByteArrayContent(input) };
                var error = ApiErrorParser.FromAsync(response, CancellationToken.None).GetAwaiter().GetResult();
                Assert.NotNull(ApiRejectionClassifier.Explain(error));
            }),
            new(
                "end of an exec",
                FuzzedReader.Texts(
                    """{"metadata":{},"status":"Failure","message":"it ended with 1","details":{"causes":[{"reason":"ExitCode","message":"1"}]}}"""
                ),
                ReadExec,
                typeof(KubernetesTransportException)
            ),
            new(
                "refusal",
                FuzzedReader.Texts(
                    "Internal error occurred: failed calling webhook \"a.example.com\": dial tcp",
                    "exceeded quota: q, requested: secrets=1, used: secrets=1, limited: secrets=1",
                    "unable to transform key \"/registry/secrets/a\": x"
                ),
                input =>
                {
                    _ = ApiRejectionClassifier.Classify(
                        (HttpStatusCode)(400 + (input.Length % 150)),
                        Text(input),
                        "/apis/cpctl.dev/v1alpha1/namespaces/a/x"
                    );
                    _ = ApiRejectionClassifier.InText(Text(input));
                }
            ),
            new(
                "journal",
                FuzzedReader.Texts("""{"time":"2026-01-01T00:00:00+00:00","phase":"etcd","step":"start","state":"done","detail":"well"}"""),
                input =>
                {
                    var entry = JournalLineParser.Parse(Text(input), out _);
                    Assert.True(entry is null or { Phase: not null });
                }
            ),
            new(
                "node identity",
                FuzzedReader.Texts(
                    """{"name":"cp1","ip":"10.0.0.1","role":"control-plane","clusterId":"5f0cb9a4-9d1b-4e0c-8d2e-0d1f5a3a9c11","endpoint":"lb:6443"}"""
                ),
                input =>
                {
                    var paths = new NodePaths(_directory.Path);
                    Directory.CreateDirectory(paths.StateDirectory);
                    File.WriteAllBytes(paths.NodeIdentityFile, input);
                    var identity = NodeIdentity.TryLoad(paths);
                    Assert.True(identity is { Name: not null, Ip: not null, Endpoint: not null });
                },
                typeof(InvalidDataException)
            ),
            new("duration", FuzzedReader.Texts(Duration, "-0.5us", "100ms"), input =>
            {
                if (GoDuration.TryParse(Text(input), out var value))
                    Assert.True(GoDuration.TryParse(GoDuration.Format(value), out _));
            }),
            new(
                "schedule",
                FuzzedReader.Texts("0 */6 * * 1-5", "*/15 3 1,15 * *"),
                input => CronSchedule.Parse(Text(input), "UTC").Next(DateTimeOffset.UnixEpoch),
                typeof(FormatException)
            ),
            new("names and addresses", FuzzedReader.Texts("cp1.example.org", "10.0.0.1", "fe80::1%eth0", "::ffff:10.0.0.1"), input =>
            {
                _ = NodeName.IsValid(Text(input));
                if (IpAddressRules.TryParse(Text(input), out var address))
                    _ = IpAddressRules.IsUsable(address);
            }),
            new("visible text", FuzzedReader.Texts("a\u001b[2J\u202e line\r\nand 漢字 \U000e0041"), input =>
                Assert.DoesNotContain(EscapedText.OfLines(Text(input)), c => char.IsControl(c) && c is not ('\n' or '\t'))
            ),
            new(
                "container log",
                FuzzedReader.Texts(
                    "2016-10-06T00:17:09.669794202Z stdout P half\n2016-10-06T00:17:09.669794202Z stderr F other\n2016-10-06T00:17:10.1Z stdout F of it\n"
                ),
                input =>
                {
                    var file = Path.Combine(_directory.Path, "log");
                    File.WriteAllBytes(file, input);
                    Assert.True(ContainerLog.ReadLastLines(file, 5).Count <= 5);
                }
            ),
            new(
                "container of the runtime",
                [FuzzSeed.Of(Container().ToByteArray())],
                input => CriMapping.ToStatus(ContainerStatus.Parser.ParseFrom(input)),
                typeof(InvalidProtocolBufferException)
            ),
        ];
    }

    private static string Text(byte[] input) => Encoding.UTF8.GetString(input);

    private static string Kubeconfig()
    {
        var (certificate, key) = Certificates.Client("admin");
        return $"""
            apiVersion: v1
            kind: Config
            current-context: x
            contexts:
            - name: x
              context: {"{cluster: c, user: u}"}
            clusters:
            - name: c
              cluster:
                server: https://10.0.0.1:6443
                certificate-authority-data: {Convert.ToBase64String(Encoding.UTF8.GetBytes(Certificates.AuthorityPem))}
            users:
            - name: u
              user:
                client-certificate-data: {Convert.ToBase64String(Encoding.UTF8.GetBytes(certificate))}
                client-key-data: {Convert.ToBase64String(Encoding.UTF8.GetBytes(key))}
                as-groups: [a]
            """;
    }

    private static ContainerStatus Container() =>
        new()
        {
            Id = "5f0c",
            Metadata = new ContainerMetadata { Name = "etcd", Attempt = 1 },
            State = Cpctl.NodeLocal.Cri.Protocol.ContainerState.ContainerExited,
            CreatedAt = 1_700_000_000_000_000_000,
            StartedAt = 1_700_000_000_000_000_000,
            FinishedAt = 1_700_000_000_000_000_001,
            ExitCode = 1,
            Reason = "Error",
            Message = "it ended",
            LogPath = "/var/log/pods/a/0.log",
            Labels = { ["a"] = "b" },
        };

    /// <summary>Loads a kubeconfig and builds a client from it, without sending a request.</summary>
    private void UseKubeconfig(byte[] input)
    {
        var file = Path.Combine(_directory.Path, "kubeconfig");
        File.WriteAllBytes(file, input);
        var access = ClusterConnectionConfig.FromKubeconfig(file) with { CredentialSource = null };
        ApiTransport
            .CreateAsync(access, new KubernetesClientOptions(), TimeProvider.System, CancellationToken.None)
            .GetAwaiter()
            .GetResult()
            .Dispose();
    }

    /// <summary>
    /// Creates a fuzz target that parses a list response as <see cref="ApiRequestSender"/> does, which reports invalid responses as
    /// transport errors.
    /// </summary>
    private static FuzzedReader Lists<T>(ResourceType<T> type, string path)
        where T : class, IKubeObject
    {
        var items = ApiAnswers.For(path) is var answer && answer["items"] is { } list ? list.ToJsonString() : $"[{answer.ToJsonString()}]";
        return new(
            $"list of {type.Plural}",
            FuzzedReader.Texts($$"""{"metadata":{"resourceVersion":"5","continue":"x"},"items":{{items}}}"""),
            input =>
            {
                var json = type.Serializers.Options.GetTypeInfo<ResourceList<T>>();
                _ = NullItems.Reject(JsonSerializer.Deserialize(input, json), json);
            },
            typeof(JsonException)
        );
    }

    private static FuzzedReader Watch<T>(ResourceType<T> type, string path)
        where T : class, IKubeObject =>
        new(
            $"watch of {type.Plural}",
            FuzzedReader.Texts(
                $$"""{"type":"MODIFIED","object":{{ApiAnswers.For(path).ToJsonString()}}}""" + "\n",
                """{"type":"BOOKMARK","object":{"metadata":{"resourceVersion":"7"}}}"""
                    + "\n"
                    + """{"type":"ERROR","object":{"kind":"Status","message":"too old","reason":"Expired","code":410}}"""
                    + "\n"
            ),
            input => ReadWatchAsync(type, input).GetAwaiter().GetResult(),
            typeof(KubernetesTransportException),
            typeof(KubernetesApiException)
        );

    private static async Task ReadWatchAsync<T>(ResourceType<T> type, byte[] input)
        where T : class, IKubeObject
    {
        using var overall = new TimeoutToken(TimeSpan.FromMinutes(1), TimeProvider.System, CancellationToken.None);
        await foreach (
            var change in new WatchStream<T>(type, TimeSpan.FromMinutes(1), TimeProvider.System).ReadAsync(
                new MemoryStream(input),
                overall,
                CancellationToken.None
            )
        )
        {
            Assert.NotNull(change.Object.Metadata);
        }
    }

    private static void ReadExec(byte[] input)
    {
        byte[] message = [3, .. input];
        byte[] length = message.Length < 126 ? [(byte)message.Length] : [126, (byte)(message.Length >> 8), (byte)message.Length];
        using var socket = WebSocket.CreateFromStream(
            new MemoryStream([0x82, .. length, .. message, 0x88, 0]),
            new WebSocketCreationOptions()
        );
        _ = PodExecStream.ReadAsync(socket, Stream.Null, CancellationToken.None).GetAwaiter().GetResult();
    }
}
