using Cpctl.Pki.Sealing;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Rotation;

/// <summary>The name, keys and default endpoint of the node on which this operator runs, as needed for key rotations.</summary>
/// <param name="Name">The node's name, under which its encrypted copy of the cluster's CAs and keys is stored.</param>
/// <param name="Key">Loads the private key that decrypts that copy.</param>
/// <param name="Signers">Loads the CAs and keys from the node's disk, against which the published Secret is verified.</param>
/// <param name="Endpoint">The cluster's endpoint when the spec names none.</param>
public sealed record OperatorNodeIdentity(string Name, Func<SealingKey> Key, Func<SignerSet> Signers, string Endpoint);
