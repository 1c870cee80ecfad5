using System.Text;
using Cpctl.Machines.Configuration;
using Cpctl.NodeLocal;

namespace Cpctl.Machines.Service;

/// <summary>
/// Writes the files of a machine configuration without losing data. It saves the machine's original of each file, and restores it when the
/// configuration no longer lists the file. It also saves the content that its latest write replaced.
/// </summary>
internal sealed class FileReconciler(NodePaths paths, MachineChangeLog ledger, HostCommandRunner programs)
{
    private string? _root;

    public bool NeedsReboot => ledger.Entries.AtBoot.Any(file => file.Value != BootPart(file.Key));

    public async Task<IReadOnlyList<MachineConfigDifference>> CompareAsync(MachineConfiguration wanted, CancellationToken cancellationToken)
    {
        var files = DesiredFileListBuilder.Of(wanted, Own);
        var changes = ledger
            .Entries.Files.Keys.Except(files.Select(file => file.Path), StringComparer.Ordinal)
            .Select(path => new MachineConfigDifference($"{path} is no longer configured", () => ReleaseAsync(path, cancellationToken)))
            .ToList();
        foreach (var file in files)
        {
            if (await DifferenceAsync(file, cancellationToken) is { } difference)
                changes.Add(new($"{file.Path} {difference}", () => WriteAsync(file, cancellationToken)));
            else if (!file.Effects.IsSame(ledger.Entries.Files.GetValueOrDefault(file.Path)))
                changes.Add(new($"{file.Path} is not managed yet", () => AdoptAsync(file, cancellationToken)));
        }

        return changes;
    }

    private static byte[]? Read(string file)
    {
        try
        {
            return File.Exists(file) ? File.ReadAllBytes(file) : null;
        }
        catch (IOException e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return null; // A dangling symbolic link.
        }
    }

    private static bool IsSame(byte[]? one, byte[]? other) => one is null || other is null ? one == other : one.SequenceEqual(other);

    private string Original(string path) => Path.Join(paths.MachineDirectory, "original", path);

    private string BootPart(string path) => DesiredFileListBuilder.BootPart(path, Read(paths.At(path)));

    private string? Own(string path) => OwnContent(path) is { } content ? Encoding.UTF8.GetString(content) : null;

    /// <summary>A file's content from before cpctl managed it. A symlink is resolved from its original directory.</summary>
    private byte[]? OwnContent(string path) =>
        !ledger.Entries.Files.ContainsKey(path) ? Read(paths.At(path))
        : new FileInfo(Original(path)).LinkTarget is { } target ? Read(Path.Combine(Path.GetDirectoryName(paths.At(path))!, target))
        : Read(Original(path));

    private async Task<string?> DifferenceAsync(DesiredFile file, CancellationToken cancellationToken)
    {
        var path = paths.At(file.Path);
        if (Read(path) is not { } content)
            return "is missing";
        if (!IsSame(content, file.Content))
            return "has other content";
        if (file.Mode is not { } mode)
            return null;
        if (File.GetUnixFileMode(path) != mode)
            return $"has mode 0{Convert.ToString((int)File.GetUnixFileMode(path), 8)}";

        var (owner, wanted) = (await OwnerAsync(path, cancellationToken), await WantedOwnerAsync(file, cancellationToken));
        return owner.Contains(wanted, StringComparer.Ordinal) ? null : $"belongs to {owner[0]}";
    }

    private async Task<string> WantedOwnerAsync(DesiredFile file, CancellationToken cancellationToken) =>
        file.Owner ?? (_root ??= (await OwnerAsync(paths.MachineDirectory, cancellationToken))[^1]);

    /// <summary>The file's owner and group in every combination of names and ids, with the numeric form last.</summary>
    private async Task<string[]> OwnerAsync(string file, CancellationToken cancellationToken) =>
        (await programs.RunAsync(["stat", "--dereference", "--printf=%U:%G %U:%g %u:%G %u:%g", file], cancellationToken)).Split(' ');

    private async Task AdoptAsync(DesiredFile file, CancellationToken cancellationToken)
    {
        if (Directory.Exists(paths.At(file.Path)))
            throw new MachineException($"{file.Path} is a directory");

        if (!ledger.Entries.Files.ContainsKey(file.Path))
            await CopyAsync(paths.At(file.Path), Original(file.Path), cancellationToken);
        ledger.Update(entries => entries.Files[file.Path] = file.Effects);
    }

    private async Task WriteAsync(DesiredFile file, CancellationToken cancellationToken)
    {
        await AdoptAsync(file, cancellationToken);
        await PrepareAsync(file.Path, file.Content, cancellationToken);
        var path = paths.At(file.Path);
        await AtomicFile.WriteAsync(
            path,
            file.Mode ?? (Read(path) is null ? FileModes.Secret : File.GetUnixFileMode(path)),
            stream => stream.WriteAsync(file.Content, cancellationToken).AsTask(),
            async temporary =>
                await programs.RunAsync(["chown", await WantedOwnerAsync(file, cancellationToken), temporary], cancellationToken)
        );
    }

    private async Task ReleaseAsync(string path, CancellationToken cancellationToken)
    {
        await PrepareAsync(path, OwnContent(path), cancellationToken);
        await CopyAsync(Original(path), paths.At(path), cancellationToken);
        TemporaryFiles.DeleteOf(paths.At(path));
        ledger.Update(entries => entries.Files.Remove(path));
    }

    /// <summary>
    /// Saves the current content and records the required restarts before a file changes, so that an interruption loses neither.
    /// </summary>
    private async Task PrepareAsync(string path, byte[]? next, CancellationToken cancellationToken)
    {
        if (IsSame(Read(paths.At(path)), next))
            return;

        await CopyAsync(paths.At(path), Path.Join(paths.MachineDirectory, "replaced", path), cancellationToken);
        ledger.Update(entries =>
        {
            entries.Restarts.UnionWith(entries.Files[path].Restart);
            if (entries.Files[path].Reboot)
                entries.AtBoot.TryAdd(path, BootPart(path));
        });
    }

    /// <summary>Copies a file with its owner and SELinux labels, or a symlink as such. A missing source deletes the target.</summary>
    private async Task CopyAsync(string source, string target, CancellationToken cancellationToken)
    {
        if (!File.Exists(source))
        {
            if (File.Exists(target))
                File.Delete(target);
            return;
        }

        var directory = Path.GetDirectoryName(target)!;
        var temporary = Path.Combine(directory, $".{Path.GetFileName(target)}.cpctl");
        DirectoryCreator.Ensure(directory);
        await programs.RunAsync(["cp", "--archive", "--remove-destination", "--no-target-directory", source, temporary], cancellationToken);
        if (new FileInfo(temporary).LinkTarget is null)
            await programs.RunAsync(["sync", temporary], cancellationToken);
        File.Move(temporary, target, overwrite: true);
        await programs.RunAsync(["sync", directory], cancellationToken);
    }
}
