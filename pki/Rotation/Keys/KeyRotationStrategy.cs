using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Rotation.Keys;

/// <summary>
/// The rotation logic for one kind of key, such as the etcd CA. It finds the kind's <see cref="KeyRing"/> among the cluster's CAs and keys,
/// applies rotation steps, and reads a node's progress from its status. Pure: each step returns an updated copy of the keys.
/// </summary>
/// <param name="name">One of <see cref="RotationName"/>.</param>
/// <param name="title">The key's name in messages, without an article, such as "etcd CA".</param>
internal abstract class KeyRotationStrategy(string name, string title)
{
    internal string Name { get; } = name;

    internal string Title { get; } = title;

    internal abstract KeyRing Of(SignerSet signers);

    /// <summary>Adds a new key that nodes accept but do not yet sign or encrypt with.</summary>
    /// <exception cref="InvalidOperationException">A rotation is under way.</exception>
    internal abstract SignerSet Publish(SignerSet signers, PkiSettings settings, TimeProvider time);

    /// <exception cref="InvalidOperationException">No rotation has added a new key to activate.</exception>
    internal abstract SignerSet Activate(SignerSet signers);

    /// <exception cref="InvalidOperationException">There is no retired key to drop.</exception>
    internal abstract SignerSet Drop(SignerSet signers);

    /// <summary>Returns which of the rotation's old and new keys a control-plane node accepts and uses, according to its status.</summary>
    /// <param name="node">The node, with its agent's report.</param>
    /// <param name="ring">The published active, next and retired keys.</param>
    /// <param name="keysOf">Looks up the keys in a revision by its number; null if it is unknown or predates all rotations.</param>
    internal virtual NodeTrustState TrustOf(ControlPlaneNode node, KeyRing ring, Func<long, ClusterKeysStatus?> keysOf) =>
        TrustStateReader.OfComponents(node, Name, keysOf);

    /// <summary>Returns the message of the Kubernetes Event that announces a rotation step.</summary>
    /// <param name="step">One of <see cref="RotationStepNames"/>.</param>
    internal abstract string Sentence(string step);
}
