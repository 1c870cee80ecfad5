using Cpctl.Agent.Execution;
using Cpctl.Agent.LocalApi;
using Cpctl.Agent.Logging;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Cluster.Status;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Kubelets;
using Microsoft.Extensions.Logging;

namespace Cpctl.Agent.Addresses;

/// <summary>
/// Stops (fences) a cloned machine, so that it can't act as the original machine's node. On a fenced clone only the agent runs, the data is
/// kept, and the local API proxy offers the kubelet no API server. A file records the fencing, so that it outlasts a reboot.
/// </summary>
internal sealed class ClonedNodeFence(NodePaths paths, NodeIdentity node, ICri cri, AgentStatusView view, TimeProvider time, ILogger logger)
{
    /// <summary>
    /// The word that follows the original machine's address in the fence file, if this cloned machine has the same address.
    /// </summary>
    private const string SharedMark = "shared";

    private long _rounds;
    private string? _problem;

    /// <summary>The address of the original machine, of which this one is a clone; null while this machine is not fenced.</summary>
    public string? First => Words?[0];

    /// <summary>Whether this machine was fenced as a clone that has the same IP address as the original machine.</summary>
    public bool SharesAddress => Words is [_, SharedMark];

    public string? OwnBootId { get; } = BootId.Of(paths);

    private string[]? Words => File.Exists(paths.FirstMachineFile) ? File.ReadAllText(paths.FirstMachineFile).Trim().Split(' ') : null;

    public void Raise(string first, bool sharesAddress = false)
    {
        if (AtomicFile.Write(paths.FirstMachineFile, sharesAddress ? $"{first} {SharedMark}\n" : first + "\n", FileModes.Public))
            AgentLog.SecondMachine(logger, node.Name, first);
    }

    public void Lower()
    {
        File.Delete(paths.FirstMachineFile);
        AgentLog.NoLongerSecond(logger, node.Name);
    }

    /// <summary>
    /// Stops this clone's control plane, and its copies of the pods that the cluster has scheduled to the original machine.
    /// </summary>
    /// <returns>Why they could not be stopped; null on success.</returns>
    public async Task<string?> EnforceAsync(CancellationToken cancellationToken)
    {
        try
        {
            await StopAsync(cancellationToken);
            _problem = null;
        }
        catch (Exception e) when (e is CriException or IOException or UnauthorizedAccessException)
        {
            AgentLog.StepFailed(logger, "stop the pods of the first machine", e.Message);
            _problem = e.Message;
        }

        view.Update(Report());
        return _problem;
    }

    private async Task StopAsync(CancellationToken cancellationToken)
    {
        var manifests = new ManifestDirectory(paths, time);
        foreach (var manifest in manifests.Read().Where(manifest => manifest.Component != ComponentNames.Agent))
            manifests.Remove(manifest.PodName);
        view.Update(Report());

        // Restart this clone's kubelet, so that it stops reporting as the original machine's Node. Wait for this method's second call: by
        // then the local API proxy no longer offers the kubelet an API server.
        if (++_rounds == 2)
            KubeletRestartRequester.Request(paths);

        var copies = (await cri.ListSandboxesAsync(null, cancellationToken))
            .Where(sandbox => sandbox.IsReady && sandbox.Annotations.GetValueOrDefault("kubernetes.io/config.source") == "api")
            .ToList();

        // Restart the kubelet, or it would start these pods again. After a restart without an API server, it no longer knows them.
        if (copies.Count > 0)
            KubeletRestartRequester.Request(paths);
        foreach (var sandbox in copies)
            await cri.StopSandboxAsync(sandbox.Id, cancellationToken);
    }

    /// <summary>Builds the status that a fenced clone shows to local commands.</summary>
    private NodeReport Report() =>
        new()
        {
            Time = time.GetUtcNow(),
            Node = new ControlPlaneNode
            {
                Metadata = new ObjectMeta { Name = node.Name },
                Spec = new ControlPlaneNodeSpec
                {
                    Role = node.Role == NodeRole.ControlPlane ? NodeRoles.ControlPlane : NodeRoles.Worker,
                    Ip = First ?? node.Ip,
                },
                Status = new ControlPlaneNodeStatus { Phase = AgentPhases.Waiting, LastHeartbeat = time.GetUtcNow() },
            },
            Waiting =
                $"another machine works as {node.Name} at {First}, "
                + (_problem is null ? "so this one runs nothing" : $"but this one can't stop its pods: {_problem}"),
        };
}
