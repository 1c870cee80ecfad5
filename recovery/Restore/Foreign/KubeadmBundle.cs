using System.Text;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Install;
using Cpctl.Pki.Import;
using Cpctl.Recovery.Bundles;

namespace Cpctl.Recovery.Restore.Foreign;

/// <summary>The configuration and the encryption keys in a bundle of a kubeadm cluster.</summary>
/// <param name="Original">The settings that the old cluster really ran with, which may differ from its kubeadm-config ConfigMap.</param>
/// <param name="Differences">One line for each field that a patch has changed.</param>
internal sealed record KubeadmBundle(
    ControlPlane ControlPlane,
    KubeadmSettings Original,
    ImportedEncryptionKeys Encryption,
    IReadOnlyList<string> Differences
)
{
    /// <returns>Null for a bundle of a cluster that cpctl manages.</returns>
    /// <exception cref="CpctlException">Exit code 2: the spec has problems.</exception>
    /// <exception cref="InvalidDataException">The bundle has no readable ControlPlane.</exception>
    public static KubeadmBundle? TryRead(OpenedBundle bundle, SpecPatch? patch)
    {
        if (!bundle.IsOfKubeadm)
            return null;

        var stored = Stored(bundle);
        var spec = patch is null ? stored : SpecPatch.Merge(stored, patch.Fields);
        return new(
            ConfigFile.ForeignCluster(spec, patch is null ? "the backup's spec" : "the backup's spec with this patch"),
            KubeadmSettings.Of(stored, "version") with
            {
                Endpoint = bundle.Report.Manifest.Cluster.Endpoint,
            },
            bundle.File(BundleLayout.EncryptionConfig) is { } keys
                ? EncryptionConfigReader.Parse(BundleLayout.EncryptionConfig, Encoding.UTF8.GetString(keys))
                : ImportedEncryptionKeys.None,
            [.. RestorePatch.Differences(stored, spec)]
        );
    }

    private static JsonObject Stored(OpenedBundle bundle)
    {
        try
        {
            return (Yaml.Read(Encoding.UTF8.GetString(bundle.File(BundleLayout.ControlPlane) ?? [])) as JsonObject)?["spec"] as JsonObject
                ?? throw new InvalidDataException($"it has no {BundleLayout.ControlPlane}");
        }
        catch (YamlFormatException e)
        {
            throw new InvalidDataException($"{BundleLayout.ControlPlane}: {e.Message}", e);
        }
    }
}
