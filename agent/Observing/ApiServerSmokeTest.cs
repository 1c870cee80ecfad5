using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.KubeClient;
using Cpctl.StaticPods.RevisionStorage;

namespace Cpctl.Agent.Observing;

/// <summary>
/// Verifies an API server with the agent's unprivileged certificate. A new server reports ready but answers 403 to clients outside
/// system:masters until it has loaded the roles, and 503 for custom resources until it has loaded the CRDs. A replacement must also serve
/// every read and write that agents and operators depend on: otherwise no operator could lead and revert the change. A request that the
/// current server also refuses does not count against the new one.
/// </summary>
/// <param name="node">This node's name.</param>
/// <param name="agentOf">Returns a client for a slot, with the agent's identity.</param>
/// <param name="operatorOf">Returns a client for a slot, with the operator's identity; null while the node has none.</param>
internal sealed class ApiServerSmokeTest(
    string node,
    Func<int, IKubernetesClient> agentOf,
    Func<int, IKubernetesClient?> operatorOf,
    TimeProvider time
)
{
    /// <summary>
    /// The Lease that all nodes write to test a new API server. It is separate, so that the operators' leader election is not disturbed.
    /// </summary>
    public const string LeaseName = "api-server-proof";

    private static readonly ListOptions One = new() { Limit = 1 };

    /// <summary>The requests that test a new API server, with their descriptions, most informative first.</summary>
    private IEnumerable<(string What, Func<int, CancellationToken, Task> Do)> Duties =>
        [
            ("find this node's object", (slot, cancellationToken) =>
                agentOf(slot).GetAsync(ResourceTypes.ControlPlaneNodes, null, node, cancellationToken)
            ),
            .. OperatorDuties.Select(duty =>
                (
                    duty.What,
                    (Func<int, CancellationToken, Task>)(
                        (slot, cancellationToken) =>
                            operatorOf(slot) is { } client ? duty.Do(client, cancellationToken) : Task.CompletedTask
                    )
                )
            ),
            // Test with an empty patch, because only the agent's real report may change the status.
            ("write this node's status", (slot, cancellationToken) =>
                agentOf(slot)
                    .MergePatchStatusAsync(
                        ResourceTypes.ControlPlaneNodes,
                        null,
                        node,
                        new JsonObject { ["status"] = new JsonObject() },
                        cancellationToken
                    )
            ),
        ];

    private IEnumerable<(string What, Func<IKubernetesClient, CancellationToken, Task> Do)> OperatorDuties =>
        [
            ("read control planes", (client, cancellationToken) =>
                client.ListAsync(ResourceTypes.ControlPlanes, null, One, cancellationToken)
            ),
            ("read nodes of the control plane", (client, cancellationToken) =>
                client.ListAsync(ResourceTypes.ControlPlaneNodes, null, One, cancellationToken)
            ),
            ("read backups", (client, cancellationToken) => client.ListAsync(ResourceTypes.EtcdBackups, null, One, cancellationToken)),
            ("read nodes", (client, cancellationToken) => client.ListAsync(ResourceTypes.Nodes, null, One, cancellationToken)),
            ("read certificate signing requests", (client, cancellationToken) =>
                client.ListAsync(ResourceTypes.CertificateSigningRequests, null, One, cancellationToken)
            ),
            ("read roles", (client, cancellationToken) =>
                client.GetRawAsync("/apis/rbac.authorization.k8s.io/v1/clusterroles/cpctl:operators", cancellationToken)
            ),
            ("write a lease", WriteLeaseAsync),
            // Empty patches change nothing but pass through authorization and admission like real ones.
            ("write the control plane's status", (client, cancellationToken) => client.PatchControlPlaneStatusAsync([], cancellationToken)),
            ("write the nodes' target revisions", (client, cancellationToken) =>
                client.MergePatchAsync(ResourceTypes.ControlPlaneNodes, null, node, [], cancellationToken)
            ),
        ];

    /// <summary>
    /// Tests the API server on port <paramref name="slot"/> with real requests. Returns why it fails, or null when it passes.
    /// </summary>
    /// <param name="slot">Its port.</param>
    /// <param name="present">
    /// The port of the server that it replaces; null when there is none, as after a boot or during an install.
    /// </param>
    public async Task<string?> FaultAsync(int slot, int? present, CancellationToken cancellationToken)
    {
        try
        {
            // Exercises authentication, RBAC, custom resources and a read from etcd.
            await agentOf(slot).TryGetAsync(ResourceTypes.ControlPlaneNodes, null, node, cancellationToken);

            // Exercises decryption: the server lists Secrets only if it can decrypt each of them.
            await agentOf(slot)
                .ListAsync(
                    ResourceTypes.Secrets,
                    RevisionSecret.Namespace,
                    new ListOptions { Limit = 2, LabelSelector = RevisionSecret.LabelSelector },
                    cancellationToken
                );
        }
        catch (Exception e) when (IsAnswer(e))
        {
            return $"the API server on {slot} does not serve this node's agent yet: {e.Message}";
        }

        return present is { } other && other != slot ? await RegressionAsync(slot, other, cancellationToken) : null;
    }

    /// <summary>
    /// Describes a test request that fails on the new API server; null if there is none. A request that the current server also refuses is
    /// ignored.
    /// </summary>
    private async Task<string?> RegressionAsync(int slot, int present, CancellationToken cancellationToken)
    {
        // Send the test requests in parallel: a new API server takes up to a second for the first request of each custom resource.
        var refusals = await Task.WhenAll(Duties.Select(duty => RefusalAsync(duty.Do, slot, cancellationToken)));
        foreach (var ((what, duty), refusal) in Duties.Zip(refusals))
        {
            if (refusal is not null && await RefusalAsync(duty, present, cancellationToken) is not KubernetesApiException)
                return $"the API server on {slot} does not let cpctl {what}: {refusal.Message}";
        }

        return null;
    }

    private static async Task<Exception?> RefusalAsync(
        Func<int, CancellationToken, Task> duty,
        int slot,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await duty(slot, cancellationToken);
            return null;
        }
        catch (Exception e) when (IsAnswer(e))
        {
            return e;
        }
    }

    private async Task WriteLeaseAsync(IKubernetesClient client, CancellationToken cancellationToken)
    {
        var now = time.GetUtcNow();
        try
        {
            var patch = new JsonObject
            {
                ["spec"] = new JsonObject { ["holderIdentity"] = node, ["renewTime"] = Rfc3339.Microseconds(now) },
            };
            await client.MergePatchAsync(ResourceTypes.Leases, RevisionSecret.Namespace, LeaseName, patch, cancellationToken);
        }
        catch (KubernetesApiException e) when (e.IsNotFound)
        {
            var lease = new Lease
            {
                Metadata = new ObjectMeta { Namespace = RevisionSecret.Namespace, Name = LeaseName },
                Spec = new LeaseSpec { HolderIdentity = node, RenewTime = now },
            };
            await client.CreateAsync(ResourceTypes.Leases, lease, cancellationToken);
        }
    }

    private static bool IsAnswer(Exception error) => error is KubernetesApiException or KubernetesTransportException or CpctlException;
}
