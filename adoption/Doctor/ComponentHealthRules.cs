using Cpctl.Agent.Planning;
using Cpctl.Api.Contract.Checks;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Kubeadm;
using Cpctl.Cluster.Status;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Adoption.Doctor;

/// <summary>Checks whether the API answers, whether the components run, and the files in this node's manifest directory. Pure.</summary>
internal static class ComponentHealthRules
{
    public static DoctorCheck Api { get; } = new("api", "API servers or an endpoint that do not answer to `admin.conf`", OfApi);

    public static DoctorCheck Components { get; } =
        new("components", "Control-plane Nodes and pods that are missing or not ready", OfComponents);

    public static DoctorCheck Manifests { get; } = new("manifests", "Duplicate, stray and missing static pod manifests", OfManifests);

    private static IEnumerable<Finding> OfComponents(DoctorObservations facts) =>
        facts.Api.Own is { } own
            ? own.Judge(objects => Status(objects, facts.Now))
            : facts.Api.Nodes.Judge(nodes => facts.Api.Pods.Judge(pods => Pods(nodes, pods, facts)));

    private static IEnumerable<Finding> OfApi(DoctorObservations facts)
    {
        if (facts.Api.Version.Problem is { } problem)
        {
            yield return Finding.Error(
                $"admin.conf does not reach {problem}",
                facts.Remedy(
                    "Correct certificates and etcd first. Then read the server's log: `crictl ps -a --name kube-apiserver`, `crictl logs`.",
                    "Run `cpctl status`, which asks this node's agent."
                )
            );
        }
        else if (facts.Api.EndpointProblem is { } endpoint)
        {
            yield return Finding.Error(
                $"this node's API server answers, but not the cluster's endpoint {endpoint}",
                "Check the load balancer or virtual address, and the endpoint's name in DNS."
            );
        }
    }

    private static IEnumerable<Finding> Status(CpctlApiObjects own, DateTimeOffset now) =>
        StatusReportBuilder
            .OfCluster(own.ControlPlane, own.Nodes, now)
            .Problems.Select(problem => Finding.Warning(problem, "Run `cpctl status` for the details."));

    private static IEnumerable<Finding> Pods(IReadOnlyList<KubeNode> nodes, IReadOnlyList<ComponentPod> pods, DoctorObservations facts)
    {
        foreach (var node in nodes.Where(node => NodeLabels.IsControlPlane(node.Metadata.Labels)))
        {
            var name = node.Metadata.Name;
            if (!node.IsReady())
            {
                var why = node.Status?.Conditions.FirstOrDefault(condition => condition.Type == "Ready")?.Message ?? "it reports nothing";
                yield return Finding.Warning(
                    $"the control-plane Node {name} is not Ready: {why}",
                    "Check that its machine is up, and read `journalctl -u kubelet` there."
                );
            }

            string[] down = [.. Expected(facts).Where(one => !pods.Any(pod => pod.Node == name && pod.Component == one && pod.IsReady))];
            if (down.Length > 0)
            {
                yield return Finding.Warning(
                    $"{name} has no ready pod of {string.Join(", ", down)}",
                    "Read the component's log on that node: `crictl ps -a`, then `crictl logs`."
                );
            }
        }
    }

    private static IEnumerable<string> Expected(DoctorObservations facts) =>
        ComponentPod.Components.Where(component => component != ComponentNames.Etcd || facts.Node.HasEtcdPod);

    private static IEnumerable<Finding> OfManifests(DoctorObservations facts)
    {
        var (files, isKubeadm) = (facts.Node.Manifests, facts.Node.Kubeadm is not null);
        foreach (var file in files)
        {
            var path = Path.Combine(facts.Node.Paths.ManifestsDirectory, file.FileName);
            var stray = StrayManifest.Of(file.FileName, file.Text);
            var component = file.Pod?.Component;
            var isCopy = isKubeadm
                ? component is not null && !ReferenceEquals(file.Pod, StaticPodManifestFile.PodOf(files, component))
                : stray?.Component is not null;
            var problem =
                isCopy ? $"{path} is a second manifest of {component ?? stray?.Component}, and the kubelet may run it instead of the first"
                : isKubeadm && file.FileName.StartsWith("drill-", StringComparison.Ordinal)
                    ? $"{path} belongs to a drill; if none is running, delete {facts.Node.Paths.DrillDirectory} too"
                : file.Pod is null ? $"{path} is in the manifest directory, but holds no pod that the kubelet can read"
                : stray is not null ? $"{path} is in the manifest directory, and the kubelet runs it whatever its suffix"
                : null;
            if (problem is not null)
                yield return Finding.Warning(problem, "Correct the file, or move it out of the directory.");
        }

        // Report missing manifests only on a kubeadm node. On a cpctl node, the agent restores them.
        foreach (var component in Expected(facts).Where(component => isKubeadm && StaticPodManifestFile.PodOf(files, component) is null))
        {
            var phase = component == ComponentNames.Etcd ? "etcd local" : $"control-plane {component["kube-".Length..]}";
            yield return Finding.Error(
                $"{facts.Node.Paths.ManifestsDirectory} has no manifest of {component}",
                $"Put the file back, or run `kubeadm init phase {phase} --config FILE` with the cluster's configuration."
            );
        }
    }
}
