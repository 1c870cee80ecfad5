using System.Security.Cryptography;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;

namespace Cpctl.Pki.Signers;

/// <summary>
/// The cluster's CAs and keys on this node's disk. Controllers need them every few seconds and parsing keys is slow, so the file is parsed
/// only when its content changes.
/// </summary>
public sealed class LocalSignerSetCache(NodePaths paths)
{
    private volatile ParsedClusterKeySet? _parsed;

    /// <summary>Returns the cluster's CAs and keys from this node's disk; null while the node has none.</summary>
    /// <exception cref="CryptographicException">The file exists but is unreadable.</exception>
    public SignerSet? Current()
    {
        if (!File.Exists(paths.SignersFile))
            return null;

        var content = File.ReadAllBytes(paths.SignersFile);
        if (_parsed is not { } parsed || !parsed.Content.AsSpan().SequenceEqual(content))
            _parsed = parsed = new(content, SignerSet.FromJson(content));
        return parsed.Signers;
    }

    /// <inheritdoc cref="Current"/>
    /// <exception cref="InvalidOperationException">The node has none.</exception>
    public SignerSet Required() => Current() ?? throw new InvalidOperationException($"{paths.SignersFile} is missing");

    /// <summary>Describes the CAs and keys on this node's disk for its status. A missing or damaged file is reported, not thrown.</summary>
    public NodeSigningKeysStatus Describe()
    {
        try
        {
            return Current() is { } signers
                ? new NodeSigningKeysStatus { Generation = signers.Generation, Authority = signers.Cluster.Active.Fingerprint }
                : new NodeSigningKeysStatus { Problem = $"{paths.OnNode(paths.SignersFile)} is missing" };
        }
        catch (Exception e) when (e is CryptographicException or IOException or UnauthorizedAccessException)
        {
            return new NodeSigningKeysStatus { Problem = e.Message };
        }
    }

    private sealed record ParsedClusterKeySet(byte[] Content, SignerSet Signers);
}
