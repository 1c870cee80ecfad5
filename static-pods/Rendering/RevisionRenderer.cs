using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;
using Cpctl.StaticPods.Rendering.Components;

namespace Cpctl.StaticPods.Rendering;

/// <summary>
/// Renders a node's files from a spec. The function is pure, so equal settings give equal content. The result is the same for every node,
/// so a change in the list of nodes or etcd members creates no revision.
/// </summary>
public static class RevisionRenderer
{
    /// <summary>Renders the files of a control-plane node.</summary>
    /// <param name="spec">A spec with defaults applied that has passed <c>SpecRules.Check</c>.</param>
    /// <param name="facts">The inputs besides the spec.</param>
    public static RevisionContent Render(ControlPlaneSpec spec, ClusterRenderInputs facts)
    {
        var hasTokenSigner = spec.ApiServer.ServiceAccountSigningEndpoint is not null;
        List<RevisionFile> files =
        [
            .. KubeletConfigRenderer.Render(spec, NodeRole.ControlPlane, facts),
            .. facts.PoolKubelets.SelectMany(node =>
                NodeKubeletFiles.For(node.Key, KubeletConfigRenderer.Render(spec, NodeRole.ControlPlane, facts, node.Value))
            ),
            NodeSettings.Render(spec, facts),
            .. RevisionKeys.Render(facts.Keys),
            Manifest(StaticPod.Etcd, EtcdManifest.Render(spec, ComponentKeyHashes.Etcd(facts.Keys), facts)),
            Manifest(
                StaticPod.ApiServer,
                ApiServerManifest.Render(
                    spec,
                    ComponentKeyHashes.ApiServer(facts.Keys, hasTokenSigner),
                    facts.HasCredentials(spec.ApiServer.ExtraArgs),
                    facts.Keys?.KmsEndpoints ?? [],
                    GracefulShutdown.HookSeconds(spec, facts),
                    facts.HasPortRewrite
                )
            ),
            .. ApiServerConfigFiles.Of(spec).Select(file => Config(ComponentNames.ApiServer, file.Name, file.Text)),
            Manifest(
                StaticPod.ControllerManager,
                ControllerManagerManifest.Render(
                    spec,
                    ComponentKeyHashes.ControllerManager(facts.Keys, hasTokenSigner),
                    facts.HasCredentials(spec.ControllerManager.ExtraArgs)
                )
            ),
            Manifest(
                StaticPod.Scheduler,
                SchedulerManifest.Render(spec, ComponentKeyHashes.Scheduler(facts.Keys), facts.HasCredentials(spec.Scheduler.ExtraArgs))
            ),
            new(SchedulerManifest.ConfigPath, ComponentNames.Scheduler, SchedulerConfiguration.Render(spec)),
            .. ComponentExtrasRenderer.Files(spec),
            .. facts.SourcedFiles,
            Manifest(StaticPod.Operator, OperatorManifest.Render(spec, facts)),
            Manifest(StaticPod.Agent, AgentManifest.Render(spec, facts, NodeRole.ControlPlane)),
        ];
        return RevisionContent.Of(files);
    }

    /// <summary>
    /// Renders a worker's files: kubelet, settings and agent. Workers can't read Secrets, so the agent renders these itself from the
    /// ControlPlane object.
    /// </summary>
    /// <param name="spec">A validated spec with defaults applied.</param>
    /// <param name="facts">The rendering inputs besides the spec.</param>
    /// <param name="pool">The kubelet overrides from the worker's pool; null if there are none.</param>
    /// <param name="settings">The text of the <see cref="WorkerSettings"/> that the spec contains; null derives it from the spec.</param>
    public static RevisionContent RenderWorker(
        ControlPlaneSpec spec,
        ClusterRenderInputs facts,
        PoolKubelet? pool = null,
        string? settings = null
    )
    {
        var file = NodeSettings.Render(spec.WithTrialVersion(null), facts);
        return RevisionContent.Of([
            .. KubeletConfigRenderer.Render(spec, NodeRole.Worker, facts, pool),
            file with
            {
                Text = $"{file.Text}{WorkerSettings.Mark}{settings ?? WorkerSettings.Write(spec, facts.CpctlImage)}\n",
            },
            .. RevisionKeys.Render(RevisionKeys.OfWorker(facts.Keys)),
            Manifest(StaticPod.Agent, AgentManifest.Render(spec, facts, NodeRole.Worker)),
        ]);
    }

    private static RevisionFile Manifest(StaticPod pod, string text) => new(NodeFiles.Manifest(pod), pod.Component, text);

    private static RevisionFile Config(string component, string name, string text) =>
        new(Path.Combine(NodeFiles.ConfigDirectory(component), name), component, text);
}
