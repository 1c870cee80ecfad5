using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cli.Services;
using Cpctl.Cli.Terminal;
using Cpctl.Cluster.Status;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Http;

namespace Cpctl.Cli.Certs;

/// <summary>
/// <c>cpctl certs list</c>: lists the certificates that the agents report. If the API does not answer, lists only this node's.
/// </summary>
internal sealed class CertificateListHandler(CliServices services, ClusterTarget kubeconfig)
{
    /// <param name="node">Null for all nodes.</param>
    /// <returns>The exit code: 1 when a certificate needs attention.</returns>
    public async Task<int> RunAsync(string? node, OutputFormat format, CancellationToken cancellationToken)
    {
        var list = await new ApiOrLocalAgentReader(services, kubeconfig).QueryAsync(
            api => FromApiAsync(api, cancellationToken),
            (report, _) => CertificateList.Of(StatusSource.Agent, [report.Node], Now),
            cancellationToken
        );
        if (node is not null)
            list = Only(node, list);
        services.Console.WriteResult(format, list, CertificateTableWriter.Write, CertificatesJson.Default.CertificateList);
        return (int)(list.NeedsAttention ? ExitCode.Failed : ExitCode.Done);
    }

    private DateTimeOffset Now => services.Time.GetUtcNow();

    private async Task<CertificateList> FromApiAsync(KubernetesClient api, CancellationToken cancellationToken) =>
        CertificateList.Of(StatusSource.Api, await api.ListAllAsync(ResourceTypes.ControlPlaneNodes, null, null, cancellationToken), Now);

    private static CertificateList Only(string node, CertificateList list) =>
        list.Items.Any(item => item.Node == node) || list.Silent.Contains(node, StringComparer.Ordinal)
            ? list with
            {
                Items = [.. list.Items.Where(item => item.Node == node)],
                Silent = [.. list.Silent.Where(silent => silent == node)],
            }
            : throw new CpctlException(
                ExitCode.BadInput,
                $"no certificates of node {node} are known",
                "certificates are known of "
                    + $"{string.Join(", ", list.Items.Select(item => item.Node).Concat(list.Silent).Distinct(StringComparer.Ordinal))}",
                "`cpctl certs list` without --node lists all reported certificates. As root on a node, it works without the API server."
            );
}
