using System.Globalization;
using System.Xml.Linq;
using Cpctl.DevCluster;
using Cpctl.DevCluster.Images;
using Cpctl.DevCluster.Packages;
using Cpctl.DevCluster.Processes;
using Cpctl.NodeLocal.Images;

namespace Cpctl.Dev.Releasing;

/// <summary>
/// Builds the files of a release from one commit in a fresh checkout, so that the developer's working tree has no effect. The build is
/// byte-for-byte reproducible with the same SDK, tools and Debian packages.
/// </summary>
internal sealed class Release(ReleaseOptions options, Progress progress, CancellationToken cancellationToken)
{
    /// <returns>The folder with the files.</returns>
    /// <exception cref="InvalidOperationException">The output folder is not empty, or the result is not fit to be published.</exception>
    public async Task<string> MakeAsync()
    {
        if (options.SecretKey is { } key && !File.Exists(key))
            throw new InvalidOperationException($"There is no secret key {key}: `minisign -G -s {key} -p {key}.pub` makes one.");
        var commit = await SourceCommit.ReadAsync(DevPaths.Repository, options.Revision, cancellationToken);
        await Scripts.RunAsync("binaries/release-tools.sh", [], progress, cancellationToken);
        using var work = new ScratchFolder("cpctl-release-");
        var source = work.PathOf("source");
        await RunAsync("git", "clone", "--quiet", "--no-checkout", DevPaths.Repository, source);
        await RunAsync("git", "-C", source, "checkout", "--quiet", "--detach", commit.Id);
        var version = XDocument.Load(Path.Combine(source, "Directory.Build.props")).Descendants("Version").First().Value;
        var output = options.Output ?? Path.Combine(DevPaths.Artifacts, "release", version);
        if (Directory.Exists(output) && Directory.EnumerateFileSystemEntries(output).Any())
            throw new InvalidOperationException($"{output} is not empty: remove what is there, or give another folder with --output.");
        progress.Say($"cpctl {version} of commit {commit.Id[..12]} ({commit.Time.UtcDateTime:yyyy-MM-dd})");

        var files = Directory.CreateDirectory(work.PathOf("files")).FullName;
        await WriteAsync(files, version, source, commit, work.FullName);
        Directory.CreateDirectory(output);
        foreach (var file in Directory.EnumerateFiles(files))
            File.Move(file, Path.Combine(output, Path.GetFileName(file)));
        return output;
    }

    private async Task WriteAsync(string files, string version, string source, SourceCommit commit, string work)
    {
        var programs = new List<PublishedProgram>();
        foreach (var architecture in options.Architectures)
        {
            programs.Add(
                await progress.StepAsync($"publishing for {architecture.Name} (Native AOT, some minutes)", () =>
                    PublishAsync(architecture, source, commit, work)
                )
            );
        }

        var image = Path.Combine(files, $"cpctl-{version}-image.tar");
        var digest = await progress.StepAsync("writing the image", () => WriteImageAsync(programs, version, commit, image));
        var restored = programs.SelectMany(program => program.Packages).DistinctBy(package => package.Purl).ToArray();
        var notices = ThirdPartyNotices.Of(restored, source);
        foreach (var program in programs)
        {
            var content = new PackageContent(version, program.Architecture, program.Path, source, commit)
            {
                Image = (image, digest),
                Notices = notices,
            };
            await progress.StepAsync($"writing packages for {program.Architecture.Name}", () => WritePackagesAsync(content, files));
        }

        await progress.StepAsync("packing the .NET tool", () => PackToolAsync(source, commit, notices, work, files));

        var libraries = programs.SelectMany(program => ImagePackage.ReadAll(program.ImageRoot)).ToArray();
        await File.WriteAllTextAsync(
            Path.Combine(files, $"cpctl-{version}.cdx.json"),
            BillOfMaterials.Of(version, commit, restored, libraries),
            cancellationToken
        );
        var changelog = await File.ReadAllTextAsync(Path.Combine(source, "CHANGELOG.md"), cancellationToken);
        await File.WriteAllTextAsync(Path.Combine(files, "RELEASE-NOTES.md"), ReleaseNotes.Of(changelog, version), cancellationToken);
        await Checksums.WriteAsync(files, cancellationToken);
        if (options.SecretKey is { } key)
        {
            await Signature.SignAsync(
                Path.Combine(files, Checksums.FileName),
                key,
                $"cpctl {version} of commit {commit.Id}",
                cancellationToken
            );
        }
        else
        {
            progress.Say("not signed: give a secret key of minisign with --sign");
        }
    }

    private async Task<PublishedProgram> PublishAsync(MachineArchitecture architecture, string source, SourceCommit commit, string work)
    {
        var folder = Path.Combine(work, architecture.Name);
        await BuildAsync(Path.Combine(source, "tools/binaries/publish-cpctl.sh"), commit, folder, architecture.Name);
        var root = Path.Combine(work, "root-" + architecture.Name);
        await new ImageFactory(progress, cancellationToken).FetchProgramRootAsync(root, architecture);
        return new PublishedProgram(
            architecture,
            Path.Combine(folder, "cpctl"),
            [
                .. RestoredPackage.Read(Path.Combine(folder, "project.assets.json")),
                .. RestoredPackage.OfPage(Path.Combine(source, "overview/page")),
            ],
            root
        );
    }

    private async Task PackToolAsync(string source, SourceCommit commit, string notices, string work, string files)
    {
        // A commit from before the tool has no such script.
        var (script, file) = (Path.Combine(source, "tools/binaries/pack-tool.sh"), Path.Combine(work, "THIRD-PARTY-NOTICES"));
        if (!File.Exists(script))
            return;
        await File.WriteAllTextAsync(file, notices, cancellationToken);
        await BuildAsync(script, commit, files, file);
    }

    /// <summary>Runs a build script with the release's MSBuild properties after its arguments.</summary>
    private async Task BuildAsync(string script, SourceCommit commit, params string[] arguments)
    {
        var builtAt = commit.Time.UtcDateTime.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);
        var build = new Command("bash", [script, .. arguments, $"BuiltAt={builtAt}", $"CpctlImageRepository={options.ImageRepository}"])
        {
            Environment = commit.Environment,
        };
        await build.OutputAsync(cancellationToken);
    }

    private Task<string> WriteImageAsync(IReadOnlyList<PublishedProgram> programs, string version, SourceCommit commit, string file)
    {
        var labels = new Dictionary<string, string>
        {
            ["org.opencontainers.image.title"] = "cpctl",
            ["org.opencontainers.image.version"] = version,
            ["org.opencontainers.image.revision"] = commit.Id,
            ["org.opencontainers.image.licenses"] = "Apache-2.0",
        };
        var name = $"{options.ImageRepository ?? ImageNames.WithoutRegistry}:{version}";
        var recipes = programs.Select(program =>
            ImageFactory.CpctlRecipe(name, program.ImageRoot, program.Path) with
            {
                Architecture = program.Architecture,
                Labels = labels,
                IsCompressed = true,
            }
        );
        return OciArchiveWriter.WriteAsync([.. recipes], file, cancellationToken);
    }

    private async Task WritePackagesAsync(PackageContent content, string files)
    {
        await Tarball.WriteAsync(content, files, cancellationToken);
        await RpmPackage.WriteAsync(content, files, cancellationToken);
        var deb = await DebianPackage.WriteAsync(content, files, cancellationToken);
        var verdict = await new Command("lintian", "--allow-root", "--fail-on", "error", deb).RunAsync(cancellationToken);
        foreach (var line in verdict.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries))
            progress.Say("  " + line);
        verdict.EnsureSuccess();
    }

    private async Task RunAsync(string program, params string[] arguments) =>
        await new Command(program, arguments).OutputAsync(cancellationToken);

    /// <param name="Path">The path of the published binary.</param>
    /// <param name="Packages">The NuGet packages that are compiled into it.</param>
    /// <param name="ImageRoot">The root file system of its image, without the binary.</param>
    private sealed record PublishedProgram(
        MachineArchitecture Architecture,
        string Path,
        IReadOnlyList<RestoredPackage> Packages,
        string ImageRoot
    );
}
