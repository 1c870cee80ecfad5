using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Nodes;
using Cpctl.Bootstrap.Preflight;
using Cpctl.Bootstrap.Preflight.Checks;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Phases;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Sealing;
using Cpctl.Pki.Signers;

namespace Cpctl.Bootstrap.Join.Phases;

/// <summary>
/// Fetches the cluster's settings and saves the node's identity. A control-plane node also fetches the cluster's CA and signing keys (the
/// signers), which are encrypted to that node.
/// </summary>
internal sealed class ClusterKeysPhase(JoinContext joining) : IPhase
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    private Guid _publishedId;

    public string Name => JoinPhaseNames.Signers;

    public async Task RunAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        await joining.Polling.UntilAsync(
            "the cluster's settings",
            Limit,
            ApiProbe.Tolerant(MissingAsync),
            progress.Report,
            "Check `cpctl status` on a control-plane node.",
            cancellationToken
        );
        await CheckKubeletAsync(progress, cancellationToken);
        await CheckKmsAsync(progress, cancellationToken);
        var endpoint = joining.ControlPlane.Spec.ControlPlaneEndpoint ?? joining.Input.Endpoint;
        var node = await WithSecondAddressAsync(progress, cancellationToken);
        joining.Identity = LocalNodeIdentity.Of(
            node,
            joining.Input.Role,
            joining.Signers?.ClusterId ?? _publishedId,
            endpoint,
            joining.Paths
        );
        joining.Identity.Save(joining.Paths);
        if (joining.Signers is { } signers)
            Keep(signers);
        if (joining.IsWorker)
            return;
        foreach (var warning in await EtcdPortCheck.CheckAsync(joining.Host, joining.Api, joining.Input.Node.Name, cancellationToken))
            progress.Warn(warning);
    }

    /// <exception cref="CpctlException">The cluster's IP families need an address or a sysctl that this machine lacks.</exception>
    private async Task<NodeNaming> WithSecondAddressAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        var spec = joining.ControlPlane.Spec;
        var node = joining.Input.Node.In(spec, joining.Host);
        if (node.SecondIp is null && !Subnets.IsDualStack(spec.Networking))
            return node;
        await CheckAsync(
            [NodeAddressCheck.Definition, SysctlsCheck.Definition],
            JoinPreflightInput.Subject(node, joining.IsWorker, joining.Paths) with
            {
                Spec = spec,
            },
            "this machine does not have the network that the cluster's nodes need",
            progress,
            cancellationToken
        );
        return node;
    }

    /// <exception cref="CpctlException">The cluster's kubelet settings or pod network would not work on this machine.</exception>
    private Task CheckKubeletAsync(IPhaseProgress progress, CancellationToken cancellationToken) =>
        CheckAsync(
            [
                CgroupDriverCheck.Definition,
                .. joining.ControlPlane.Spec.PodNetwork is null ? [] : new[] { StaleCniConfigCheck.Definition, PodNetworkCheck.Definition },
                .. joining.ControlPlane.Status?.Upgrade?.Trial is { IsOpen: true } ? new[] { KubeletCheck.Definition } : [],
            ],
            JoinPreflightInput.Subject(joining.Input.Node, joining.IsWorker, joining.Paths) with
            {
                Spec = joining.ControlPlane.Spec,
                KubernetesVersion = joining.ControlPlane.Spec.Version,
            },
            "this machine does not fit the cluster's settings",
            progress,
            cancellationToken
        );

    /// <exception cref="CpctlException">The machine lacks the KMS plugin that the cluster's API servers need.</exception>
    private async Task CheckKmsAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        if (joining.Signers is not { Encryption.KmsEndpoints: { Count: > 0 } endpoints })
            return;
        await CheckAsync(
            [KmsPluginCheck.Definition],
            JoinPreflightInput.Subject(joining.Input.Node, joining.IsWorker, joining.Paths) with
            {
                KmsEndpoints = endpoints,
            },
            "this machine can't read the cluster's Secrets",
            progress,
            cancellationToken
        );
    }

    /// <summary>Runs preflight checks that need cluster data which only an admitted node can read.</summary>
    private async Task CheckAsync(
        IEnumerable<PreflightCheck> only,
        PreflightInput subject,
        string what,
        IPhaseProgress progress,
        CancellationToken cancellationToken
    )
    {
        var checks = PreflightRunner.Standard(joining.Host, joining.Cri, joining.Time).Only(only);
        var report = await checks.RunAsync(subject with { Ignored = joining.Input.Ignored }, cancellationToken);
        foreach (var warning in report.Warnings)
            progress.Warn($"{warning.What} ({warning.Remedy})");
        if (report.Blocking is not { Count: > 0 } problems)
            return;
        throw new CpctlException(
            ExitCode.Failed,
            what,
            string.Join('\n', problems.Select(problem => problem.What)),
            $"{string.Join(' ', problems.Select(problem => problem.Remedy))} Then run the command again: the join continues."
        );
    }

    private async Task<string?> MissingAsync(CancellationToken cancellationToken)
    {
        if (
            await joining.Api.TryGetAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, cancellationToken)
            is not { } controlPlane
        )
        {
            return "there is no ControlPlane object yet";
        }
        joining.ControlPlane = EffectiveSpec.Proven(controlPlane).WithEndpointInUse();

        // Only the status says which kubelet settings are proven, and a recreated ControlPlane has none at first.
        if (joining.IsWorker && controlPlane.Status?.LatestRevision is null)
            return "the operator has not written the ControlPlane's status yet";
        if (joining.IsWorker)
            return await MissingIdAsync(cancellationToken);
        using var key = SealingKey.LoadOrCreate(joining.Staging.Paths);
        joining.Signers = SignerSet.TryLoad(joining.Paths)
            ?? await new SignersSecretStore(joining.Api).TryOpenAsync(joining.Input.Node.Name, key, joining.Authority, cancellationToken);
        // Refuse to join under cpctl's first operator release: it does not sign the CA keys it sends, so this node can't verify them.
        if (joining.Signers is null && LegacyOperatorCheck.Manages(controlPlane))
            throw LegacyOperatorCheck.Refusal("this cpctl can't join a control-plane node");
        return joining.Signers is null ? "the operator has not sealed the signers to this node yet" : null;
    }

    /// <summary>Reads the cluster's id. In an adopted cluster, the operator publishes it some time after its start.</summary>
    private async Task<string?> MissingIdAsync(CancellationToken cancellationToken)
    {
        var info = await joining.Api.TryGetAsync(ResourceTypes.ConfigMaps, ClusterInfo.Namespace, ClusterInfo.Name, cancellationToken);
        return Guid.TryParse(info?.Data?.GetValueOrDefault("clusterId"), out _publishedId)
            ? null
            : "the operator has not written clusterId to ConfigMap kube-public/cluster-info yet";
    }

    private void Keep(SignerSet signers)
    {
        if (!signers.Cluster.Trusted.Any(authority => AuthorityPin.Of(authority.Certificate) == joining.Input.Pin))
        {
            throw new CpctlException(
                ExitCode.Refused,
                "the signers do not belong to the pinned cluster",
                "none of their CAs has the hash in --ca-cert-hash",
                "Create a new join command on a control-plane node with `cpctl token create`."
            );
        }

        signers.Save(joining.Paths);
        AtomicFile.Write(joining.Paths.SealingKeyFile, File.ReadAllText(joining.Staging.Paths.SealingKeyFile), FileModes.Secret);
    }
}
