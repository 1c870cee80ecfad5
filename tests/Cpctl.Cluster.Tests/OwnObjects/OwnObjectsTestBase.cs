using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.OwnObjects;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Tests;
using Cpctl.Pki.Signers;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.Cluster.Tests.OwnObjects;

/// <summary>The controller of cpctl's own objects, on the first node of a cluster.</summary>
public abstract class OwnObjectsTestBase : IDisposable
{
    protected const string FlowControl = "/apis/flowcontrol.apiserver.k8s.io";

    protected OwnObjectsTestBase()
    {
        var identity = new NodeIdentity("cp1", "10.0.0.1", NodeRole.ControlPlane, Guid.NewGuid(), "10.0.0.1:6443");
        SignerSet.Create(new PkiSettings { Endpoint = "10.0.0.1:6443" }, TimeProvider.System).Save(Node.Paths);
        PutControlPlane(new ControlPlaneStatus());
        Api.Put(
            ResourceTypes.ControlPlaneNodes,
            new ControlPlaneNode
            {
                Metadata = new ObjectMeta { Name = "cp1", Uid = "u1" },
                Spec = new ControlPlaneNodeSpec { Role = NodeRoles.ControlPlane, Ip = "10.0.0.1" },
            }
        );
        Api.Raw[FlowControl] = FlowControlObjectsTests.Group("v1beta3");
        Api.Raw["/version"] = """{"gitVersion":"v1.29.9"}""";
        Sut = new CpctlObjectsController(
            Api.For(CpctlObjectsController.Declaration),
            async work =>
            {
                IsAdministrator = true;
                await work(Api.For(CpctlObjectsController.Declaration));
                IsAdministrator = false;
            },
            new ApiObjectsFromDiskRestorer(Node.Paths, identity),
            () => new OperatorStatus { Leads = true },
            "0.2.0",
            TimeProvider.System,
            NullLogger.Instance
        );
    }

    private protected TemporaryNode Node { get; } = new();

    private protected FakeKubernetes Api { get; } = new();

    private protected CpctlObjectsController Sut { get; }

    protected bool IsAdministrator { get; private set; }

    public void Dispose()
    {
        Node.Dispose();
        GC.SuppressFinalize(this);
    }

    protected void PutControlPlane(ControlPlaneStatus status) =>
        Api.Put(ResourceTypes.ControlPlanes, new ControlPlane { Metadata = { Name = "cluster" }, Status = status });

    protected IEnumerable<JsonObject> Applied(string name) => Api.Applied.Where(manifest => Name(manifest) == name);

    protected static string Name(JsonObject manifest) =>
        $"{manifest["kind"]} {(manifest["metadata"]!["namespace"] is { } ns && (string)manifest["kind"]! != "ConfigMap" ? $"{ns}/" : "")}{manifest["metadata"]!["name"]}";
}
