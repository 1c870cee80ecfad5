using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap;
using Cpctl.Bootstrap.Nodes;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Http;
using Cpctl.KubeClient.Resilience;
using Cpctl.NodeLocal.Jobs;
using Cpctl.StaticPods.Rendering;
using Cpctl.Workstation.Ssh;

namespace Cpctl.Workstation.Runner;

/// <summary>Reaches a node through the API: it runs the relay in a privileged pod, which it creates with the user's rights.</summary>
/// <param name="image">The image that the user has named for a kubeadm cluster; null to find one of this version.</param>
public sealed class PodTransport(KubernetesClient api, string? image, TimeProvider time) : INodeTransport
{
    public const string SshRemedy = "Give the cluster's file with --cluster-file, so that the command goes over ssh.";

    private const string NodeRemedy = $"{SshRemedy} Or name another node with --node.";

    /// <summary>The namespace of relay pods. It is not cpctl-system, which kubeadm clusters lack and an ejection deletes.</summary>
    private const string Namespace = "kube-system";

    private const string RunLabel = "cpctl.dev/run";

    /// <summary>The lifetime of a relay pod, in case the workstation fails to delete it. A longer command gets a new relay pod.</summary>
    private const int PodSeconds = 2 * 60 * 60;

    private string? _image;
    private bool _hasPod;

    /// <summary>The relay pods that earlier invocations of this command created. The command may still be running on their nodes.</summary>
    private List<Pod>? _earlier;

    public string Description => "through the API";

    public Task<string> ChooseAsync(string id, RemoteCommand command, CancellationToken cancellationToken) =>
        ApiErrorTranslator.ExplainAsync(async () =>
        {
            var cluster = await api.TryGetAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, cancellationToken);
            var name = command.Node ?? await FittingNodeAsync(id, command, isManaged: cluster is not null, cancellationToken);
            var node = await api.TryGetAsync(ResourceTypes.Nodes, null, name, cancellationToken);
            if (node is null || !(command.AllowsWorker || NodeLabels.IsControlPlane(node.Metadata.Labels)))
            {
                throw new CpctlException(
                    ExitCode.BadInput,
                    $"the command can't run on {name}",
                    node is null ? "the cluster has no such node" : "it is not a control-plane node",
                    "Name another node: `kubectl get nodes` lists them."
                );
            }

            if (!TargetNodeSelector.CanRunPod(node))
                throw new CpctlException(ExitCode.Unreachable, $"{name} can't start the command's pod", "it is not ready", NodeRemedy);
            _image = cluster?.Status?.CpctlImage ?? cluster?.Spec.Images.Cpctl ?? image ?? await ImageAsync(name, cancellationToken);
            return name;
        });

    public Task RelayAsync(string id, string node, Stream input, Stream output, CancellationToken cancellationToken) =>
        ApiErrorTranslator.ExplainAsync(async () =>
        {
            var pod = await StartPodAsync(id, node, cancellationToken);
            string[] relay = [ComponentNames.CpctlPath, "machine", "relay", RemoteJobRelay.Protocol, id, "--in-pod"];
            var end = await api.ExecWithInputAsync(Namespace, pod, PrivilegedPod.Container, relay, input, output, cancellationToken);
            return new RemoteScriptResult(end.Succeeded ? 0 : 1, "", end.Error is "" ? end.Message : end.Error).OrThrow($"reaching {node}");
        });

    /// <summary>Deletes this command's relay pods, and finished relay pods of other commands.</summary>
    public Task CleanUpAsync(string id, CancellationToken cancellationToken) =>
        ApiErrorTranslator.ExplainAsync(async () =>
        {
            var pods = _hasPod ? await api.ListAllAsync(ResourceTypes.Pods, Namespace, RunLabel, cancellationToken) : [];
            foreach (var pod in pods.Where(pod => HasEnded(pod) || pod.Metadata.Labels?.GetValueOrDefault(RunLabel) == id))
                await api.DeleteAsync(ResourceTypes.Pods, Namespace, pod.Metadata.Name!, cancellationToken);
            return true;
        });

    private static bool HasEnded(Pod pod) => pod.Status?.Phase is "Succeeded" or "Failed" || pod.Metadata.DeletionTimestamp is not null;

    /// <summary>Lists a command's relay pods. Skips mirror pods, because any kubelet could create one with the same label.</summary>
    private async Task<List<Pod>> PodsAsync(string id, CancellationToken cancellationToken)
    {
        var pods = await api.ListAllAsync(ResourceTypes.Pods, Namespace, $"{RunLabel}={id}", cancellationToken);
        return [.. pods.Where(pod => pod.Metadata.Annotations?.ContainsKey("kubernetes.io/config.mirror") != true)];
    }

    private async Task<string> FittingNodeAsync(string id, RemoteCommand command, bool isManaged, CancellationToken cancellationToken)
    {
        var labelled = await api.ListAllAsync(ResourceTypes.Nodes, null, NodeLabels.ControlPlane, cancellationToken);
        if (labelled.Count == 0)
            labelled = await api.ListAllAsync(ResourceTypes.Nodes, null, NodeLabels.Master, cancellationToken);
        var members = isManaged
            ? await api.ListAllAsync(ResourceTypes.ControlPlaneNodes, null, $"!{WellKnownNames.WorkerLabel}", cancellationToken)
            : [];
        _earlier ??= await PodsAsync(id, cancellationToken);
        return TargetNodeSelector.Choose(
            labelled,
            [.. members.Where(node => node.Spec.Role == NodeRoles.ControlPlane).Select(node => node.Metadata.Name)],
            [.. _earlier.Where(pod => pod.Metadata.DeletionTimestamp is null).Select(pod => pod.Spec?.NodeName)],
            command.Preferred,
            command.Avoided
        );
    }

    /// <summary>
    /// Chooses the relay pod's image. This cpctl version's image on the node is preferred, because no registry may be reachable; otherwise
    /// the released image is pulled.
    /// </summary>
    private async Task<string> ImageAsync(string node, CancellationToken cancellationToken)
    {
        var stored = await api.GetObjectAsync(ResourceTypes.Nodes.Path(null, node), cancellationToken);
        var names =
            from one in stored["status"]?["images"] as JsonArray ?? []
            from name in one?["names"] as JsonArray ?? []
            select name?.ToString() ?? "";
        return names.FirstOrDefault(name => CpctlImage.IsOfVersion(name, BuildInfo.Version))
            ?? ReleasedImage.OfThisProgram
            ?? throw new CpctlException(
                ExitCode.BadInput,
                "there is no image for the command's pod",
                $"{node} reports no image */cpctl:{BuildInfo.Version}*, and this build of cpctl is not a release with a registry",
                SshRemedy
            );
    }

    /// <returns>The name of a running relay pod for this command.</returns>
    private async Task<string> StartPodAsync(string id, string node, CancellationToken cancellationToken)
    {
        var pods = await PodsAsync(id, cancellationToken);
        var name = pods.FirstOrDefault(pod => pod.Spec?.NodeName == node && !HasEnded(pod))?.Metadata.Name;

        // Set this before the request, which may create the pod even if it is cancelled.
        _hasPod = true;
        if (name is null)
        {
            name = $"cpctl-run-{RandomNumberGenerator.GetHexString(8, lowercase: true)}";
            var labels = new Dictionary<string, string>(StringComparer.Ordinal) { [RunLabel] = id };
            var manifest = PrivilegedPod.Manifest(new ObjectMeta { Name = name, Labels = labels }, node, _image, "idle");
            manifest["spec"]!["activeDeadlineSeconds"] = PodSeconds;
            await api.WriteAsync(HttpMethod.Post, ResourceTypes.Pods.Path(Namespace), manifest, "cpctl", cancellationToken);
        }

        await new Polling(time, TimeSpan.FromMilliseconds(200)).UntilAsync(
            $"pod {Namespace}/{name}",
            TimeSpan.FromMinutes(2),
            async token => Missing(await api.GetAsync(ResourceTypes.Pods, Namespace, name, token), node),
            _ => { },
            SshRemedy,
            cancellationToken
        );
        return name;
    }

    /// <returns>What the pod waits for; null if it runs.</returns>
    private string? Missing(Pod pod, string node)
    {
        var ended = pod.Status?.ContainerStatuses is [{ State.Terminated: { } end }, ..] ? end : null;
        var problem = PrivilegedPod.StartProblem(pod) ?? (ended is null ? null : $"{_image} has ended: {ended.Message ?? ended.Reason}");
        if (problem is not null)
        {
            throw new CpctlException(
                ExitCode.Failed,
                $"the command's pod does not run on {node}",
                problem.Trim(),
                $"{NodeRemedy} A cluster that runs an earlier cpctl needs ssh."
            );
        }

        return pod.Status?.Phase == "Running" ? null : $"the kubelet of {node} has not started it";
    }
}
