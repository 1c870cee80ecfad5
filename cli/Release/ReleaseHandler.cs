using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Cli.Services;
using Cpctl.Cli.Terminal;
using Cpctl.Updates.Releases;
using Cpctl.Updates.Releases.Publishing;

namespace Cpctl.Cli.Release;

/// <summary><c>cpctl release</c>: publishes a signed index of releases that clusters install automatically.</summary>
internal sealed class ReleaseHandler(CliServices services, string? caFile = null, string? credentials = null)
{
    private TerminalWriter Out => services.Console.Out;

    public Task<int> BuildAsync(
        string file,
        ReleaseIndexEdit edit,
        string? imageRepository,
        bool dryRun,
        CancellationToken cancellationToken
    ) =>
        RunAsync(
            channel => channel.BuildAsync(file, edit, imageRepository, cancellationToken),
            report =>
                Write(
                    dryRun
                        ? $"{file} would be written: {Summary(report.Index)}"
                        : $"{file} is written: {Summary(report.Index)}. Sign it with `cpctl release sign`.",
                    report.Images
                ),
            dryRun
        );

    public Task<int> SignAsync(string file, string key, string? passwordFile, bool dryRun, CancellationToken cancellationToken) =>
        RunAsync(
            channel => channel.SignAsync(file, key, () => KeyPasswordReader.Read(services, passwordFile), cancellationToken),
            signed => Write($"{file} {(dryRun ? "would be" : "is")} signed: {Summary(signed.Index)}\npublic key: {signed.PublicKey}", []),
            dryRun
        );

    public Task<int> VerifyAsync(
        string source,
        IReadOnlyList<string> publicKeys,
        OutputFormat format,
        CancellationToken cancellationToken
    ) =>
        RunAsync(
            channel => channel.VerifyAsync(source, publicKeys, cancellationToken),
            report =>
            {
                if (format == OutputFormat.Table)
                    Write($"{source} is valid: {Summary(report.Index)}", report.Images, report.Index);
                else
                    ResultWriter.Write(Out, format, report.Index, ApiJson.Default.ReleaseIndex);
            }
        );

    public Task<int> PublishAsync(PublishRequest request, CancellationToken cancellationToken) =>
        RunAsync(
            channel => channel.PublishAsync(request, image => services.Console.Error.WriteLine($"copying {image}"), cancellationToken),
            report =>
            {
                var state =
                    report.WasThere ? "already has"
                    : request.IsDryRun ? "would get"
                    : "now has";
                var images = report.Images.Count == 0 ? ". No images are copied." : "";
                Write($"{request.Target} {state} the index: {Summary(report.Index)}{images}", report.Images);
            }
        );

    private static string Summary(ReleaseIndex index) => $"sequence {index.Sequence}, expires {Rfc3339.Seconds(index.Expires!.Value)}";

    private async Task<int> RunAsync<T>(Func<ReleasePublisher, Task<T>> work, Action<T> write, bool dryRun = false)
    {
        T result;
        try
        {
            using var channel = new ReleasePublisher(caFile, credentials, services.Time) { IsDryRun = dryRun };
            result = await work(channel);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            var code = e is FileNotFoundException or DirectoryNotFoundException ? ExitCode.BadInput : ExitCode.Failed;
            throw new CpctlException(code, "a file can't be used", e.Message, "Check the path, your rights and the free space.", e);
        }

        write(result);
        return (int)ExitCode.Done;
    }

    private void Write(string summary, IReadOnlyList<ReleaseImageReport> images, ReleaseIndex? index = null)
    {
        Out.WriteLine(UrlPasswordRedactor.Hide(summary));
        if (index is not null)
        {
            var releases = new TextTable("RELEASE", "KUBERNETES", "ETCD", "CPCTL", "CHANNELS", "PUBLISHED", "WITHDRAWN");
            foreach (var one in index.Releases)
            {
                releases.Add(
                    one.Name,
                    one.Kubernetes,
                    one.Etcd,
                    one.Cpctl,
                    string.Join(", ", one.Channels),
                    Rfc3339.Seconds(one.Published!.Value),
                    one.Withdrawn
                );
            }

            releases.WriteSection(Out);
        }

        if (images.Count == 0)
            return;
        var table = new TextTable("IMAGE", "SIZE", "PINNED", "DIGEST");
        foreach (var image in images)
        {
            if (image.Digest is null)
                table.Add(image.Name, null, null, "left out: the source does not have it");
            else
                table.Add(image.Name, $"{Math.Ceiling(image.Bytes / 1e6)} MB", image.IsPinned ? "yes" : "no", image.Digest);
        }

        table.WriteSection(Out);
    }
}
