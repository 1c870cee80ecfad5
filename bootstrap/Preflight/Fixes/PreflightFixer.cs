using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;

namespace Cpctl.Bootstrap.Preflight.Fixes;

/// <summary>
/// Applies a <see cref="FixPlan"/>. If a step fails, the others still run, and its check reports the problem again.
/// </summary>
public sealed class PreflightFixer(IHost host, TimeProvider time)
{
    /// <returns>What would be changed.</returns>
    public async Task<IReadOnlyList<string>> PreviewAsync(PreflightInput subject, CancellationToken cancellationToken) =>
        [.. (await FixPlan.OfAsync(subject, host, cancellationToken)).Select(step => $"{step.Check}: {step.Text}")];

    /// <returns>What was changed, and what could not be.</returns>
    public async Task<IReadOnlyList<string>> RunAsync(PreflightInput subject, CancellationToken cancellationToken)
    {
        var done = new List<string>();
        foreach (var step in await FixPlan.OfAsync(subject, host, cancellationToken))
        {
            var error = await TryAsync(step, subject.Paths, cancellationToken);
            done.Add(error is null ? $"{step.Check}: {step.Text}" : $"{step.Check}: could not {step.Text}: {error}");
        }

        return done;
    }

    private async Task<string?> TryAsync(FixStep step, NodePaths paths, CancellationToken cancellationToken)
    {
        try
        {
            switch (step)
            {
                case FixStep.Run run:
                    if (host.FindProgram(run.Program) is not { } program)
                        return $"{run.Program} is not installed";
                    var result = await ProgramRunResult.RunAsync(program, run.Arguments, cancellationToken);
                    return result.ExitCode == 0 ? null : result.Error.Trim();
                case FixStep.WriteFile write:
                    AtomicFile.Write(paths.At(write.Path), write.Content, FileModes.Public);
                    return null;
                case FixStep.SetSysctl set:
                    await File.WriteAllTextAsync(KernelSettings.FileOf(paths, set.Setting.Name), set.Setting.Value, cancellationToken);
                    return null;
                case FixStep.MoveFileToArchive aside:
                    new NodeFileArchiver(paths, time).Move(paths.At(aside.Path));
                    return null;
                default:
                    throw new InvalidOperationException($"unknown step {step}");
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return e.Message;
        }
    }
}
