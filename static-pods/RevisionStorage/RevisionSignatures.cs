using System.Globalization;
using System.Text;
using System.Text.Json;
using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Signers;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.StaticPods.RevisionStorage;

/// <summary>
/// The signature annotation of a revision's Secret. It maps each CA's fingerprint to its signature over cluster id, number and content.
/// Annotations stay mutable on an immutable Secret, so a revision can be re-signed during a CA rotation.
/// </summary>
internal static class RevisionSignatures
{
    internal const string Annotation = "cpctl.dev/revision-signatures";

    /// <summary>Returns the annotation's value, with a signature by every trusted key of the cluster CA.</summary>
    internal static string Sign(Revision revision, SignerSet signers) =>
        JsonSerializer.Serialize(
            new Dictionary<string, byte[]>(ClusterCaSignatures.Sign(signers, Content(revision, signers.ClusterId)), StringComparer.Ordinal),
            RevisionJsonContext.Default.DictionaryStringByteArray
        );

    /// <returns>The signatures by CA fingerprint; null if the annotation is missing or unreadable.</returns>
    internal static IReadOnlyDictionary<string, byte[]>? Of(Secret secret) =>
        JsonRecordReader.TryRead(
            secret.Metadata.Annotations?.GetValueOrDefault(Annotation),
            RevisionJsonContext.Default.DictionaryStringByteArray
        );

    /// <summary>The signed bytes. They start with a purpose string, so that a signature can't be reused for another kind of data.</summary>
    internal static byte[] Content(Revision revision, Guid clusterId)
    {
        var text = new StringBuilder().Append(
            CultureInfo.InvariantCulture,
            $"cpctl.dev/revision/v1\n{clusterId}\n{revision.Number}\n{revision.Content.Hash}\n"
        );
        foreach (var (component, number) in revision.ComponentRevisions.OrderBy(component => component.Key, StringComparer.Ordinal))
            text.Append(CultureInfo.InvariantCulture, $"{component} {number}\n");

        return Encoding.UTF8.GetBytes(text.ToString());
    }
}
