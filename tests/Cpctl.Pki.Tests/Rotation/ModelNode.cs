using Cpctl.Pki.Rotation;

namespace Cpctl.Pki.Tests.Rotation;

/// <summary>
/// A node of a <see cref="RotationModel"/>. It starts with the keys that it was given on admission, however late it starts.
/// </summary>
internal sealed class ModelNode(string name, bool isWorker, KeyRing admitted)
{
    internal const int Pieces = 2;

    private readonly string[] _shown = new string[Pieces];

    internal string Name { get; } = name;

    internal bool IsWorker { get; } = isWorker;

    internal bool IsDown { get; set; }

    /// <summary>Whether the node has started. Before that it is admitted and counted, but no member.</summary>
    internal bool IsMember { get; private set; }

    internal bool Works => IsMember && !IsDown;

    /// <summary>The key ring on the node's disk, whose active key the node uses at once.</summary>
    internal KeyRing Taken { get; private set; } = admitted;

    /// <summary>The keys that the node's running components have loaded and accept.</summary>
    internal IReadOnlySet<string> Accepts { get; private set; } = new HashSet<string>();

    internal IEnumerable<string> Shown => _shown;

    internal NodeTrustState Reported { get; private set; } = new(name, Accepts: null, ProducesWith: null, new HashSet<string>());

    internal void Finish()
    {
        if (IsMember)
            return;

        IsMember = true;
        Array.Fill(_shown, Taken.Active);
        Load();
    }

    internal void TakeUp(KeyRing ring) => Taken = ring;

    internal void Load() => Accepts = Taken.Accepted.ToHashSet(StringComparer.Ordinal);

    internal void Reissue(int piece, string? signer)
    {
        if (IsMember && signer is not null)
            _shown[piece % Pieces] = signer;
    }

    internal void Report() =>
        Reported = new NodeTrustState(Name, Accepts, IsWorker ? null : Taken.Active, _shown.ToHashSet(StringComparer.Ordinal));
}
