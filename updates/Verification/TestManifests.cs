using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Rendering.Components;

namespace Cpctl.Updates.Verification;

/// <summary>
/// What a verification creates in its namespace. The pods run from the image of cpctl's agent, which every node has, and meet the Pod
/// Security standard "restricted".
/// </summary>
/// <param name="run">The name of the run, which is that of its namespace.</param>
internal sealed class TestManifests(string run)
{
    /// <summary>The name of each test pod's container, and of the test objects that exist only once, such as the Service.</summary>
    public const string Name = "verify";

    public const int ServicePort = 80;

    /// <summary>The UID that test pods run as, which is the user "nobody".</summary>
    private const int User = 65534;

    /// <summary>The activeDeadlineSeconds of a test pod, which ends the pod if <c>cpctl verify</c> never deletes it.</summary>
    private const int LongestRun = 15 * 60;

    private static readonly Dictionary<string, string> Labels = new() { ["app"] = Name };

    public VerificationObject ServiceAccount => TestResourceTypes.New(TestResourceTypes.ServiceAccounts, run, Name, null);

    /// <summary>
    /// Builds a test pod that is bound to a given node without the scheduler. It tolerates every taint, and runs on a cordoned node, too.
    /// </summary>
    public VerificationObject PodOn(string node, string name, string image)
    {
        var spec = PodSpec(image, new JsonArray(new JsonObject { ["operator"] = "Exists" }));
        spec["nodeName"] = node;
        return Ending(name, spec);
    }

    /// <summary>A pod for which the scheduler finds a node.</summary>
    public VerificationObject ScheduledPod(string name, string image) => Ending(name, PodSpec(image, OnControlPlane()));

    /// <summary>A Deployment of one pod, which has the label <paramref name="label"/>. It need not run, so no scheduler takes it.</summary>
    public VerificationObject Deployment(string label, string image) =>
        TestResourceTypes.New(
            TestResourceTypes.Deployments,
            run,
            Name,
            new JsonObject
            {
                ["replicas"] = 1,
                ["selector"] = new JsonObject { ["matchLabels"] = new JsonObject { ["app"] = label } },
                ["template"] = new JsonObject
                {
                    ["metadata"] = new JsonObject { ["labels"] = new JsonObject { ["app"] = label } },
                    ["spec"] = PodSpec(image, [], scheduler: "none"),
                },
            }
        );

    /// <summary>A Service that selects the pods of <see cref="PodOn"/> and <see cref="ScheduledPod"/>.</summary>
    public VerificationObject Service =>
        TestResourceTypes.New(
            TestResourceTypes.Services,
            run,
            Name,
            new JsonObject
            {
                ["selector"] = new JsonObject { ["app"] = Name },
                ["ports"] = new JsonArray
                {
                    (JsonNode)
                        new JsonObject { ["port"] = ServicePort, ["targetPort"] = TestPodProgram.Port },
                },
            }
        );

    private VerificationObject Ending(string name, JsonObject spec)
    {
        spec["restartPolicy"] = "Never";
        spec["activeDeadlineSeconds"] = LongestRun;
        return TestResourceTypes.New(TestResourceTypes.Pods, run, name, spec, Labels);
    }

    /// <summary>Tolerates the control-plane taint, because a new cluster may have no other nodes.</summary>
    private static JsonArray OnControlPlane() =>
        new(
            new JsonObject
            {
                ["key"] = NodeLabels.ControlPlane,
                ["operator"] = "Exists",
                ["effect"] = "NoSchedule",
            }
        );

    private JsonObject PodSpec(string image, JsonArray tolerations, string scheduler = "default-scheduler") =>
        new()
        {
            ["schedulerName"] = scheduler,
            ["serviceAccountName"] = Name,
            ["automountServiceAccountToken"] = false,
            ["enableServiceLinks"] = false,

            // No grace period: otherwise the namespace's deletion would wait for pods on a node whose kubelet is gone.
            ["terminationGracePeriodSeconds"] = 0,
            ["securityContext"] = StaticPodSecurityContexts.Pod(),
            ["tolerations"] = tolerations,
            ["containers"] = new JsonArray
            {
                (JsonNode)
                    new JsonObject
                    {
                        ["name"] = Name,
                        ["image"] = image,
                        ["imagePullPolicy"] = "IfNotPresent",
                        ["command"] = JsonTree.Strings([ComponentNames.CpctlPath, "verify-pod", "serve", run]),
                        ["env"] = new JsonArray([
                            .. MemoryTuningEnv.Environment.Select(one => new JsonObject { ["name"] = one.Key, ["value"] = one.Value }),
                        ]),
                        ["resources"] = PodResources.Requests("1m", "16Mi"),
                        ["securityContext"] = StaticPodSecurityContexts.Container(user: User),
                    },
            },
        };
}
