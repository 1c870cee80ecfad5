using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Bootstrap.Join;
using Cpctl.Cli.Progress;
using Cpctl.Cli.Services;
using Cpctl.Cli.Terminal;
using Cpctl.KubeClient;
using Cpctl.NodeLocal;
using Cpctl.Pki.Joining;

namespace Cpctl.Cli.Token;

/// <summary><c>cpctl token</c>: creates, lists and deletes join tokens.</summary>
internal sealed class TokenHandler(CliServices services, ClusterTarget kubeconfig)
{
    public async Task CreateAsync(
        bool isWorker,
        TimeSpan? ttl,
        string? description,
        string? pool,
        int? count,
        OutputFormat format,
        CancellationToken cancellationToken
    )
    {
        using var api = ClusterConnection.Open(services, kubeconfig);
        var role = isWorker ? NodeRole.Worker : NodeRole.ControlPlane;
        var request = new JoinTokenCreator(api, services.Time) { Count = count, Warn = new ConsoleDialog(services, "token").Warn };
        var (token, command) = await request.CreateAsync(role, ttl, description, pool, cancellationToken);
        if (kubeconfig.IsDryRun)
            await services.Console.Error.WriteLineAsync("No token was created: no machine can join with this command.");
        if (format == OutputFormat.Table)
        {
            if (!isWorker && !kubeconfig.IsDryRun)
            {
                await services.Console.Error.WriteLineAsync(
                    "The token admits one node. Whoever holds it can become root of the cluster: keep it secret."
                );
            }
            await services.Console.Out.WriteLineAsync(command);
            return;
        }

        ResultWriter.Write(
            services.Console.Out,
            format,
            new JsonObject
            {
                ["token"] = token,
                ["role"] = RoleText(role),
                ["command"] = command,
            }
        );
    }

    public async Task ListAsync(OutputFormat format, CancellationToken cancellationToken)
    {
        using var api = ClusterConnection.Open(services, kubeconfig);
        var tokens = await ApiErrorTranslator.ExplainAsync(() => new BootstrapTokenStore(api, services.Time).ListAsync(cancellationToken));
        if (format == OutputFormat.Table)
        {
            var table = new TextTable("ID", "FOR", "EXPIRES", "USES", "DESCRIPTION");
            foreach (var token in tokens)
                table.Add(token.Id, RoleText(token.Role), ExpiryText(token), Uses(token), token.Description);
            table.Write(services.Console.Out);
            return;
        }

        ResultWriter.Write(services.Console.Out, format, new JsonObject { ["items"] = new JsonArray([.. tokens.Select(ToJson)]) });
    }

    public async Task DeleteAsync(string idOrToken, CancellationToken cancellationToken)
    {
        using var api = ClusterConnection.Open(services, kubeconfig);
        var id = idOrToken.Split('.')[0];
        if (!await ApiErrorTranslator.ExplainAsync(() => new BootstrapTokenStore(api, services.Time).DeleteAsync(id, cancellationToken)))
        {
            throw new CpctlException(
                ExitCode.BadInput,
                $"there is no token {id}",
                "it was deleted, used or has expired",
                "`cpctl token list` lists the existing tokens."
            );
        }
        await services.Console.Out.WriteLineAsync($"token {id} {(kubeconfig.IsDryRun ? "would be deleted" : "deleted")}");
    }

    private static JsonNode ToJson(BootstrapTokenMetadata token) =>
        new JsonObject
        {
            ["id"] = token.Id,
            ["role"] = RoleText(token.Role),
            ["expiresAt"] = token.ExpiresAt is { } expires ? Rfc3339.Seconds(expires) : null,
            ["singleUse"] = token.SingleUse,
            ["used"] = token.UsedBy is not null,
            ["count"] = token.Count,
            ["admitted"] = token.Count is null ? null : token.Admitted,
            ["description"] = token.Description,
        };

    private static string? RoleText(NodeRole? role) =>
        role switch
        {
            NodeRole.ControlPlane => NodeRoles.ControlPlane,
            NodeRole.Worker => NodeRoles.Worker,
            _ => null,
        };

    private static string Uses(BootstrapTokenMetadata token) =>
        token switch
        {
            { UsedBy: not null } => "used",
            { SingleUse: true } => "one node",
            { Count: { } count } => $"{token.Admitted} of {count}",
            _ => "any number",
        };

    private string ExpiryText(BootstrapTokenMetadata token) =>
        token.ExpiresAt switch
        {
            null => "never",
            { } end when end <= services.Time.GetUtcNow() => "expired",
            { } end => ReadableTime.Minutes(end),
        };
}
