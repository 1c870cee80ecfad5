using System.Globalization;
using Cpctl.Api.Contract.Configuration;

namespace Cpctl.Cli.Tests.Documentation;

/// <summary>docs/ports.md has the ports of the code. UPDATE_GOLDEN=1 writes its table anew.</summary>
[Trait("Category", "Unit")]
public sealed class PortReferenceTests
{
    private const string Reference = "docs/ports.md";

    [Fact]
    public void Reference_Table_IsThatOfTheCode() =>
        Repository.AssertTable(
            Reference,
            "ports",
            "| port | for | listens on | who connects | from where |\n|---|---|---|---|---|",
            ComponentPorts.All.Select(Row)
        );

    [Fact]
    public void Reference_Text_NamesThePortsThatAreNotInTheTable() =>
        Assert.All(
            [ComponentPorts.KubeletHealth, ComponentPorts.SchedulerWithoutTls, ComponentPorts.FirstOfDrills, ComponentPorts.LastOfDrills],
            port => Assert.Contains(port.ToString(CultureInfo.InvariantCulture), Repository.Read(Reference), StringComparison.Ordinal)
        );

    private static string Row(ComponentPort port) =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"| {port.Number} | {port.Use}{(port.IsOnWorkers ? ", on workers too" : "")} | {port.Address} | {port.Clients} | {From(port.Reach)} |\n"
        );

    private static string From(PortExposure reach) =>
        reach switch
        {
            PortExposure.Node => "the node only",
            PortExposure.ControlPlane => "control-plane nodes",
            PortExposure.Nodes => "all nodes",
            _ => "all nodes and clients",
        };
}
