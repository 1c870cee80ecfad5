using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Resilience;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Updates.Verification;

/// <summary>
/// Runs Kubernetes' conformance suite in a pod, like test/conformance/image/conformance-e2e.yaml in its source. The suite takes hours and
/// outlives the command; running the command again resumes waiting for it.
/// </summary>
/// <param name="api">As an administrator: the suite needs every permission.</param>
/// <param name="progress">Receives progress messages.</param>
public sealed class ConformanceRun(IKubernetesClient api, TimeProvider time, TextWriter progress)
{
    private const string Name = "cpctl-conformance";

    /// <summary>How long to wait for the conformance suite; equal to the suite's own timeout.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromHours(24);

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    /// <param name="image">The suite's image; null to derive it from spec.imageRepository and the running version.</param>
    /// <param name="focus">A regular expression for the names of tests; null for all conformance tests.</param>
    /// <param name="cancellationToken">Ends the wait, and not the suite.</param>
    /// <returns>Whether every test passed, and the suite's log.</returns>
    /// <exception cref="CpctlException">The suite can't start (exit code 1). Its namespace is deleted.</exception>
    public async Task<(bool HasPassed, string Log)> RunAsync(string? image, string? focus, CancellationToken cancellationToken)
    {
        image = await ImageAsync(image, cancellationToken);
        await StartAsync(image, focus ?? @"\[Conformance\]", cancellationToken);
        var pod = new Pod();
        await new ClusterStateWaiter(time, progress, Interval).UntilAsync(
            "the conformance suite",
            Limit,
            async token => Progress(pod = await api.GetAsync(ResourceTypes.Pods, Name, Name, token)),
            $"Stop it: `kubectl delete namespace {Name}`.",
            cancellationToken
        );
        var log = ImageProblem(pod) is null ? await api.GetRawAsync(ResourceTypes.Pods.Path(Name, Name, "log"), cancellationToken) : null;
        await api.DeleteAsync(ResourceTypes.Namespaces, null, Name, cancellationToken);
        return log is not null
            ? (pod.Status?.Phase == "Succeeded", log)
            : throw new CpctlException(
                ExitCode.Failed,
                $"the conformance suite does not start from {image}",
                ImageProblem(pod)!,
                "Copy the image from registry.k8s.io to your registry, or name another one with --image."
            );
    }

    /// <summary>Checks that the cluster accepts the suite's namespace and role binding. The API client must be in dry-run mode.</summary>
    /// <returns>The suite's image.</returns>
    public async Task<string> DryRunAsync(string? image, CancellationToken cancellationToken)
    {
        await api.TryCreateAsync(ResourceTypes.Namespaces, new Namespace { Metadata = new() { Name = Name } }, cancellationToken);
        var owner = new Namespace { Metadata = new() { Uid = Guid.Empty.ToString() } };
        await api.TryCreateAsync(TestResourceTypes.ClusterRoleBindings, Binding(owner), cancellationToken);
        return await ImageAsync(image, cancellationToken);
    }

    private async Task<string> ImageAsync(string? given, CancellationToken cancellationToken)
    {
        var cluster = await new RolloutObjectReader(api).ControlPlaneAsync(cancellationToken);
        return given ?? $"{cluster.Spec.ImageRepository}/conformance:{cluster.Status?.Version ?? cluster.Spec.Version}";
    }

    /// <summary>Describes the progress of the suite's pod; null when there is nothing more to wait for.</summary>
    private static string? Progress(Pod pod) =>
        pod.Status?.Phase switch
        {
            "Succeeded" or "Failed" => null,
            "Running" => $"the suite runs; `kubectl logs -f -n {Name} {Name}` shows it, and `kubectl delete namespace {Name}` stops it",
            _ when ImageProblem(pod) is not null => null,
            _ => pod.Spec?.NodeName is { Length: > 0 } node ? $"the suite starts on {node}" : "no node takes the suite's pod yet",
        };

    private static string? ImageProblem(Pod pod) =>
        pod.Status?.ContainerStatuses is [{ State.Waiting: { Reason: { } reason } waiting }, ..]
        && reason.Contains("Image", StringComparison.Ordinal)
            ? $"{reason}: {waiting.Message}"
            : null;

    private async Task StartAsync(string image, string focus, CancellationToken cancellationToken)
    {
        await api.TryCreateAsync(ResourceTypes.Namespaces, new Namespace { Metadata = new() { Name = Name } }, cancellationToken);
        var space = await api.GetAsync(ResourceTypes.Namespaces, null, Name, cancellationToken);
        if (space.Metadata.DeletionTimestamp is not null)
        {
            throw new CpctlException(
                ExitCode.Failed,
                "the conformance suite does not start",
                $"namespace {Name} of the last run is still being deleted",
                "Run the command again in a moment."
            );
        }

        await api.TryCreateAsync(
            TestResourceTypes.ServiceAccounts,
            TestResourceTypes.New(TestResourceTypes.ServiceAccounts, Name, Name, null),
            cancellationToken
        );
        await api.TryCreateAsync(TestResourceTypes.ClusterRoleBindings, Binding(space), cancellationToken);
        if (
            !await api.TryCreateAsync(
                TestResourceTypes.Pods,
                TestResourceTypes.New(TestResourceTypes.Pods, Name, Name, PodSpec(image, focus)),
                cancellationToken
            )
        )
        {
            await progress.WriteLineAsync("an earlier command has started the suite: waiting for that run", CancellationToken.None);
        }
    }

    /// <summary>
    /// Builds the suite's ClusterRoleBinding. The namespace owns it, so deleting the namespace in any way revokes the permission.
    /// </summary>
    private static VerificationObject Binding(Namespace space)
    {
        var binding = TestResourceTypes.New(TestResourceTypes.ClusterRoleBindings, null, $"{Name}-{space.Metadata.Uid}", null);
        binding.Metadata.OwnerReferences =
        [
            new()
            {
                ApiVersion = "v1",
                Kind = "Namespace",
                Name = Name,
                Uid = space.Metadata.Uid!,
            },
        ];
        return binding with
        {
            RoleRef = new JsonObject { ["kind"] = "ClusterRole", ["name"] = "cluster-admin" },
            Subjects = new JsonArray(
                new JsonObject
                {
                    ["kind"] = "ServiceAccount",
                    ["name"] = Name,
                    ["namespace"] = Name,
                }
            ),
        };
    }

    private static JsonObject PodSpec(string image, string focus) =>
        new()
        {
            ["serviceAccountName"] = Name,
            ["restartPolicy"] = "Never",
            // Tolerate all taints, because some conformance tests taint nodes.
            ["tolerations"] = new JsonArray(new JsonObject { ["operator"] = "Exists" }),
            ["containers"] = new JsonArray(
                new JsonObject
                {
                    ["name"] = "e2e",
                    ["image"] = image,
                    ["imagePullPolicy"] = "IfNotPresent",
                    ["env"] = new JsonArray(
                        new JsonObject { ["name"] = "E2E_FOCUS", ["value"] = focus },
                        new JsonObject { ["name"] = "E2E_PROVIDER", ["value"] = "skeleton" }
                    ),
                    ["volumeMounts"] = new JsonArray(new JsonObject { ["name"] = "results", ["mountPath"] = "/tmp/results" }),
                }
            ),
            ["volumes"] = new JsonArray(new JsonObject { ["name"] = "results", ["emptyDir"] = new JsonObject() }),
        };
}
