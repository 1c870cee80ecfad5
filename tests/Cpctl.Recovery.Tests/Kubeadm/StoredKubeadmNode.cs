using System.Formats.Tar;
using System.IO.Compression;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Bootstrap.Kubeadm;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Tests;
using Cpctl.NodeLocal.Tests.Host;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Recovery.Tests.Kubeadm;

/// <summary>
/// A bundle of format 2, and the node that it holds: kubeadm 1.34.3 on 172.28.0.150 without a shared endpoint, with an intermediate CA
/// that lacks its root, and with encrypted Secrets and ConfigMaps.
/// </summary>
internal sealed class StoredKubeadmNode : IDisposable
{
    private readonly TemporaryNode _folder = new();

    public StoredKubeadmNode()
    {
        var stored = File.OpenRead(Path.Combine(AppContext.BaseDirectory, "Data", "kubeadm-bundle-test-keys-only.tar.gz"));
        using (var packed = new GZipStream(stored, CompressionMode.Decompress))
        using (var bundle = File.Create(Bundle))
            packed.CopyTo(bundle);
        TarFile.ExtractToDirectory(Bundle, _folder.Paths.Root, overwriteFiles: false);
    }

    public static TimeProvider Time => new FakeTimeProvider(new(2027, 1, 1, 0, 0, 0, TimeSpan.Zero));

    public string Bundle => _folder.Paths.At("bundle.tar");

    public string Snapshot => _folder.Paths.At("etcd/snapshot.db");

    public NodePaths Paths => new(_folder.Paths.At("kubeadm"));

    public KubeadmNode Read() => KubeadmNode.TryRead(Paths, new FakeHost { HostName = "k1" })!;

    /// <summary>Changes the pod's spec in a component's manifest.</summary>
    public void Edit(string component, Action<JsonNode> change)
    {
        var pod = KubectlDocumentReader.FirstDocument(File.ReadAllText(Paths.Manifest(component)))!;
        change(pod["spec"]!);
        File.WriteAllText(Paths.Manifest(component), pod.ToJsonString());
    }

    /// <summary>Puts flags in place of those with the same names. A flag that ends in "=" is removed.</summary>
    public void SetFlags(string component, params string[] flags) => Edit(component, spec =>
        {
            var command = spec["containers"]![0]!["command"]!.AsArray();
            command.RemoveAll(word => flags.Any(flag => $"{word}".Split('=')[0] == flag.Split('=')[0]));
            foreach (var flag in flags.Where(flag => !flag.EndsWith('=')))
                command.Add((JsonNode)flag);
        });

    public void Mount(string component, string name, string host, string? inside = null) => Edit(component, spec =>
        {
            spec["volumes"]!.AsArray().Add(JsonNode.Parse($$"""{"name": "{{name}}", "hostPath": {"path": "{{host}}"} }"""));
            var mount = JsonNode.Parse($$"""{"name": "{{name}}", "mountPath": "{{inside ?? host}}"}""");
            spec["containers"]![0]!["volumeMounts"]!.AsArray().Add(mount);
        });

    public void Write(string path, string content) => TemporaryNode.Write(Paths.At(path), content);

    public void Dispose() => _folder.Dispose();
}
