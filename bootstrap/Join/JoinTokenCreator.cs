using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.NodeLocal;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Signers;
using Cpctl.StaticPods.NodeObjects;

namespace Cpctl.Bootstrap.Join;

/// <summary><c>cpctl token create</c>: creates a join token, and the complete <c>cpctl join</c> command that uses it.</summary>
public sealed class JoinTokenCreator(IKubernetesClient api, TimeProvider time)
{
    /// <summary>How many workers the token admits; null for any number.</summary>
    public int? Count { get; init; }

    /// <summary>Receives warnings about the join token.</summary>
    public Action<string>? Warn { get; init; }

    /// <param name="role">The role of the nodes that the token admits.</param>
    /// <param name="lifetime">Null for the role's default.</param>
    /// <param name="description">Free text that the token list shows.</param>
    /// <param name="pool">The NodePool of the nodes that join with it; null for none.</param>
    /// <exception cref="CpctlException">Exit code 2: there is no such pool. Exit code 1: cpctl did not create this cluster.</exception>
    public async Task<(string Token, string Command)> CreateAsync(
        NodeRole role,
        TimeSpan? lifetime,
        string? description,
        string? pool,
        CancellationToken cancellationToken
    )
    {
        await new NodePoolAssigner(api).RequirePoolAsync(pool, cancellationToken);
        return await ApiErrorTranslator.ExplainAsync(async () =>
        {
            var (endpoint, pin) = await TargetAsync(pool, cancellationToken);
            var tokens = new BootstrapTokenStore(api, time) { Pool = pool, Count = Count };
            var token = (await tokens.CreateAsync(role, lifetime, description, cancellationToken)).Value;
            return (token, JoinCommandLineBuilder.Text(endpoint, token, pin, isWorker: role == NodeRole.Worker));
        });
    }

    /// <summary>Creates a worker join token, and the user data (cloud-init or Ignition) that joins a machine at first boot.</summary>
    /// <param name="dryRun">Stores no token, so the user data admits nobody.</param>
    /// <exception cref="CpctlException">Exit code 2: there is no such pool. Exit code 1: cpctl did not create this cluster.</exception>
    public async Task<UserData> CreateUserDataAsync(string pool, TimeSpan lifetime, bool dryRun, CancellationToken cancellationToken)
    {
        await new NodePoolAssigner(api).RequirePoolAsync(pool, cancellationToken);
        return await ApiErrorTranslator.ExplainAsync(async () =>
        {
            var (endpoint, pin) = await TargetAsync(pool, cancellationToken);
            UserData.RequirePlain(endpoint);
            var tokens = new BootstrapTokenStore(api, time) { Pool = pool, Count = Count };
            var token = dryRun
                ? BootstrapToken.Generate()
                : await tokens.CreateAsync(NodeRole.Worker, lifetime, $"user data for NodePool {pool}", cancellationToken);
            return new UserData(endpoint, pin, token);
        });
    }

    /// <summary>The endpoint that joining nodes connect to, and the CA pin that they verify it with.</summary>
    private async Task<(string Endpoint, AuthorityPin Pin)> TargetAsync(string? pool, CancellationToken cancellationToken)
    {
        var controlPlane = await api.TryGetAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, cancellationToken);
        if (pool is not null && pool == controlPlane?.Spec.ControlPlane?.SparePool)
            Warn?.Invoke($"NodePool {pool} holds the spares: whoever can read this token can join, be promoted and get the cluster's keys");
        var info = await api.TryGetAsync(ResourceTypes.ConfigMaps, ClusterInfo.Namespace, ClusterInfo.Name, cancellationToken);
        if (controlPlane?.Endpoint is { } endpoint && ClusterInfo.AuthoritiesOf(info) is { } authorities)
            return (endpoint, AuthorityPin.Of(AuthorityBundle.Read(authorities)[0]));
        throw new CpctlException(
            ExitCode.Failed,
            "this cluster can't be joined with cpctl",
            "it has no ControlPlane object or no ConfigMap kube-public/cluster-info",
            "Use the kubeconfig of a cluster that `cpctl bootstrap` created."
        );
    }
}
