using System.Security.Cryptography;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;

namespace Cpctl.Updates.Verification;

/// <summary>Checks of API server, controller manager and scheduler.</summary>
internal sealed class ControlPlaneChecks(IKubernetesClient api, CheckRunner runner, TestManifests manifests, string ns, AgentImages images)
{
    private const string Scheduled = "scheduled";
    private const string Deployed = "deployed";
    private const string Content = "content";

    /// <summary>Writes a Secret and reads it: the API server encrypts and decrypts it, etcd stores it.</summary>
    public async Task<CheckFindings> SecretsAsync(CancellationToken cancellationToken)
    {
        var content = SHA256.HashData(System.Text.Encoding.UTF8.GetBytes(ns));
        var meta = new ObjectMeta { Namespace = ns, Name = TestManifests.Name };
        await api.CreateAsync(
            ResourceTypes.Secrets,
            new Secret
            {
                Metadata = meta,
                Data = new Dictionary<string, byte[]> { [Content] = content },
            },
            cancellationToken
        );
        var read = await api.GetAsync(ResourceTypes.Secrets, ns, TestManifests.Name, cancellationToken);
        return read.Data?.GetValueOrDefault(Content)?.SequenceEqual(content) == true
            ? CheckFindings.Of("written and read")
            : CheckFindings.Failed(
                "a Secret is read with other content than was written",
                "Check that every node has the same encryption keys: `cpctl certs list`."
            );
    }

    /// <summary>Creates a ConfigMap and waits until a watch from an earlier resource version delivers it.</summary>
    public async Task<CheckFindings> WatchAsync(CancellationToken cancellationToken)
    {
        var selector = $"metadata.name={TestManifests.Name}";
        var before = await api.ListAsync(ResourceTypes.ConfigMaps, ns, new ListOptions { FieldSelector = selector }, cancellationToken);
        var meta = new ObjectMeta { Namespace = ns, Name = TestManifests.Name };
        var created = await api.CreateAsync(ResourceTypes.ConfigMaps, new ConfigMap { Metadata = meta }, cancellationToken);
        var options = new WatchOptions
        {
            FieldSelector = selector,
            ResourceVersion = before.Metadata.ResourceVersion,
            Timeout = runner.Limit,
        };
        await foreach (var change in api.WatchAsync(ResourceTypes.ConfigMaps, ns, options, cancellationToken))
        {
            if (change.Type == WatchEventType.Added && change.Object.Metadata.Uid == created.Metadata.Uid)
                return CheckFindings.Of("delivers a new object");
        }

        return CheckFindings.Failed("a watch does not deliver a new ConfigMap", "Check kube-apiserver and etcd: `cpctl status`.");
    }

    /// <summary>Creates a Deployment and waits until the controllers have created its ReplicaSet and pod.</summary>
    public async Task<CheckFindings> ControllersAsync(CancellationToken cancellationToken)
    {
        await api.CreateAsync(TestResourceTypes.Deployments, manifests.Deployment(Deployed, images.Any), cancellationToken);
        var pods = await runner.UntilAsync(
            () => api.ListAllAsync(ResourceTypes.Pods, ns, $"app={Deployed}", cancellationToken),
            seen => seen.Count > 0,
            cancellationToken
        );
        if (pods.Count > 0)
            return CheckFindings.Of("a Deployment gets its pod");

        var events = await api.ListAllAsync(ResourceTypes.Events, ns, null, cancellationToken);
        var refusal = events.FirstOrDefault(one => one.InvolvedObject.Kind is "ReplicaSet" or "Deployment" && one.Type == "Warning");
        return refusal is null
            ? CheckFindings.Failed("a Deployment gets no pod", "Check kube-controller-manager: `cpctl status`.")
            : CheckFindings.Failed(
                $"a Deployment gets no pod: {refusal.Message}",
                "Change what refuses the pod, such as a quota or an admission webhook."
            );
    }

    /// <summary>Creates a pod that the scheduler has to assign to a node, where it runs.</summary>
    public async Task<CheckFindings> SchedulerAsync(CancellationToken cancellationToken)
    {
        await api.CreateAsync(TestResourceTypes.Pods, manifests.ScheduledPod(Scheduled, images.Any), cancellationToken);
        var pod = await runner.UntilAsync(
            () => api.GetAsync(ResourceTypes.Pods, ns, Scheduled, cancellationToken),
            seen => seen.Status?.Phase is "Running" or "Failed",
            cancellationToken
        );
        return pod.Status?.Phase == "Running"
            ? CheckFindings.Of($"a pod runs on {pod.Spec?.NodeName}")
            : CheckFindings.Of("", PodDiagnosis.Of(pod, await api.ListAllAsync(ResourceTypes.Events, ns, null, cancellationToken)));
    }
}
