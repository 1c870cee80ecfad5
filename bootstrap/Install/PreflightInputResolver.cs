using Cpctl.Api.Contract;
using Cpctl.Bootstrap.Join;
using Cpctl.Bootstrap.Nodes;
using Cpctl.Bootstrap.Preflight;
using Cpctl.Bootstrap.Preflight.Checks;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Host;

namespace Cpctl.Bootstrap.Install;

/// <summary>Builds the checks' input for <c>cpctl preflight</c>, in the same way as bootstrap or join would.</summary>
public sealed class PreflightInputResolver(IHost host, ICri cri, NodePaths paths, TimeProvider time)
{
    /// <exception cref="CpctlException">Exit code 2: bad input. Exit code 3: an installation began with other settings.</exception>
    public async Task<PreflightInput> ResolveAsync(PreflightArguments arguments, CancellationToken cancellationToken)
    {
        if (!arguments.IsJoin)
        {
            var given = new BootstrapArguments(arguments.Config, arguments.NodeName, arguments.NodeIp, DryRun: true)
            {
                Image = arguments.Image,
                ChecksOnly = true,
            };
            return InstallPreflightInputBuilder.Subject(
                await new BootstrapRequestResolver(host, cri, paths, time).ResolveAsync(given, cancellationToken) with
                {
                    Ignored = arguments.Ignored,
                },
                paths
            );
        }

        if (arguments.Endpoint is { } endpoint && !EndpointParser.TryParse(endpoint, out _, out _))
        {
            throw new CpctlException(
                ExitCode.BadInput,
                $"'{endpoint}' is not an endpoint",
                "it must be HOST:PORT",
                "Use the address in the join command that `cpctl token create` prints."
            );
        }
        return JoinPreflightInput.Subject(NodeNaming.From(arguments.NodeName, arguments.NodeIp, host), arguments.IsWorker, paths) with
        {
            Endpoint = arguments.Endpoint,
            PodSubnet = arguments.PodSubnet,
            HasVxlan = arguments.HasPodNetwork,
            OnlyCheck = arguments.IsFirewallOnly ? FirewallCheck.Definition.Name : null,
            Ignored = arguments.Ignored,
        };
    }
}
