using System.CommandLine;
using Cpctl.Cli.Options;
using Cpctl.Recovery.ObjectRestore;
using Cpctl.Recovery.Objects;
using Cpctl.Recovery.PointsInTime;

namespace Cpctl.Cli.Restore;

/// <summary>The options that <c>cpctl restore objects</c> and <c>cpctl undelete</c> share.</summary>
internal sealed class ObjectRestoreOptions(Command command)
{
    private readonly Option<bool> _dependencies = command.AddFlag("--with-dependencies", "Add missing objects that these need or own.");
    private readonly Option<bool> _overwrite = command.AddFlag("--overwrite", "Replace existing objects that differ from the backup.");
    private readonly Option<bool> _dataLoss = command.AddFlag("--allow-data-loss", "Allow writes that can make Kubernetes delete data.");
    private readonly Option<bool> _status = command.AddFlag("--keep-status", "Restore the status of custom resources too.");
    private readonly Option<bool> _created = command.AddFlag("--show-created", "Include the objects that are created in the diff.");
    private readonly Option<bool> _yes = command.AddOption(CommonOptions.Yes());
    private readonly Option<bool> _dryRun = command.AddOption(CommonOptions.DryRun("Show the plan and the differences. Changes nothing."));

    public ObjectRestoreArguments Arguments(ParseResult parsed, BackupSource source, ObjectSelection selection) =>
        new(source, selection, Into: null, parsed.GetValue(_overwrite), parsed.GetValue(_yes), parsed.GetValue(_dryRun))
        {
            WithDependencies = parsed.GetValue(_dependencies),
            AllowDataLoss = parsed.GetValue(_dataLoss),
            KeepStatus = parsed.GetValue(_status),
            ShowCreated = parsed.GetValue(_created),
        };
}
