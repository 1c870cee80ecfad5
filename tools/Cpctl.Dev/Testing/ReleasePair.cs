namespace Cpctl.Dev.Testing;

/// <summary>Binaries of a Kubernetes release and of the etcd that it runs with.</summary>
/// <param name="Name">The name of the pair's folder.</param>
/// <param name="Kubernetes">The folder to pass as KUBE_BIN_DIR.</param>
/// <param name="Etcd">The folder to pass as ETCD_BIN_DIR.</param>
/// <param name="OlderEtcd">The etcd folder that upgrade tests start from; null for Debian's package of the previous minor version.</param>
internal sealed record ReleasePair(string Name, string Kubernetes, string Etcd, string? OlderEtcd)
{
    public const string Layout =
        "DIR/NAME/kubernetes, DIR/NAME/etcd and, unless they are packaged, DIR/NAME/older-etcd and older-kubernetes";

    /// <summary>The Kubernetes that upgrade tests begin with; null for the packaged minor version before.</summary>
    public string? OlderKubernetes { get; init; }

    /// <summary>Finds the pairs of Kubernetes and etcd binaries in the subfolders of a folder, ordered by name.</summary>
    /// <exception cref="InvalidOperationException">The folder has no pairs, or a pair lacks a binary.</exception>
    public static IReadOnlyList<ReleasePair> Find(string folder)
    {
        var pairs = Directory.Exists(folder) ? Directory.GetDirectories(folder).Order(StringComparer.Ordinal).Select(Read).ToArray() : [];
        return pairs.Length > 0
            ? pairs
            : throw new InvalidOperationException($"{folder} has no releases. Put their binaries into {Layout}.");
    }

    private static ReleasePair Read(string folder)
    {
        var older = Path.Combine(folder, "older-etcd");
        return new ReleasePair(
            Path.GetFileName(folder),
            With("kubelet", "kubernetes"),
            With("etcd", "etcd"),
            Directory.Exists(older) ? With("etcd", "older-etcd") : null
        )
        {
            OlderKubernetes = Directory.Exists(Path.Combine(folder, "older-kubernetes")) ? With("kubelet", "older-kubernetes") : null,
        };

        string With(string program, string name) =>
            File.Exists(Path.Combine(folder, name, program))
                ? Path.Combine(folder, name)
                : throw new InvalidOperationException(
                    $"{Path.Combine(folder, name)} has no {program}. Put the binaries of each pair into {Layout}."
                );
    }
}
