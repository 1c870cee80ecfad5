using System.Globalization;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Text;
using Cpctl.Cli.Services;
using Cpctl.Cli.Terminal;
using Cpctl.Recovery.Deletions;
using Cpctl.Recovery.PointsInTime;

namespace Cpctl.Cli.Backup;

/// <summary><c>cpctl backup log</c>: prints the changes. A table is printed line by line, because there may be millions.</summary>
internal sealed class BackupLogHandler(CliServices services)
{
    public async Task<int> RunAsync(
        BackupSource source,
        string? since,
        ChangeFilter filter,
        OutputFormat format,
        CancellationToken cancellationToken
    )
    {
        var (items, count) = (new JsonArray(), 0);
        var log = new BackupChangeLog(services.Backups, text => services.Console.Error.WriteLine($"note: {text}"));
        await log.ListAsync(source, since, filter, Show, cancellationToken);
        if (format != OutputFormat.Table)
            ResultWriter.Write(services.Console.Out, format, new JsonObject { ["items"] = items });
        else if (count == 0)
            await services.Console.Error.WriteLineAsync("no stored change matches");

        return (int)ExitCode.Done;

        void Show(ObjectChange change)
        {
            if (format != OutputFormat.Table)
            {
                items.Add((JsonNode)Json(change));
                return;
            }

            if (count++ == 0)
                services.Console.Out.WriteLine(Line("TIME", "REVISION", "CHANGE", "NAMESPACE", "OBJECT"));

            var revision = change.Revision.ToString(CultureInfo.InvariantCulture);
            var what = change.BeginsDeletion ? "deleting" : change.Change;
            services.Console.Out.WriteLine(
                Line(Rfc3339.Milliseconds(change.Time), revision, what, change.Namespace ?? "-", $"{change.Type}/{change.Name}")
            );
        }
    }

    private static string Line(string time, string revision, string change, string ns, string name) =>
        EscapedText.OfLine($"{time, -24}  {revision, -10}  {change, -8}  {ns, -16}  {name}");

    private static JsonObject Json(ObjectChange change) =>
        new()
        {
            ["time"] = Rfc3339.Milliseconds(change.Time),
            ["revision"] = change.Revision,
            ["change"] = change.Change,
            ["beginsDeletion"] = change.BeginsDeletion,
            ["kind"] = change.Type,
            ["namespace"] = change.Namespace,
            ["name"] = change.Name,
        };
}
