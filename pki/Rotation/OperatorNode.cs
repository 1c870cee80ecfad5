using Cpctl.Pki.Sealing;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Rotation;

/// <summary>The control-plane node on which the operator runs, as far as rotations need it.</summary>
/// <param name="Name">The node's name, under which its box of the signers is stored.</param>
/// <param name="Key">Loads the key that opens the node's box.</param>
/// <param name="Signers">Loads the signers from the node's disk, against which the published ones are verified.</param>
/// <param name="Endpoint">The cluster's endpoint when the spec names none.</param>
public sealed record OperatorNode(string Name, Func<SealingKey> Key, Func<SignerSet> Signers, string Endpoint);
