using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Install;
using Cpctl.Cli.Terminal;

namespace Cpctl.Cli.Bootstrap;

/// <summary>The output of <c>cpctl bootstrap --dry-run</c> when preflight passes.</summary>
internal static class BootstrapDryRunFormatter
{
    public static async Task WriteAsync(TerminalWriter output, BootstrapRequestResolver.BootstrapInput request)
    {
        var (record, spec) = (request.Record, request.Record.ControlPlane.Spec);
        await output.WriteLineAsync(
            $"""
            This machine is ready. bootstrap would {(
                request.IsResumed ? "go on to make" : "make"
            )} it node {record.NodeName} ({record.Addresses}) of a new control plane:
              Kubernetes  {spec.Version}, etcd {spec.EtcdVersion}
              endpoint    {spec.ControlPlaneEndpoint}
              pods        {spec.Networking.PodSubnet}
              services    {spec.Networking.ServiceSubnet}
              image       {spec.Images.Cpctl}
            in these phases: {string.Join(", ", PhaseNames.All)}.
            `cpctl render` writes all files into a directory. Nothing was changed.
            """
        );
    }
}
