using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Encodings.Web;
using System.Text.Json;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient.Access;
using Cpctl.KubeClient.Proxies;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Registries;
using Cpctl.Updates.Releases.Oci;

namespace Cpctl.Updates.Releases.Publishing;

/// <summary>
/// A publisher's operations on a release index. Methods throw <see cref="CpctlException"/>, or the usual file system exceptions.
/// </summary>
public sealed class ReleasePublisher : IDisposable
{
    private readonly ReleaseHttpClient _remote;
    private readonly TimeProvider _time;

    /// <param name="caFile">A PEM file of CAs to trust in addition to the system's; null for none.</param>
    /// <param name="credentialsFile">In the format of Docker's config.json; null for none.</param>
    public ReleasePublisher(string? caFile, string? credentialsFile, TimeProvider time)
    {
        var credentials = credentialsFile is null ? null : DockerConfigCredentials.Read(credentialsFile, withHelpers: true);
        _remote = new ReleaseHttpClient(caFile is null ? null : Trust(caFile), credentials, ProxySelector.OfProcess, time);
        _time = time;
    }

    /// <summary>Makes <see cref="BuildAsync"/> and <see cref="SignAsync"/> do everything but write their file.</summary>
    public bool IsDryRun { get; init; }

    public void Dispose() => _remote.Dispose();

    /// <summary>Creates or edits an index file.</summary>
    /// <param name="file">The index.</param>
    /// <param name="imageRepository">Where to look up the image digests that the edit does not give; null to look up none.</param>
    public async Task<ReleaseCommandResult> BuildAsync(
        string file,
        ReleaseIndexEdit edit,
        string? imageRepository,
        CancellationToken cancellationToken
    )
    {
        var present = await new FileReleaseIndexLocation(file).ReadAsync(cancellationToken);
        if (present is null && edit.Release is null)
        {
            throw new CpctlException(
                ExitCode.BadInput,
                $"{file} is not changed",
                "there is no such file",
                "Check the path. A first index needs --kubernetes and --etcd."
            );
        }

        var index = Apply(edit);
        IReadOnlyList<ReleaseImageReport> images = [];
        if (imageRepository is not null && edit.Release is { } given)
        {
            // Take cpctl's version from the edited index: re-adding a release without that version keeps the earlier value.
            var release = given with { Cpctl = index.Releases.Single(one => one.Name == given.Name).Cpctl };
            var found = await ResolvedReleaseImage.FindAsync(
                ReleaseImage.Of(release),
                _remote.Registry(imageRepository),
                cancellationToken
            );
            var pins = found
                .Where(image => image.Report.Digest is not null)
                .Select(image => $"{image.Image.Component}@{image.Report.Digest}");
            index = Apply(edit with { Release = release with { Images = [.. pins] } });
            images = [.. found.Select(image => image.Report with { IsPinned = true })];
        }

        if (!IsDryRun)
            AtomicFile.Write(file, Json(index), FileModes.Public);
        return new(index, images);

        ReleaseIndex Apply(ReleaseIndexEdit change) =>
            Explained(
                () => change.Apply(present is null ? null : ReleaseIndexParser.Read(present.Content), _time.GetUtcNow()),
                ExitCode.BadInput,
                $"{file} is not written",
                "Correct the file or the options: no cluster would accept it."
            );
    }

    /// <summary>Signs a release index, and writes the signature beside the index file.</summary>
    /// <param name="file">The index.</param>
    /// <param name="keyFile">A secret key of minisign.</param>
    /// <param name="password">Called only if the key is encrypted.</param>
    /// <returns>The index, and the key as in spec.updates.publicKeys.</returns>
    public async Task<(ReleaseIndex Index, string PublicKey)> SignAsync(
        string file,
        string keyFile,
        Func<string> password,
        CancellationToken cancellationToken
    )
    {
        var place = new FileReleaseIndexLocation(file);
        var content = (await place.ReadAsync(cancellationToken) ?? throw Missing(file)).Content;
        var index = Explained(
            () => SignedReleaseIndex.Usable(content, _time.GetUtcNow()),
            ExitCode.BadInput,
            $"{file} is not signed",
            "Make or renew the index with `cpctl release build`."
        );
        var text = await File.ReadAllTextAsync(keyFile, cancellationToken);
        var key = Explained(
            () => MinisignSecretKey.Open(text, password),
            ExitCode.BadInput,
            $"{keyFile} can't be used",
            "Give the secret key that `minisign -G` made, and its password."
        );
        var signature = MinisignSignature.Of(content, $"index of releases, sequence {index.Sequence}", key);
        if (!IsDryRun)
            AtomicFile.Write(place.SignaturePath, signature.Text, FileModes.Public);
        return (index, key.Public.Text);
    }

    /// <summary>
    /// Verifies a release index as a cluster's operator would. If the source is an archive, also verifies the full content of its images.
    /// </summary>
    public async Task<ReleaseCommandResult> VerifyAsync(
        string source,
        IReadOnlyList<string> publicKeys,
        CancellationToken cancellationToken
    )
    {
        var place = PlaceOf(source, isDirectory: Directory.Exists(source));
        var (_, index) = await OpenAsync(source, place, publicKeys, cancellationToken);
        if (place is not ReleaseArchiveReader archive)
            return new(index, []);
        var releases = PublishRules.Choose(index, archive.Releases);
        var images = await ResolvedReleaseImage.FindAsync(releases.SelectMany(ReleaseImage.Of), archive, cancellationToken);
        foreach (var image in images)
            await image.CopyAsync(target: null, cancellationToken);
        return new(index, [.. images.Select(image => image.Report)]);
    }

    /// <summary>Copies images first and the index last, so that no cluster learns of a release before its images are there.</summary>
    /// <param name="copying">Called with the name of each image before it is copied.</param>
    /// <param name="cancellationToken">Cancels the copy; repeating the request resumes it.</param>
    public async Task<ReleaseCommandResult> PublishAsync(
        PublishRequest request,
        Action<string> copying,
        CancellationToken cancellationToken
    )
    {
        var copiesImages = PublishRules.CopiesImages(request);
        var source = PlaceOf(request.Source, isDirectory: Directory.Exists(request.Source));
        var target = PlaceOf(request.Target, isDirectory: !request.Target.EndsWith(".json", StringComparison.Ordinal), push: true);
        if (target is HttpReleaseIndexLocation)
        {
            throw new CpctlException(
                ExitCode.BadInput,
                $"{request.Target} can't be written",
                "a web server only gives files",
                "Publish to the directory that it serves."
            );
        }

        var mirror = copiesImages && target is IWritableReleaseIndexLocation ? _remote.Registry(request.ImagesTo!, push: true) : null;
        var (signed, index) = await OpenAsync(request.Source, source, request.PublicKeys, cancellationToken);
        var wasThere = await IsThereAsync();

        var archive = request.ImagesFrom is null ? source as ReleaseArchiveReader : null;
        var releases = PublishRules.Choose(index, request.Releases.Count == 0 && archive is not null ? archive.Releases : request.Releases);
        var images = copiesImages
            ? await ResolvedReleaseImage.FindAsync(
                releases.SelectMany(ReleaseImage.Of),
                (IImageSource?)archive ?? _remote.Registry(request.ImagesFrom!),
                cancellationToken
            )
            : [];
        var report = new ReleaseCommandResult(
            index,
            [.. images.Select(image => image.Report)],
            wasThere && target is IWritableReleaseIndexLocation
        );
        if (request.IsDryRun)
            return report;

        if (target is IWritableReleaseIndexLocation place)
        {
            if (mirror is not null)
                await CopyAsync(mirror);
            // Check the target again, because somebody else may have published while the images were copied.
            if (!(copiesImages ? await IsThereAsync() : wasThere))
                await place.WriteAsync(signed, cancellationToken);
        }
        else
        {
            var repository = request.ImagesTo ?? request.ImagesFrom ?? archive!.Repository;
            await ReleaseArchiveWriter.WriteAsync(
                request.Target,
                signed,
                releases.Select(release => release.Name),
                repository,
                CopyAsync,
                cancellationToken
            );
        }

        return report;

        async Task<bool> IsThereAsync() =>
            PublishRules.CheckReplacement(request.Target, await target.ReadAsync(cancellationToken), signed, index.Sequence);

        async Task CopyAsync(IImageTarget to)
        {
            foreach (var image in images.Where(image => image.Manifests.Count > 0))
            {
                copying(image.Report.Name);
                await image.CopyAsync(to, cancellationToken);
            }
        }
    }

    private IReleaseIndexLocation PlaceOf(string address, bool isDirectory, bool push = false) =>
        PublishRules.IsRemote(address) ? _remote.IndexAt(address, push)
        : PublishRules.IsArchive(address) ? new ReleaseArchiveReader(address)
        : new FileReleaseIndexLocation(isDirectory ? Path.Combine(address, SignedReleaseIndex.FileName) : address);

    private async Task<(SignedReleaseIndex Signed, ReleaseIndex Index)> OpenAsync(
        string source,
        IReleaseIndexLocation place,
        IReadOnlyList<string> publicKeys,
        CancellationToken cancellationToken
    )
    {
        foreach (var key in publicKeys)
        {
            Explained(
                () => MinisignPublicKey.Parse(key),
                ExitCode.BadInput,
                "--public-key can't be used",
                "Give the second line of the public key file."
            );
        }

        var signed = await place.ReadAsync(cancellationToken) ?? throw Missing(source);
        var index = Explained(
            () => signed.Open(publicKeys, seen: null, _time.GetUtcNow()),
            ExitCode.Refused,
            $"operators refuse {source}",
            "Check the public key. The publisher makes a valid index with `cpctl release build` and `cpctl release sign`."
        );
        return (signed, index);
    }

    /// <summary>Writes indented JSON, because people review the index before they sign it.</summary>
    private static byte[] Json(ReleaseIndex index)
    {
        using var buffer = new MemoryStream();
        using (var writer = new Utf8JsonWriter(buffer, new() { Indented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping }))
            JsonSerializer.Serialize(writer, index, ApiJson.Default.ReleaseIndex);
        return [.. buffer.ToArray(), (byte)'\n'];
    }

    private static TrustAnchors Trust(string caFile)
    {
        var authorities = new X509Certificate2Collection();
        try
        {
            authorities.ImportFromPemFile(caFile);
            if (authorities.Count == 0)
                throw new CryptographicException("it contains no certificate");
        }
        catch (CryptographicException e)
        {
            throw new CpctlException(
                ExitCode.BadInput,
                $"{caFile} can't be used",
                e.Message,
                "Give the CA's certificate as a PEM file.",
                e
            );
        }

        return TrustAnchors.OfSystem().With(authorities);
    }

    private static CpctlException Missing(string source) =>
        new(ExitCode.BadInput, $"{source} can't be read", "there is no index", "Check the path or the address.");

    private static T Explained<T>(Func<T> work, ExitCode code, string what, string remedy)
    {
        try
        {
            return work();
        }
        catch (InvalidDataException e)
        {
            throw new CpctlException(code, what, e.Message, remedy, e);
        }
    }
}
