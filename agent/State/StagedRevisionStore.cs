using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.RevisionStorage;

namespace Cpctl.Agent.State;

/// <summary>
/// Stores revisions on this node's disk, each as published (revision.json) and as files rendered with this node's values. An unchanged
/// component keeps its rendered files, so that it does not restart merely because a new cpctl version renders them differently.
/// </summary>
internal sealed class StagedRevisionStore(NodePaths paths, NodeIdentity node)
{
    /// <summary>How many of the newest revisions stay on disk. That is enough for troubleshooting; the API has all of them.</summary>
    private const int Kept = 10;

    private const string IndexName = "staged.json";

    private readonly RevisionsOnDisk _sources = new(paths);

    /// <summary>Caches the last loaded revision, which is requested several times a second.</summary>
    private TargetRevision? _loaded;

    /// <summary>The numbers of the revisions' directories, newest first.</summary>
    public static IReadOnlyList<long> Numbers(NodePaths paths) =>
        [
            .. (Directory.Exists(paths.RevisionsDirectory) ? Directory.EnumerateDirectories(paths.RevisionsDirectory) : [])
                .Select(directory =>
                    long.TryParse(Path.GetFileName(directory), NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : 0
                )
                .Where(number => number > 0)
                .OrderDescending(),
        ];

    /// <summary>The node for which a revision was staged; null if that is not recorded.</summary>
    /// <exception cref="InvalidDataException">The revision's index is damaged.</exception>
    public static NodeIdentity? NodeOf(NodePaths paths, long number) => ReadIndex(paths, number)?.Node;

    /// <summary>Drops the cached revision, because its files may have been repaired.</summary>
    public void Forget() => _loaded = null;

    /// <summary>
    /// Adds file hashes and the node's identity to a revision's index (staged.json), if an earlier cpctl release wrote the index without
    /// them.
    /// </summary>
    public void CompleteIndex(long number)
    {
        if (ReadIndex(number) is { } index && (index.Hashes is null || index.Node?.IsSameNode(node) != true))
            WriteIndex(number, index, TryLoadFiles(number));
    }

    /// <summary>A staged revision, or null when it is missing or incomplete.</summary>
    /// <exception cref="InvalidDataException">The revision's files are damaged.</exception>
    public TargetRevision? TryLoad(long number) => _loaded?.Number == number ? _loaded : _loaded = Load(number);

    /// <summary>Reads a revision as the operator published it; null if it is not on this node's disk.</summary>
    /// <exception cref="InvalidDataException">The revision's file is damaged.</exception>
    public Revision? ReadSource(long number) => _sources.TryRead(number);

    /// <summary>
    /// Writes a revision's files to this node's disk. Components that are unchanged since <paramref name="previous"/> reuse that revision's
    /// files.
    /// </summary>
    /// <param name="slot">The API server's port. Ignored if the API server is unchanged, because it then keeps its port.</param>
    public void Stage(Revision revision, int slot, long? previous)
    {
        var before = previous is { } number ? ReadSource(number) : null;
        var old = previous is { } staged && before is not null && TryLoad(staged) is not null ? TryLoadFiles(staged) : [];
        var oldSlot = previous is { } p ? ReadIndex(p)?.Slot : null;
        var files = new List<RevisionFile>();
        foreach (
            var component in NodeKubeletFiles.Of(revision.Content.Files, node.Name).GroupBy(file => file.Component, StringComparer.Ordinal)
        )
        {
            var unchanged =
                before?.ComponentRevisions.TryGetValue(component.Key, out var same) == true
                && same == revision.ComponentRevisions[component.Key]
                && old.Any(file => file.Component == component.Key);
            if (unchanged)
            {
                files.AddRange(old.Where(file => file.Component == component.Key));
                slot = component.Key == ComponentNames.ApiServer ? oldSlot ?? slot : slot;
            }
            else
            {
                files.AddRange(
                    component.Select(file => NodePlaceholders.Fill(file, node, slot, revision.ComponentRevisions[component.Key]))
                );
            }
        }

        Write(revision, slot, files);
    }

    /// <summary>Renders the API server's files again for the other of its two ports (slots).</summary>
    /// <exception cref="InvalidDataException">The revision is missing from this node's disk, or damaged.</exception>
    public void Restage(long number, int slot)
    {
        var source = ReadSource(number) ?? throw new InvalidDataException($"revision {number} is not on this node");
        var files = TryLoadFiles(number)
            .Where(file => file.Component != ComponentNames.ApiServer)
            .Concat(
                source
                    .Content.Files.Where(file => file.Component == ComponentNames.ApiServer)
                    .Select(file => NodePlaceholders.Fill(file, node, slot, source.ComponentRevisions[ComponentNames.ApiServer]))
            )
            .ToList();
        Write(source, slot, files);
    }

    /// <summary>Deletes all revisions except the newest ones and those in <paramref name="keep"/>; the API still has them.</summary>
    public void Prune(IReadOnlyCollection<long> keep)
    {
        foreach (var number in Numbers(paths).Skip(Kept).Where(number => !keep.Contains(number)))
            Directory.Delete(paths.Revision(number), recursive: true);
    }

    private TargetRevision? Load(long number)
    {
        if (ReadIndex(number) is not { } index || ReadSource(number) is not { } source)
            return null;

        if (index.Address != node.Addresses)
            index = Readdress(index, source);

        var files = index
            .Components.OrderBy(file => file.Key, StringComparer.Ordinal)
            .Select(file => new RevisionFile(file.Key, file.Value, ReadFile(number, index, file.Key)))
            .ToList();
        return new TargetRevision(
            number,
            index.Slot,
            [.. Order(files.Where(file => file.IsManifest)).Select(file => ToPod(file, source.ComponentRevisions[file.Component]))],
            [.. files.Where(file => !file.IsManifest)]
        );
    }

    /// <summary>
    /// Renders a revision's files on disk again after the node's IP address has changed. If the revision's index records no address, the
    /// files are kept and the current address is recorded.
    /// </summary>
    private StagedRevisionIndex Readdress(StagedRevisionIndex index, Revision source)
    {
        Write(
            source,
            index.Slot,
            index.Address is null ? TryLoadFiles(source.Number) : [.. NodePlaceholders.Fill(source, node, index.Slot)]
        );
        return ReadIndex(source.Number)!;
    }

    private static IEnumerable<RevisionFile> Order(IEnumerable<RevisionFile> manifests)
    {
        var order = ComponentNames.ApplyOrder.ToList();
        return manifests.OrderBy(file => order.IndexOf(file.Component));
    }

    private static DesiredStaticPod ToPod(RevisionFile file, long revision)
    {
        var facts = PodStartRequirements.Read(file.Text);
        return new(file.Component, Path.GetFileNameWithoutExtension(file.Path), revision, file.Text, facts.Images, facts.User)
        {
            ExtraPaths = facts.ExtraPaths,
        };
    }

    private void Write(Revision revision, int slot, List<RevisionFile> files)
    {
        // Delete the index first and write it last: a directory without one counts as absent.
        _loaded = null;
        var directory = paths.Revision(revision.Number);
        DirectoryCreator.Ensure(paths.RevisionsDirectory, FileModes.SecretDirectory);
        DirectoryCreator.Ensure(directory, FileModes.SecretDirectory);
        File.Delete(Path.Combine(directory, IndexName));
        AtomicFile.Write(Path.Combine(directory, RevisionsOnDisk.SourceName), RevisionJson.Write(revision), FileModes.Secret);
        foreach (var file in files)
            AtomicFile.Write(Staged(revision.Number, file.Path), file.Text, FileModes.Secret);

        var index = new StagedRevisionIndex(
            slot,
            files.ToDictionary(file => file.Path, file => file.Component, StringComparer.Ordinal),
            node.Addresses
        );
        WriteIndex(revision.Number, index, files);
    }

    private void WriteIndex(long number, StagedRevisionIndex index, List<RevisionFile> files) =>
        AtomicFile.Write(
            Path.Combine(paths.Revision(number), IndexName),
            JsonSerializer.SerializeToUtf8Bytes(
                index with
                {
                    Node = node,
                    Hashes = files.ToDictionary(file => file.Path, file => Hash(file.Text), StringComparer.Ordinal),
                },
                AgentStateJson.Default.StagedRevisionIndex
            ),
            FileModes.Secret
        );

    /// <summary>Hashes a text without its byte-order mark, which reading a file drops.</summary>
    private static string Hash(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text.TrimStart('\uFEFF'))));

    private string ReadFile(long number, StagedRevisionIndex index, string pathOnNode)
    {
        var path = Staged(number, pathOnNode);
        var text = File.Exists(path) ? File.ReadAllText(path) : throw new InvalidDataException($"{path} is missing");
        return index.Hashes is null || index.Hashes.GetValueOrDefault(pathOnNode) == Hash(text)
            ? text
            : throw new InvalidDataException($"{path} has changed since it was staged");
    }

    private List<RevisionFile> TryLoadFiles(long number) =>
        ReadIndex(number) is { } index
            ? [.. index.Components.Select(file => new RevisionFile(file.Key, file.Value, ReadFile(number, index, file.Key)))]
            : [];

    private StagedRevisionIndex? ReadIndex(long number) => ReadIndex(paths, number);

    private static StagedRevisionIndex? ReadIndex(NodePaths paths, long number)
    {
        var path = Path.Combine(paths.Revision(number), IndexName);
        var index = JsonRecordReader.Load(path, AgentStateJson.Default.StagedRevisionIndex);
        if (index is { Components: null })
            throw new InvalidDataException($"{path} is damaged: it lists no files");

        foreach (var file in index?.Components.Keys ?? [])
            RevisionPathCheck.Check(file);

        return index;
    }

    private string Staged(long number, string pathOnNode) => Path.Combine(paths.Revision(number), pathOnNode.TrimStart('/'));
}

/// <summary>The index (staged.json) of a revision's directory. It is written last, so its presence marks the directory complete.</summary>
/// <param name="Slot">The port its API server was given.</param>
/// <param name="Components">The component of each file, by its path on the node.</param>
/// <param name="Address">The node's addresses for which the files were filled in; null in an index of an older format.</param>
/// <param name="Hashes">The SHA-256 of each file, by its path on the node; null in an index of an older format.</param>
/// <param name="Node">The node for which the files were filled in; null in an index of an older format.</param>
internal sealed record StagedRevisionIndex(
    int Slot,
    IReadOnlyDictionary<string, string> Components,
    string? Address = null,
    IReadOnlyDictionary<string, string>? Hashes = null,
    NodeIdentity? Node = null
);
