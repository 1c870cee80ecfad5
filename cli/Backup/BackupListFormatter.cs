using System.Globalization;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Cli.Terminal;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.PointsInTime;

namespace Cpctl.Cli.Backup;

internal static class BackupListFormatter
{
    public static void Write(TerminalWriter output, OutputFormat format, IEnumerable<EtcdBackup> backups)
    {
        var table = new TextTable("NAME", "PHASE", "BEGUN", "NODE", "REVISION", "SIZE MB", "VERIFIED", "DRILLED", "FILE", "MESSAGE");
        var items = new JsonArray();
        foreach (var backup in backups.OrderBy(backup => backup.Metadata.CreationTimestamp))
        {
            var status = backup.Status ?? new EtcdBackupStatus();
            var begun = status.StartedAt ?? backup.Metadata.CreationTimestamp;
            table.Add(
                backup.Metadata.Name,
                status.Phase,
                Time(begun),
                status.Node,
                Number(status.Revision),
                Megabytes.Of(status.SizeBytes),
                status.Verified == true ? "yes" : "no",
                Drilled(status.Drill),
                status.File,
                FailedDrill(status.Drill) ?? status.Message
            );
            items.Add(
                (JsonNode)
                    new JsonObject
                    {
                        ["name"] = backup.Metadata.Name,
                        ["phase"] = status.Phase,
                        ["begunAt"] = Time(begun),
                        ["node"] = status.Node,
                        ["location"] = status.Location,
                        ["file"] = status.File,
                        ["revision"] = status.Revision,
                        ["sizeBytes"] = status.SizeBytes,
                        ["sha256"] = status.Sha256,
                        ["verified"] = status.Verified == true,
                        ["message"] = status.Message,
                        ["drill"] = status.Drill is not { } drill
                            ? null
                            : new JsonObject
                            {
                                ["passed"] = drill.Passed,
                                ["message"] = drill.Message,
                                ["node"] = drill.Node,
                                ["completedAt"] = Time(drill.CompletedAt),
                            },
                    }
            );
        }

        Write(output, format, table, items);
    }

    public static void Write(
        TerminalWriter output,
        OutputFormat format,
        IEnumerable<StoredBundle> bundles,
        IReadOnlyList<RestorableRange> spans
    )
    {
        var table = new TextTable("FILE", "MADE", "NODE", "REVISION", "SIZE MB", "STATE");
        var items = new JsonArray();
        foreach (var bundle in bundles)
        {
            table.Add(
                bundle.Name,
                Time(bundle.Record?.CreatedAt),
                bundle.Record?.Node,
                Number(bundle.Record?.Revision),
                Megabytes.Of(bundle.SizeBytes),
                State(bundle)
            );
            items.Add(
                (JsonNode)
                    new JsonObject
                    {
                        ["file"] = bundle.Name,
                        ["madeAt"] = Time(bundle.Record?.CreatedAt),
                        ["verifiedAt"] = Time(bundle.Record?.VerifiedAt),
                        ["cluster"] = bundle.Record?.Cluster.ToString(),
                        ["node"] = bundle.Record?.Node,
                        ["revision"] = bundle.Record?.Revision,
                        ["hash"] = bundle.Record?.Hash,
                        ["totalKeys"] = bundle.Record?.TotalKeys,
                        ["sizeBytes"] = bundle.SizeBytes,
                        ["sha256"] = bundle.Record?.Sha256,
                        ["encrypted"] = bundle.Record?.Encrypted,
                        ["verified"] = bundle.IsVerified,
                    }
            );
        }

        Write(output, format, table, items, spans);
    }

    private static string? Drilled(RestoreDrillResult? drill) =>
        drill is null ? null
        : drill.Passed ? "yes"
        : "failed";

    private static string? FailedDrill(RestoreDrillResult? drill) => drill is { Passed: false, Message: var why } ? why : null;

    private static string State(StoredBundle bundle) =>
        bundle switch
        {
            { IsVerified: true } => "verified",
            { Record: null } => "no record",
            _ => "changed since",
        };

    private static void Write(
        TerminalWriter output,
        OutputFormat format,
        TextTable table,
        JsonArray items,
        IReadOnlyList<RestorableRange>? spans = null
    )
    {
        if (format != OutputFormat.Table)
        {
            var result = new JsonObject { ["items"] = items };
            if (spans is [_, ..])
                result["spans"] = new JsonArray([.. spans.Select(Json)]);

            ResultWriter.Write(output, format, result);
            return;
        }

        table.Write(output);
        if (spans is not [_, ..])
            return;

        var moments = new TextTable("ANY MOMENT FROM", "UNTIL", "REVISIONS", "SEGMENTS", "SIZE MB");
        foreach (var span in spans)
        {
            moments.Add(
                Time(span.From),
                Time(span.Until),
                $"{Number(span.First)}-{Number(span.Last)}",
                Number(span.Segments),
                Megabytes.Of(span.SizeBytes)
            );
        }

        moments.WriteSection(output);
    }

    private static JsonObject Json(RestorableRange span) =>
        new()
        {
            ["cluster"] = span.Cluster.ToString(),
            ["from"] = Time(span.From),
            ["until"] = Time(span.Until),
            ["firstRevision"] = span.First,
            ["lastRevision"] = span.Last,
            ["segments"] = span.Segments,
            ["sizeBytes"] = span.SizeBytes,
        };

    private static string? Time(DateTimeOffset? moment) => moment is { } time ? Rfc3339.Seconds(time) : null;

    private static string? Number(long? value) => value?.ToString(CultureInfo.InvariantCulture);
}
