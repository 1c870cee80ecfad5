using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Tests;

namespace Cpctl.TestSupport;

/// <summary>The files of a sound kubeadm node, with the names and flags that kubeadm 1.20 and 1.34 write.</summary>
internal sealed class KubeadmFolder : IDisposable
{
    public const string Pki = "/etc/kubernetes/pki";

    private readonly Dictionary<string, X509Certificate2> _authorities = [];
    private readonly DateTimeOffset _now;

    public KubeadmFolder(DateTimeOffset now)
    {
        _now = now;
        foreach (var name in new[] { "ca", "front-proxy-ca", "etcd/ca" })
            WriteAuthority(name, daysLeft: 3000);

        foreach (var name in new[] { "apiserver", "apiserver-kubelet-client" })
            WriteLeaf(name, "ca");

        foreach (var name in new[] { "apiserver-etcd-client", "etcd/server", "etcd/peer", "etcd/healthcheck-client" })
            WriteLeaf(name, "etcd/ca");

        WriteLeaf("front-proxy-client", "front-proxy-ca");
        foreach (var name in new[] { "admin", "controller-manager", "scheduler", "kubelet" })
            WriteKubeconfig(name);

        WriteEncryption("[{resources: [secrets], providers: [{aescbc: {keys: []}}, {identity: {}}]}]");
        WriteManifest("kube-apiserver", $"--encryption-provider-config={Pki}/encryption.yaml");
        foreach (var component in new[] { "etcd", "kube-controller-manager", "kube-scheduler" })
            WriteManifest(component);
    }

    public TemporaryNode Node { get; } = new();

    public NodePaths Paths => Node.Paths;

    public static JsonObject Pod(string component, params string[] flags) =>
        new()
        {
            ["kind"] = "Pod",
            ["metadata"] = new JsonObject
            {
                ["name"] = component,
                ["labels"] = new JsonObject { ["component"] = component },
            },
            ["spec"] = new JsonObject
            {
                ["containers"] = new JsonArray(
                    new JsonObject
                    {
                        ["name"] = component,
                        ["image"] = $"registry.k8s.io/{component}:v1.31.4",
                        ["command"] = new JsonArray([.. flags.Prepend(component).Select(word => (JsonNode)word)]),
                        ["volumeMounts"] = JsonNode.Parse($$"""[{"name": "certs", "mountPath": "{{Pki}}"}]"""),
                    }
                ),
                ["volumes"] = JsonNode.Parse($$"""[{"name": "certs", "hostPath": {"path": "{{Pki}}"} }]"""),
            },
        };

    public void WriteManifest(string component, params string[] flags) =>
        TemporaryNode.Write(Paths.Manifest(component), Yaml.Write(Pod(component, flags)));

    public void WriteEncryption(string resources) =>
        WriteSecret($"{Pki}/encryption.yaml", $"kind: EncryptionConfiguration\nresources: {resources}\n");

    public void WriteAuthority(string name, int daysLeft)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        _authorities[name] = request.CreateSelfSigned(_now.AddDays(daysLeft - 3650), _now.AddDays(daysLeft));
        TemporaryNode.Write(Paths.At($"{Pki}/{name}.crt"), _authorities[name].ExportCertificatePem());
        WriteSecret($"{Pki}/{name}.key", key.ExportECPrivateKeyPem());
    }

    public void WriteLeaf(string name, string authority, double daysLeft = 300, double daysOld = 65)
    {
        var (certificate, key) = Issue(authority, daysLeft, daysOld);
        TemporaryNode.Write(Paths.At($"{Pki}/{name}.crt"), certificate);
        WriteSecret($"{Pki}/{name}.key", key);
    }

    public void WriteKubeconfig(string name, double daysLeft = 300, string server = "https://lb.invalid:6443")
    {
        var (certificate, key) = Issue("ca", daysLeft, daysOld: 65);
        WriteConfig(name, server, $"client-certificate-data: {Base64(certificate)}, client-key-data: {Base64(key)}");
    }

    /// <summary>Writes kubelet.conf as kubeadm leaves it after the kubelet's first start.</summary>
    public void WriteRotatedKubelet(double daysLeft)
    {
        var (certificate, key) = Issue("ca", daysLeft, 365 - daysLeft);
        var file = WriteSecret("/var/lib/kubelet/pki/kubelet-client-current.pem", $"{certificate}\n{key}\n");
        WriteConfig("kubelet", "https://lb.invalid:6443", $"client-certificate: {file}, client-key: {file}");
    }

    public void Dispose()
    {
        foreach (var authority in _authorities.Values)
            authority.Dispose();

        Node.Dispose();
    }

    private static string Base64(string text) => Convert.ToBase64String(Encoding.ASCII.GetBytes(text));

    private void WriteConfig(string name, string server, string user) =>
        WriteSecret(
            $"/etc/kubernetes/{name}.conf",
            $$"""
            kind: Config
            current-context: x
            contexts: [{name: x, context: {cluster: c, user: u} }]
            clusters: [{name: c, cluster: {server: "{{server}}", certificate-authority-data: {{Base64(
                _authorities["ca"].ExportCertificatePem()
            )}} } }]
            users: [{name: u, user: { {{user}} } }]
            """
        );

    private string WriteSecret(string path, string text)
    {
        var file = TemporaryNode.Write(Paths.At(path), text);
        File.SetUnixFileMode(file, FileModes.Secret);
        return file;
    }

    private (string Certificate, string Key) Issue(string authority, double daysLeft, double daysOld)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var signer = _authorities[authority].GetECDsaPrivateKey()!;
        var request = new CertificateRequest("CN=leaf", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid("1.3.6.1.5.5.7.3.2")], false));
        using var certificate = request.Create(
            _authorities[authority].SubjectName,
            X509SignatureGenerator.CreateForECDsa(signer),
            _now.AddDays(-daysOld),
            _now.AddDays(daysLeft),
            [1]
        );
        return (certificate.ExportCertificatePem(), key.ExportECPrivateKeyPem());
    }
}
