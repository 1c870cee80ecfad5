using Cpctl.Api.Contract.Resources;
using Cpctl.Recovery.InPlace;

namespace Cpctl.Recovery.Tests.InPlace;

[Trait("Category", "Unit")]
public sealed class InPlaceEndpointValidatorTests
{
    private static readonly ControlPlaneNode[] Nodes = [SampleCluster.Node("cp1", "10.0.0.1"), SampleCluster.Node("cp2", "10.0.0.2")];

    [Theory]
    [InlineData("10.0.0.1:6443", "cp1", null)]
    [InlineData("10.0.0.1:6443", "cp2", "on cp1")]
    [InlineData("10.0.0.9:6443", "cp2", null)]
    [InlineData("api.example.org:6443", "cp2", null)]
    [InlineData(null, "cp2", null)]
    public void Objection_EndpointAndNode_RefusedWhereItLeadsElsewhere(string? endpoint, string here, string? remedy)
    {
        var objection = InPlaceEndpointValidator.Objection(endpoint, here, Nodes);

        if (remedy is null)
            Assert.Null(objection);
        else
            Assert.Contains(remedy, objection?.Remedy, StringComparison.Ordinal);
    }
}
