using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Cpctl.Api.Contract.Configuration;

namespace Cpctl.StaticPods.Rendering;

/// <summary>
/// A numbered version of the control plane's manifests and configuration files. It is stored as an immutable Secret, and as a directory on
/// each node's disk.
/// </summary>
/// <param name="Number">The revision's sequence number, which is never reused, even for the same content.</param>
/// <param name="Content">The files, with placeholders.</param>
/// <param name="ComponentRevisions">
/// For each component, the revision in which its content last changed. Pods that start beside their predecessor are named after it
/// ("kube-apiserver-r3"), so an unchanged component keeps its name and is not restarted.
/// </param>
public sealed record Revision(long Number, RevisionContent Content, IReadOnlyDictionary<string, long> ComponentRevisions)
{
    /// <summary>Numbers <paramref name="content"/> as the successor of <paramref name="previous"/> (null: revision 1).</summary>
    /// <param name="highest">The highest number ever assigned, which matters if revisions have been deleted.</param>
    /// <param name="running">
    /// The revisions that the nodes run; null if unknown or if a node is applying one. If the new revision returns a component to the
    /// content that all nodes still run, that component is not restarted.
    /// </param>
    public static Revision After(Revision? previous, RevisionContent content, long highest = 0, IReadOnlyList<Revision>? running = null)
    {
        var number = Math.Max(previous?.Number ?? 0, highest) + 1;
        var components = content.Components.ToDictionary(
            component => component.Key,
            component =>
                Unchanged(previous, component.Key, component.Value) ?? Everywhere(running, component.Key, component.Value) ?? number,
            StringComparer.Ordinal
        );
        return new(number, content, components);
    }

    /// <summary>The components whose content this revision changes, by name.</summary>
    public IReadOnlyList<string> Changed =>
        [
            .. ComponentRevisions
                .Where(component => component.Value == Number)
                .Select(component => component.Key)
                .Order(StringComparer.Ordinal),
        ];

    private static long? Everywhere(IReadOnlyList<Revision>? running, string component, string hash) =>
        running is { Count: > 0 } && running.Select(revision => Unchanged(revision, component, hash)).Distinct().ToArray() is [{ } same]
            ? same
            : null;

    private static long? Unchanged(Revision? previous, string component, string hash) =>
        previous is not null && previous.Content.Components.TryGetValue(component, out var before) && before == hash
            ? previous.ComponentRevisions[component]
            : null;
}

/// <summary>Everything a revision puts on a node, the same for every node: placeholders stand for what differs.</summary>
public sealed record RevisionContent
{
    private RevisionContent(IReadOnlyList<RevisionFile> files, string hash, IReadOnlyDictionary<string, string> components)
    {
        Files = files;
        Hash = hash;
        Components = components;
    }

    /// <summary>The files, ordered by path.</summary>
    public IReadOnlyList<RevisionFile> Files { get; }

    /// <summary>SHA-256 over every file, in lower-case hex.</summary>
    public string Hash { get; }

    /// <summary>SHA-256 over the files of each component: a component whose hash is unchanged is not restarted.</summary>
    public IReadOnlyDictionary<string, string> Components { get; }

    /// <summary>Orders and hashes <paramref name="files"/>.</summary>
    /// <exception cref="ArgumentException">Two files have one path.</exception>
    public static RevisionContent Of(IEnumerable<RevisionFile> files)
    {
        var ordered = files.OrderBy(file => file.Path, StringComparer.Ordinal).ToArray();
        for (var i = 1; i < ordered.Length; i++)
        {
            if (ordered[i].Path == ordered[i - 1].Path)
                throw new ArgumentException($"two files of the revision are {ordered[i].Path}", nameof(files));
        }

        var components = ordered
            .GroupBy(file => file.Component, StringComparer.Ordinal)
            .OrderBy(group => group.Key, StringComparer.Ordinal)
            .ToDictionary(group => group.Key, HashOf, StringComparer.Ordinal);
        return new(ordered, HashOf(ordered), components);
    }

    /// <summary>Hashes the files. Each part has a length prefix, so different sets of files never give the same input.</summary>
    private static string HashOf(IEnumerable<RevisionFile> files)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var file in files)
        {
            Append(hash, file.Path);
            Append(hash, file.Component);
            Append(hash, file.Text);
        }

        return Convert.ToHexStringLower(hash.GetHashAndReset());
    }

    private static void Append(IncrementalHash hash, string part)
    {
        var bytes = Encoding.UTF8.GetBytes(part);
        Span<byte> length = stackalloc byte[4];
        BinaryPrimitives.WriteInt32BigEndian(length, bytes.Length);
        hash.AppendData(length);
        hash.AppendData(bytes);
    }
}

/// <param name="Path">Absolute path on the node; may hold placeholders until filled.</param>
/// <param name="Component">The component that reads it, one of <see cref="ComponentNames"/>.</param>
/// <param name="Text">The content; may hold placeholders until filled.</param>
public sealed record RevisionFile(string Path, string Component, string Text)
{
    /// <summary>True for a static pod's manifest. The kubelet starts the pod at once, so other files must be written first.</summary>
    public bool IsManifest => Path.StartsWith("/etc/kubernetes/manifests/", StringComparison.Ordinal);

    /// <summary>Finds the file's first line that starts with the prefix, and returns the text after it; null if there is none.</summary>
    internal string? ValueAfter(string prefix) =>
        Text.Split('\n').FirstOrDefault(line => line.StartsWith(prefix, StringComparison.Ordinal))?[prefix.Length..];
}
