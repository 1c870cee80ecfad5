using Cpctl.Api.Contract.Checks;
using Cpctl.NodeLocal;

namespace Cpctl.Bootstrap.Preflight.Checks;

/// <summary>
/// Checks that the KMS plugins that encrypt Secrets answer, because an API server does not become ready without them. A plugin that runs as
/// a pod can't be up yet; the user then passes --ignore for this check, and the API server waits for the plugin.
/// </summary>
internal static class KmsPluginCheck
{
    public static PreflightCheck Definition { get; } =
        new(
            "kms-plugin",
            Severity.Error,
            "the plugin of a [KMS](certificates.md#encrypt-with-a-kms) that encrypts Secrets answers, "
                + "for `cpctl restore` and when a control-plane node joins",
            RunAsync
        );

    private static async Task<IReadOnlyList<Finding>> RunAsync(PreflightInput subject, PreflightMachine machine, CancellationToken token)
    {
        var plugins = await Task.WhenAll(subject.KmsEndpoints.Select(endpoint => KmsPluginProbe.ProbeAsync(endpoint, machine.Time, token)));
        return
        [
            .. plugins
                .Where(plugin => plugin.Problem is not null)
                .Select(plugin =>
                    Finding.Error(
                        $"a KMS encrypts the cluster's Secrets, and its plugin at {plugin.Endpoint} can't be used: {plugin.Problem}",
                        "Start the plugin on this machine, with access to the same KMS key. "
                            + "If a pod runs it, which can only start later, add `--ignore kms-plugin`."
                    )
                ),
        ];
    }
}
