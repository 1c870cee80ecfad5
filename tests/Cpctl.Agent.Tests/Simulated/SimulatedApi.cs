using System.Text.Json.Nodes;
using Cpctl.Agent.ClusterApi;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Agent.Tests.Simulated;

/// <summary>An API that knows some revisions and a target, or is down.</summary>
internal sealed class SimulatedApi : IAgentApi
{
    public Dictionary<long, Revision> Revisions { get; } = [];

    public bool IsDown { get; set; }

    public KubernetesApiException? PatchRefusal { get; init; }

    public List<JsonObject> Patches { get; } = [];

    public ControlPlaneNode? Node { get; private set; }

    public ControlPlane? ControlPlane { get; set; }

    public void Target(long revision, int? retry = null) =>
        Node = new ControlPlaneNode
        {
            Metadata = new ObjectMeta { Name = "cp1" },
            Spec = new ControlPlaneNodeSpec { TargetRevision = revision, Retry = retry },
        };

    public void AskToRenew(CertificateRenewalRequest renewal) => Node!.Spec.RenewCertificates = renewal;

    public Task RunAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task<ControlPlaneNodeSpec?> ReadAssignedAsync(CancellationToken cancellationToken) =>
        IsDown ? throw new KubernetesTransportException("connection refused", null) : Task.FromResult(Node?.Spec);

    public Task<Revision> GetRevisionAsync(long number, CancellationToken cancellationToken) =>
        IsDown ? throw new KubernetesTransportException("connection refused", null) : Task.FromResult(Revisions[number]);

    public Task PatchStatusAsync(JsonObject patch, CancellationToken cancellationToken)
    {
        if (IsDown)
            throw new KubernetesTransportException("connection refused", null);
        if (PatchRefusal is not null)
            return Task.FromException(PatchRefusal);

        Patches.Add(patch);
        return Task.CompletedTask;
    }
}
