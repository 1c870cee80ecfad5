using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.Updates.Verification;

namespace Cpctl.Updates.Tests.Verification;

/// <summary>Tests the permissions that `cpctl verify` needs, and what it leaves behind.</summary>
[Trait("Category", "Unit")]
public sealed class ClusterVerificationTests
{
    private const string Own = "cpctl-verify-own";

    private static readonly DateTimeOffset Now = new(2026, 1, 1, 12, 0, 0, TimeSpan.Zero);

    private readonly FakeKubernetes _kubernetes = new();

    /// <summary>"VERB RESOURCE" that the user may not do.</summary>
    private readonly HashSet<string> _forbidden = new(StringComparer.Ordinal);

    public ClusterVerificationTests()
    {
        _kubernetes.Raw["/version"] = """{"gitVersion":"v1.30.0"}""";
        _kubernetes.Put(
            ResourceTypes.Pods,
            new Pod
            {
                Metadata = new ObjectMeta
                {
                    Namespace = "cpctl-system",
                    Name = "cpctl-agent-r1-cp1",
                    Labels = new Dictionary<string, string>(StringComparer.Ordinal) { ["component"] = "cpctl-agent" },
                },
                Spec = new PodSpec
                {
                    NodeName = "cp1",
                    Containers = [new PodContainer { Name = "cpctl-agent", Image = "example.org/cpctl:1" }],
                },
            }
        );
        _kubernetes.OnCreate = created =>
        {
            if ((string?)created["kind"] == "SelfSubjectAccessReview")
            {
                var asked = created["spec"]!["resourceAttributes"]!;
                created["status"] = new JsonObject
                {
                    ["allowed"] = !_forbidden.Contains($"{asked["verb"]} {asked["resource"]}/{asked["subresource"]}"),
                };
            }
            else if ((string?)created["kind"] == "Namespace")
            {
                created["metadata"]!["name"] = Own;
            }
        };
    }

    [Fact]
    public async Task Run_CallerStopsInTheMiddle_DeletesItsNamespace()
    {
        var seen = new List<string>();
        await foreach (var result in Verification().RunAsync(Cancellation))
        {
            seen.Add(result.Name);
            if (result.Name == "secrets")
                break;
        }

        Assert.Equal(["api", "secrets"], seen);
        Assert.Equal($"create /api/v1/namespaces/{Own}", _kubernetes.Writes[0]);
        Assert.Contains($"delete /api/v1/namespaces/{Own}", _kubernetes.Writes);
    }

    [Fact]
    public async Task Run_MissingPermissions_NamesThemAndCreatesNothing()
    {
        _forbidden.UnionWith(["create pods/exec", "delete namespaces/"]);

        var refusal = await Assert.ThrowsAsync<CpctlException>(async () =>
        {
            await foreach (var result in Verification().RunAsync(Cancellation))
                Assert.Equal("api", result.Name);
        });

        Assert.Equal(ExitCode.Refused, refusal.Code);
        Assert.Equal("missing: delete namespaces, create pods/exec", refusal.Why);
        Assert.Empty(_kubernetes.Writes);
    }

    /// <summary>Nobody who holds it can read other Secrets or ConfigMaps, or change what exists.</summary>
    [Fact]
    public void Role_IsNoMoreThanNeeded()
    {
        var rules = ClusterVerification.Role["rules"]!
            .AsArray()
            .Select(rule =>
                (
                    Resource: (string)rule!["resources"]![0]!,
                    Verbs: rule["verbs"]!.AsArray().Select(verb => (string)verb!).ToArray(),
                    Names: rule["resourceNames"]
                )
            )
            .ToArray();

        Assert.All(rules, rule => Assert.DoesNotContain(rule.Verbs, verb => verb is "*" or "update" or "patch" or "deletecollection"));
        Assert.All(rules.Where(rule => rule.Resource is "secrets" or "configmaps" && !rule.Verbs.SequenceEqual(["create"])), rule =>
            Assert.Equal("verify", (string?)rule.Names![0])
        );
    }

    [Fact]
    public void LeftBehind_OnlyOwnKindAndOld_IsRemoved()
    {
        var own = Namespace(Own, 0);
        var left = TestNamespace.LeftBehind(
            [
                own,
                Namespace("cpctl-verify-old", 61),
                Namespace("cpctl-verify-running", 59),
                Namespace("somebodys", 90),
                Namespace("cpctl-verify-unlabelled", 90, labelled: false),
                Namespace("cpctl-verify-ending", 90, deleted: true),
            ],
            own
        );

        Assert.Equal(["cpctl-verify-old"], left);
    }

    /// <summary>What the Pod Security standard "restricted" demands of a pod without volumes.</summary>
    [Fact]
    public void Pods_MeetTheRestrictedStandard()
    {
        var manifests = new TestManifests(Own);
        JsonNode[] specs =
        [
            manifests.PodOn("cp1", "node-0", "image").Spec!,
            manifests.ScheduledPod("scheduled", "image").Spec!,
            manifests.Deployment("deployed", "image").Spec!["template"]!["spec"]!,
        ];

        Assert.All(specs, spec =>
        {
            var container = spec["containers"]![0]!["securityContext"]!;
            Assert.Equal("RuntimeDefault", (string?)spec["securityContext"]!["seccompProfile"]!["type"]);
            Assert.True((bool)container["runAsNonRoot"]!);
            Assert.False((bool)container["allowPrivilegeEscalation"]!);
            Assert.Equal("""["ALL"]""", container["capabilities"]!["drop"]!.ToJsonString());
            Assert.Null(spec["hostNetwork"]);
        });
    }

    private static Namespace Namespace(string name, int minutes, bool labelled = true, bool deleted = false) =>
        new()
        {
            Metadata = new ObjectMeta
            {
                Name = name,
                CreationTimestamp = Now.AddMinutes(-minutes),
                DeletionTimestamp = deleted ? Now : null,
                Labels = labelled ? new Dictionary<string, string> { ["cpctl.dev/verify"] = "true" } : null,
            },
        };

    private ClusterVerification Verification() =>
        new(
            _kubernetes,
            (_, _, _, _, _, _) => Task.FromResult(new PodExecResult(true, "", "")),
            TimeProvider.System,
            TimeSpan.FromSeconds(30)
        );
}
