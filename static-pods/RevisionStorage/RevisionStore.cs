using System.Security.Cryptography;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient.Runtime;
using Cpctl.Pki.Signers;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.StaticPods.RevisionStorage;

/// <summary>
/// Reads revisions from an informer's cache, parsing and verifying each Secret once. Secrets that no operator of this cluster created are
/// ignored, and listed by <see cref="Refused"/>.
/// </summary>
/// <param name="secrets">An informer with the options in <see cref="Watch"/>.</param>
/// <param name="signers">Returns the CA keys on this node's disk, against which revisions are verified; null if there are none.</param>
public sealed class RevisionStore(Informer<Secret> secrets, Func<SignerSet?> signers)
{
    private readonly Dictionary<long, CacheEntry> _judged = [];
    private readonly Lock _gate = new();

    /// <summary>The informer options that select the revision Secrets.</summary>
    public static InformerOptions Watch { get; } =
        new() { Namespace = RevisionSecret.Namespace, LabelSelector = RevisionSecret.LabelSelector };

    /// <summary>The numbers of all existing revisions, ascending.</summary>
    public IReadOnlyList<long> Numbers() => [.. Entries().Where(entry => entry.Revision is not null).Select(entry => entry.Number).Order()];

    /// <summary>The revision with the highest number; null while there is none.</summary>
    public Revision? Latest() => Entries().Select(entry => entry.Revision).OfType<Revision>().MaxBy(revision => revision.Number);

    /// <summary>
    /// The last good revisions of the control-plane nodes, newest first. Falls back to the latest revision if no node has a good one. Empty
    /// if no revision exists.
    /// </summary>
    public IReadOnlyList<Revision> Running(IEnumerable<ControlPlaneNode> nodes)
    {
        var numbers = nodes.Where(node => node.Spec.Role == NodeRoles.ControlPlane).Select(node => node.Status?.LastGoodRevision);
        Revision[] running = [.. numbers.OfType<long>().Distinct().OrderDescending().Select(Find).OfType<Revision>()];
        return running.Length > 0 ? running
            : Latest() is { } latest ? [latest]
            : [];
    }

    /// <summary>Returns the revision with this number; null if it does not exist.</summary>
    public Revision? Find(long number) => EntryOf(number)?.Revision;

    /// <summary>The etcd version of a revision; null if there is no such revision.</summary>
    public ReleaseVersion? EtcdOf(long number) =>
        Find(number) is { } revision ? ReleaseVersion.TryParse(NodeSettings.Of(revision).EtcdVersion) : null;

    /// <summary>Secrets that have a revision's name but were not created by an operator of this cluster.</summary>
    internal IReadOnlyList<RefusedRevision> Refused() =>
        [
            .. Entries()
                .Where(entry => entry.Refusal is not null)
                .Select(entry => new RefusedRevision(entry.Secret, entry.Number, entry.Refusal!)),
        ];

    /// <summary>Revisions that lack the signature of a currently trusted CA.</summary>
    internal IReadOnlyList<Revision> ToSign() =>
        [.. Entries().Where(entry => entry.ToSign).Select(entry => entry.Revision).OfType<Revision>()];

    private CacheEntry? EntryOf(long number) =>
        secrets.Get(RevisionSecret.Namespace, RevisionSecret.NameOf(number)) is { } secret ? Cached(secret, number, signers()) : null;

    private List<CacheEntry> Entries()
    {
        var own = signers();
        List<CacheEntry> all =
        [
            .. from secret in secrets.List()
            let number = RevisionSecret.NumberOf(secret)
            where number is not null
            select Cached(secret, number.Value, own),
        ];
        lock (_gate)
        {
            foreach (var gone in _judged.Keys.Except(all.Select(entry => entry.Number)).ToList())
                _judged.Remove(gone);
        }

        return all;
    }

    private CacheEntry Cached(Secret secret, long number, SignerSet? own)
    {
        lock (_gate)
        {
            if (!_judged.TryGetValue(number, out var entry) || entry.Secret != secret || entry.Own != own)
            {
                entry = Judge(secret, number, own);
                _judged[number] = entry;
            }

            return entry;
        }
    }

    /// <summary>
    /// Verifies a freshly fetched Secret, bypassing the cache. Returns why it is refused, or null if it is a valid revision.
    /// </summary>
    internal string? RefusalOf(Secret secret, long number) => Judge(secret, number, signers()).Refusal;

    private static CacheEntry Judge(Secret secret, long number, SignerSet? own)
    {
        try
        {
            var revision = RevisionSecret.Read(secret);
            return RevisionSignatureResult.Of(secret, revision, own) switch
            {
                RevisionSignatureResult.Untrusted foreign => new CacheEntry(secret, own, number, null, foreign.Why, ToSign: false),
                RevisionSignatureResult.Verified genuine => new CacheEntry(secret, own, number, revision, null, !genuine.IsSignedByAll),
                _ => new CacheEntry(secret, own, number, revision, null, ToSign: own is not null),
            };
        }
        catch (Exception e) when (e is InvalidDataException or CryptographicException)
        {
            return new CacheEntry(secret, own, number, null, e.Message, ToSign: false);
        }
    }

    private sealed record CacheEntry(Secret Secret, SignerSet? Own, long Number, Revision? Revision, string? Refusal, bool ToSign);
}

/// <param name="Secret">A Secret with a revision's name.</param>
/// <param name="Number">The number in its name.</param>
/// <param name="Why">Why it is not accepted as a revision of this cluster, as a clause.</param>
internal sealed record RefusedRevision(Secret Secret, long Number, string Why);
