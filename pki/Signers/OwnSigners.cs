using System.Security.Cryptography;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Node;

namespace Cpctl.Pki.Signers;

/// <summary>
/// Caches the cluster's CAs and keys from this node's disk, and reloads them when the file changes. They are needed each time a
/// control-plane revision is checked.
/// </summary>
public sealed class OwnSigners(NodePaths paths)
{
    private readonly Lock _gate = new();
    private DateTime _written;
    private SignerSet? _signers;

    /// <summary>Returns the cluster's CAs and keys from this node's disk; null while the node has none.</summary>
    /// <exception cref="CryptographicException">The file exists but is unreadable.</exception>
    public SignerSet? Current()
    {
        lock (_gate)
        {
            // For a missing file this returns a date in 1601 instead of throwing.
            var written = File.GetLastWriteTimeUtc(paths.SignersFile);
            if (_signers is null || written != _written)
            {
                _signers = null;
                _signers = SignerSet.TryLoad(paths);
                _written = written;
            }

            return _signers;
        }
    }

    /// <summary>Describes the CAs and keys on this node's disk for its status. A missing or damaged file is reported, not thrown.</summary>
    public NodeSignersStatus Describe()
    {
        try
        {
            return Current() is { } signers
                ? new NodeSignersStatus { Generation = signers.Generation, Authority = signers.Cluster.Active.Fingerprint }
                : new NodeSignersStatus { Problem = $"{paths.OnNode(paths.SignersFile)} is missing" };
        }
        catch (Exception e) when (e is CryptographicException or IOException or UnauthorizedAccessException)
        {
            return new NodeSignersStatus { Problem = e.Message };
        }
    }
}
