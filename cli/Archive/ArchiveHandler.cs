using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Text;
using Cpctl.Cli.Services;
using Cpctl.Cli.Terminal;
using Cpctl.Etcd.Launch;
using Cpctl.NodeLocal;

namespace Cpctl.Cli.Archive;

/// <summary><c>cpctl archive list</c> and <c>prune</c>: list and remove the files that cpctl has archived on this node.</summary>
internal sealed class ArchiveHandler(CliServices services)
{
    private readonly NodeArchiveStore _contents = new(services.Paths);

    public void List(OutputFormat format)
    {
        var entries = Entries("list");
        var table = new TextTable("KIND", "ARCHIVED AT", "MB", "PATH");
        var items = new JsonArray();
        foreach (var entry in entries)
        {
            table.Add(entry.Kind, Time(entry), Megabytes.Of(entry.Bytes), services.Paths.OnNode(entry.Path));
            items.Add(
                (JsonNode)
                    new JsonObject
                    {
                        ["kind"] = entry.Kind,
                        ["archivedAt"] = Time(entry),
                        ["bytes"] = entry.Bytes,
                        ["path"] = services.Paths.OnNode(entry.Path),
                    }
            );
        }

        if (format == OutputFormat.Table)
            table.Write(services.Console.Out);
        else
            ResultWriter.Write(services.Console.Out, format, new JsonObject { ["items"] = items });
    }

    /// <param name="rule">Selects the entries to keep.</param>
    /// <param name="dryRun">Only prints the entries that would be removed.</param>
    public void Prune(ArchiveRetention rule, bool dryRun)
    {
        var entries = Entries("prune");
        using var only = dryRun ? null : NodeOperationLock.Take(services.Paths);
        if (!dryRun)
            Attempt(_contents.FinishRemovals, "a leftover of an earlier removal");
        var hasData = new DataDirectoryValidator(services.Paths.EtcdDataDirectory).HasLog;
        var gone = ArchivePrunePlanner.Remove(entries, rule, hasData, services.Time.GetUtcNow());
        foreach (var entry in gone)
        {
            if (!dryRun)
                Attempt(() => _contents.Remove(entry), entry.Path);
            services.Console.Out.WriteLine(
                $"{(dryRun ? "would remove" : "removed")} {services.Paths.OnNode(entry.Path)} ({Megabytes.Of(entry.Bytes)} MB)"
            );
        }

        var freed = Megabytes.Of(gone.Sum(entry => entry.Bytes));
        services.Console.Error.WriteLine($"{gone.Count} of {entries.Count} {(dryRun ? "would be removed" : "removed")}, {freed} MB");
        if (!hasData && entries.Any(entry => entry.HoldsData))
        {
            services.Console.Error.WriteLine(
                $"{services.Paths.OnNode(services.Paths.EtcdDataDirectory)} holds no etcd data: "
                    + $"archived etcd data may be the only copy and is kept"
            );
        }
    }

    private IReadOnlyList<ArchivedEntry> Entries(string verb)
    {
        if (!services.Host.IsRoot)
        {
            throw new CpctlException(
                ExitCode.Failed,
                $"can't {verb} the archive",
                "not running as root",
                "Run the same command with sudo."
            );
        }
        try
        {
            return _contents.List();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new CpctlException(
                ExitCode.Failed,
                "the archive can't be read",
                e.Message,
                "Check the disk and the permissions, then run the same command again.",
                e
            );
        }
    }

    private static void Attempt(Action remove, string what)
    {
        try
        {
            remove();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new CpctlException(
                ExitCode.Failed,
                $"{what} can't be removed",
                e.Message,
                "Check the disk and the permissions, then run the same command again: it continues with the remaining entries.",
                e
            );
        }
    }

    private static string Time(ArchivedEntry entry) => Rfc3339.Seconds(entry.Time);
}
