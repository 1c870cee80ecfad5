using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient.Runtime;
using Cpctl.Pki.Joining;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.Pki.Tests.Joining;

/// <summary>An API, and the node whose <see cref="NodeIdentityController"/> answers the requests to join.</summary>
internal sealed class AdmittingCluster : IDisposable
{
    internal TestNode Node { get; } = new();

    internal FakeKubernetes Api { get; } = new();

    public void Dispose() => Node.Dispose();

    /// <summary>Makes the fake API record this user and these groups in new certificate requests, as a real one does.</summary>
    internal void RequestAs(string user, params string[] groups) =>
        Api.OnCreate = created =>
        {
            if ((string?)created["kind"] != "CertificateSigningRequest")
                return;
            created["spec"]!["username"] = user;
            created["spec"]!["groups"] = new JsonArray([.. groups.Select(group => JsonValue.Create(group))]);
        };

    internal async Task<ObjectKey> ArrangeAsync(JoinCase join, long? latestRevision = 7)
    {
        PutControlPlane(latestRevision);
        await Api.CreateAsync(ResourceTypes.Secrets, join.TokenSecret!, Cancellation);
        return await SubmitAsync(join.Request);
    }

    internal async Task<ObjectKey> SubmitAsync(CertificateSigningRequest request) =>
        ObjectKey.Of(await Api.CreateAsync(ResourceTypes.CertificateSigningRequests, request, Cancellation));

    internal void PutControlPlane(long? latestRevision = 7)
    {
        var spec = new ControlPlaneSpec { Version = "v1.30.0", ControlPlaneEndpoint = "lb.example:6443" };
        Api.Put(
            ResourceTypes.ControlPlanes,
            new ControlPlane
            {
                Metadata = new ObjectMeta { Name = "cluster" },
                Spec = spec,
                Status = new ControlPlaneStatus { LatestRevision = latestRevision },
            }
        );
        var first = NodeObjects.ControlPlane("cp1", new() { LastGoodRevision = latestRevision });
        first.Spec.Ip = "10.0.0.11";
        Api.Put(ResourceTypes.ControlPlaneNodes, first);
    }

    internal NodeIdentityController Controller() =>
        new(
            Api.For(NodeIdentityController.Declaration),
            Unstarted(ResourceTypes.ControlPlaneNodes),
            Unstarted(ResourceTypes.Nodes),
            () => Node.Signers,
            "10.0.0.11:6443",
            Node.Time,
            NullLogger.Instance
        );

    internal async Task<ReconcileResult> ReconcileAsync(ObjectKey key)
    {
        using var controller = Controller();
        return await controller.ReconcileAsync(key, Cancellation);
    }

    internal CertificateSigningRequestStatus? StatusOf(ObjectKey key) =>
        Api.Get(ResourceTypes.CertificateSigningRequests, null, key.Name).Status;

    /// <summary>A cache that learns nothing, as one whose watch is broken.</summary>
    private Informer<T> Unstarted<T>(ResourceType<T> type)
        where T : class, IKubeObject => new(Api, type, new InformerOptions(), Node.Time, NullLogger.Instance);
}
