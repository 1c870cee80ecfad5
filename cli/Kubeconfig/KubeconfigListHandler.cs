using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Text;
using Cpctl.Cli.Terminal;
using Cpctl.KubeClient;
using Cpctl.Pki.Users;

namespace Cpctl.Cli.Kubeconfig;

/// <summary><c>cpctl kubeconfig list</c>: lists the users whose kubeconfig is still valid.</summary>
internal sealed class KubeconfigListHandler(IKubernetesClient api, CliConsole console, TimeProvider time)
{
    public async Task<int> RunAsync(OutputFormat format, CancellationToken cancellationToken)
    {
        var issued = await new IssuedKubeconfigStore(api, time).ListAsync(cancellationToken);
        if (format == OutputFormat.Table)
        {
            var table = new TextTable("USER", "GROUPS", "ISSUED", "VALID UNTIL");
            foreach (var one in issued)
                table.Add(one.User, string.Join(',', one.Groups), ReadableTime.Minutes(one.IssuedAt), ReadableTime.Minutes(one.ExpiresAt));
            table.Write(console.Out);
            return (int)ExitCode.Done;
        }

        ResultWriter.Write(console.Out, format, new JsonObject { ["items"] = new JsonArray([.. issued.Select(ToJson)]) });
        return (int)ExitCode.Done;
    }

    private static JsonNode ToJson(IssuedKubeconfig issued) =>
        new JsonObject
        {
            ["user"] = issued.User,
            ["groups"] = new JsonArray([.. issued.Groups.Select(group => (JsonNode)group)]),
            ["issuedAt"] = Rfc3339.Seconds(issued.IssuedAt),
            ["expiresAt"] = Rfc3339.Seconds(issued.ExpiresAt),
        };
}
