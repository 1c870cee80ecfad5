using System.Text;
using Cpctl.Api.Contract.Resources;
using Cpctl.Machines.Configuration;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;

namespace Cpctl.Machines.Service;

/// <summary>Checks that the running containerd uses the pool's settings, because it silently ignores many.</summary>
internal sealed class ContainerdSettingsCheck(NodePaths paths, HostCommandRunner programs)
{
    private (string Process, bool IsContainerd1)? _release;

    /// <returns>Always an empty list: cpctl can't fix a setting that containerd ignores, so this method throws instead.</returns>
    /// <exception cref="MachineException">A setting has no effect.</exception>
    public async Task<IReadOnlyList<MachineConfigDifference>> CompareAsync(MachineConfiguration wanted, CancellationToken cancellationToken)
    {
        if (wanted.Spec.Containerd is not { } spec)
            return [];

        var process = (
            await programs.RunAsync(["systemctl", "show", "--property=MainPID", "--value", Systemd.Containerd], cancellationToken)
        ).Trim();
        if (process is "0" || Read($"/proc/{process}/cmdline")?.Split('\0') is not [{ Length: > 0 } program, .. var arguments])
            return [];

        if (ContainerdCommandLine.OtherConfig(arguments) is { } other && new FileInfo(paths.At(other)).LinkTarget != ContainerdConfig.Path)
        {
            throw new MachineException(
                $"containerd reads {other}, and ignores the pool's settings in {ContainerdConfig.Path}; "
                    + ContainerdCommandLine.HowToLeave(other)
            );
        }

        if (_release?.Process != process)
        {
            // Parse "containerd github.com/containerd/containerd 1.7.24~ds1 1.7.24~ds1-6" or "containerd containerd.io v2.2.0 1c4457e".
            var version = (await programs.TryAsync([program, "--version"], cancellationToken)).Output.Split(' ').ElementAtOrDefault(2);
            _release = (process, version?.TrimStart('v') is ['1', '.', ..]);
        }

        return Problem(spec, _release!.Value.IsContainerd1) is { } problem ? throw new MachineException(problem) : [];
    }

    private string? Problem(ContainerdSpec spec, bool isContainerd1)
    {
        List<string> files = [ContainerdConfig.Path];
        for (var i = 0; i < files.Count; i++)
        {
            var (file, text) = (files[i], Read(files[i]) ?? "");
            if (i == 0 && ContainerdConfig.Ignored(text, spec, isContainerd1) is { } ignored)
                return ignored;

            if (i > 0 && ContainerdConfig.Overridden(text, spec, isContainerd1) is { } setting)
            {
                return $"containerd imports {file}, which overrides {setting}"
                    + (isContainerd1 ? " (containerd 1 takes a plugin's whole section from an imported file)" : "")
                    + "; move that file's settings to containerd.config, and empty it";
            }

            files.AddRange([
                .. ContainerdConfig.Imports(text).SelectMany(import => Expand(file, import)).Except(files, StringComparer.Ordinal),
            ]);
        }

        return null;
    }

    /// <summary>Lists the files that match a containerd import, which may be relative to the importing file and have wildcards.</summary>
    private IEnumerable<string> Expand(string importer, string import) =>
        Path.GetFullPath(import, Path.GetDirectoryName(importer)!)
            .Split('/', StringSplitOptions.RemoveEmptyEntries)
            .Aggregate<string, IEnumerable<string>>(["/"], (parents, part) => parents.SelectMany(parent => Children(parent, part)));

    private IEnumerable<string> Children(string parent, string pattern) =>
        Directory.Exists(paths.At(parent))
            ? Directory
                .EnumerateFileSystemEntries(paths.At(parent), pattern)
                .Select(entry => Path.Join(parent, Path.GetFileName(entry)))
                .Order(StringComparer.Ordinal)
            : [];

    private string? Read(string file) => File.Exists(paths.At(file)) ? Encoding.UTF8.GetString(File.ReadAllBytes(paths.At(file))) : null;
}
