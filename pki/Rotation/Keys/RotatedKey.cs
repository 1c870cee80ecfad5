using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Rotation.Keys;

/// <summary>
/// One kind of rotatable key: finds its <see cref="KeyRing"/> in the signers, applies the ring's transitions, and interprets a node's
/// report. Pure: each transition returns the next generation of the signers.
/// </summary>
/// <param name="name">One of <see cref="RotationName"/>.</param>
/// <param name="title">The key's name in messages, without an article, such as "etcd CA".</param>
internal abstract class RotatedKey(string name, string title)
{
    internal string Name { get; } = name;

    internal string Title { get; } = title;

    internal abstract KeyRing Of(SignerSet signers);

    /// <summary>Adds a new key that nodes accept but do not yet sign or encrypt with.</summary>
    /// <exception cref="InvalidOperationException">A rotation is under way.</exception>
    internal abstract SignerSet Publish(SignerSet signers, PkiSettings settings, TimeProvider time);

    /// <exception cref="InvalidOperationException">There is no next key.</exception>
    internal abstract SignerSet Activate(SignerSet signers);

    /// <exception cref="InvalidOperationException">There is no key to drop.</exception>
    internal abstract SignerSet Drop(SignerSet signers);

    /// <summary>Which keys of the ring a control-plane node accepts and uses.</summary>
    /// <param name="node">The node, with its agent's report.</param>
    /// <param name="ring">The published ring.</param>
    /// <param name="keysOf">The keys that a revision was made for; null for one from before any rotation, or unknown.</param>
    internal abstract NodeTrustState TrustOf(ControlPlaneNode node, KeyRing ring, Func<long, KeysStatus?> keysOf);

    /// <summary>The message of the Event for a step.</summary>
    /// <param name="step">One of <see cref="RotationSteps"/>.</param>
    internal abstract string Sentence(string step);
}
