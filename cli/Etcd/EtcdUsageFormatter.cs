using System.Globalization;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Cli.Terminal;
using Cpctl.Etcd.Usage;

namespace Cpctl.Cli.Etcd;

/// <summary>Formats the result of <c>cpctl etcd usage</c> as text.</summary>
internal static class EtcdUsageFormatter
{
    private const int Shown = 10;

    public static void Write(TerminalWriter output, EtcdUsage usage)
    {
        var quota = usage.QuotaBytes is { } bytes ? $", quota {Size(bytes)}" : "";
        output.WriteLine($"database of {usage.Member ?? "the backup"}: {Size(usage.SizeBytes)}, {Size(usage.InUseBytes)} in use{quota}");
        output.WriteLine($"content: {Number(usage.Objects)} objects with {Size(usage.Bytes)}, and {Size(usage.OldBytes)} of old revisions");
        var growth = usage.Growth is { } last
            ? $"{Size(last.WrittenBytes)} written in the last {Duration(last.Seconds)}; the objects grew by {Size(last.AddedBytes)}"
            : "unknown, because too little was written since the last compaction";
        output.WriteLine($"growth: {growth}");
        if (usage.IsFull)
            output.WriteLine("quota: reached, so etcd rejects writes (`cpctl etcd make-room` lets you stop the writer)");
        else if (usage.SecondsUntilQuota is { } seconds)
            output.WriteLine($"quota: reached in {Duration(seconds)} at this rate");
        if (usage.Top is { } top)
            output.WriteLine($"largest writer: {Of(top)}");

        WriteRows(output, "RESOURCE", usage.Resources);
        WriteRows(output, "NAMESPACE", usage.Namespaces);
        WriteRows(output, "WRITER", usage.Writers);
        WriteObjects(output, "LARGEST", usage.Largest);
        WriteObjects(output, "MOST REWRITTEN", usage.MostRewritten);
        if (usage.Writers.Any(row => row.Name is "(encrypted)"))
        {
            output.WriteLine();
            output.WriteLine("Encrypted objects do not show their writer; `kubectl get --show-managed-fields -o yaml` does.");
        }
    }

    public static string Of(WriterResourceUsage top) =>
        EscapedText.OfLine(
            $"{top.Writer}, with {Size(top.Bytes)} of {top.Resource}{(top.Namespace is "-" ? "" : $", most in namespace {top.Namespace}")}"
        );

    private static void WriteRows(TerminalWriter output, string heading, IReadOnlyList<UsageRow> rows)
    {
        var table = new TextTable(heading, "OBJECTS", "MB", "OLD MB", "REWRITES");
        foreach (var row in rows.Take(Shown))
            table.Add(row.Name, Number(row.Objects), Megabytes.Of(row.Bytes), Megabytes.Of(row.OldBytes), Number(row.Rewrites));
        table.WriteSection(output);
    }

    private static void WriteObjects(TerminalWriter output, string heading, IReadOnlyList<ObjectUsage> objects)
    {
        var table = new TextTable(heading, "BYTES", "REWRITES", "WRITER");
        foreach (var one in objects)
            table.Add(one.Key, Number(one.Bytes), Number(one.Rewrites), one.Writer);
        table.WriteSection(output);
    }

    private static string Duration(long seconds) =>
        seconds >= 2 * 86_400 ? $"{Number(seconds / 86_400)} days" : GoDuration.Format(TimeSpan.FromSeconds(seconds));

    private static string Size(long bytes) => $"{Megabytes.Of(bytes)} MB";

    private static string Number(long value) => value.ToString(CultureInfo.InvariantCulture);
}
