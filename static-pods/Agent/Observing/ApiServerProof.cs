using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Api.Kubernetes;
using Cpctl.StaticPods.Revisions;

namespace Cpctl.StaticPods.Agent.Observing;

/// <summary>
/// Asks with the agent's own certificate, which is no administrator's: a fresh API server reports ready and still answers 403 to everybody
/// without system:masters until it has read the roles, and 503 for custom resources until it has read their definitions. One that takes
/// another's place must also be able to do whatever keeps the control plane alive, writing included, for agents and operators: once it is
/// the only one, an API that it does not serve keeps every operator from leading, and with that from taking the change back. What the
/// present one refuses as well is no fault of its.
/// </summary>
/// <param name="node">This node's name.</param>
/// <param name="agentOf">The API server on a slot as the agent.</param>
/// <param name="operatorOf">The same as the operator; null while the node has none.</param>
/// <param name="time">For what is written.</param>
internal sealed class ApiServerProof(
    string node,
    Func<int, IKubernetesClient> agentOf,
    Func<int, IKubernetesClient?> operatorOf,
    TimeProvider time
)
{
    /// <summary>A lease of its own, one for all nodes: the operators' is not to be disturbed.</summary>
    public const string LeaseName = "api-server-proof";

    private static readonly ListOptions One = new() { Limit = 1 };

    /// <summary>What the proof does, in words, and how; most telling first.</summary>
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
            // Without a change: only the agent's own report says that the node is well.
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
            // They change nothing and are authorised and admitted like those that do.
            ("write the control plane's status", (client, cancellationToken) =>
                client.MergePatchStatusAsync(
                    ResourceTypes.ControlPlanes,
                    null,
                    ControlPlane.OnlyName,
                    new JsonObject { ["status"] = new JsonObject() },
                    cancellationToken
                )
            ),
            ("write the nodes' target revisions", (client, cancellationToken) =>
                client.MergePatchAsync(ResourceTypes.ControlPlaneNodes, null, node, [], cancellationToken)
            ),
        ];

    /// <summary>Null when the API server on <paramref name="slot"/> does all that is asked of it, else why not.</summary>
    /// <param name="slot">Its port.</param>
    /// <param name="present">
    /// The port of the one whose place it takes; null when there is none: after a boot, while a node is installed.
    /// </param>
    /// <param name="cancellationToken">Cancels the requests.</param>
    public async Task<string?> FaultAsync(int slot, int? present, CancellationToken cancellationToken)
    {
        try
        {
            // Authenticated, authorised by role, a custom resource served, etcd read.
            await agentOf(slot).TryGetAsync(ResourceTypes.ControlPlaneNodes, null, node, cancellationToken);

            // Decrypted: the server lists Secrets only if it can read every one of them.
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

        return present is { } other && other != slot ? await LostAsync(slot, other, cancellationToken) : null;
    }

    /// <summary>What the present API server does and the new one does not; null when nothing.</summary>
    private async Task<string?> LostAsync(int slot, int present, CancellationToken cancellationToken)
    {
        // Together: a new server takes up to a second for the first request of each custom resource.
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
