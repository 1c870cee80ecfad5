using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;

namespace Cpctl.Recovery.Kinds;

/// <summary>The names of one resource kind, and kubectl's rules for resolving a name that the user typed to kinds. Pure.</summary>
/// <param name="Group">Empty for the core group.</param>
/// <param name="Others">The Kind, the singular and the short names, as far as they are known.</param>
internal sealed record KindNames(string Plural, string Group, IReadOnlyList<string> Others)
{
    /// <summary>Each group with its kinds. Short names follow the plural, and an asterisk marks the category "all".</summary>
    private static readonly string[] Table =
    [
        " configmaps,cm endpoints,ep events,ev limitranges,limits namespaces,ns nodes,no persistentvolumeclaims,pvc persistentvolumes,pv",
        " *pods,po podtemplates *replicationcontrollers,rc resourcequotas,quota secrets serviceaccounts,sa *services,svc",
        "admissionregistration.k8s.io mutatingadmissionpolicies mutatingadmissionpolicybindings mutatingwebhookconfigurations",
        "admissionregistration.k8s.io validatingadmissionpolicies validatingadmissionpolicybindings validatingwebhookconfigurations",
        "apiextensions.k8s.io customresourcedefinitions,crd,crds",
        "apiregistration.k8s.io apiservices",
        "apps controllerrevisions *daemonsets,ds *deployments,deploy *replicasets,rs *statefulsets,sts",
        "autoscaling *horizontalpodautoscalers,hpa",
        "batch *cronjobs,cj *jobs",
        "certificates.k8s.io certificatesigningrequests,csr",
        "coordination.k8s.io leases",
        "discovery.k8s.io endpointslices",
        "flowcontrol.apiserver.k8s.io flowschemas prioritylevelconfigurations",
        "networking.k8s.io ingressclasses ingresses,ing ipaddresses,ip networkpolicies,netpol servicecidrs",
        "node.k8s.io runtimeclasses",
        "policy poddisruptionbudgets,pdb podsecuritypolicies,psp",
        "rbac.authorization.k8s.io clusterrolebindings clusterroles rolebindings roles",
        "resource.k8s.io deviceclasses resourceclaims resourceclaimtemplates resourceslices",
        "scheduling.k8s.io priorityclasses,pc",
        "storage.k8s.io csidrivers csinodes csistoragecapacities storageclasses,sc volumeattachments volumeattributesclasses,vac",
    ];

    /// <summary>The built-in kinds, for commands that have no API server to ask.</summary>
    public static IReadOnlyList<KindNames> BuiltIn { get; } =
    [
        .. from line in Table
        let words = line.Split(' ')
        from word in words.Skip(1)
        let names = word.TrimStart('*').Split(',')
        select new KindNames(names[0], words[0], names[1..]) { IsBuiltIn = true, Categories = word.StartsWith('*') ? ["all"] : [] },
    ];

    public bool IsBuiltIn { get; init; }

    public IReadOnlyList<string> Categories { get; init; } = [];

    public string Id => Group.Length == 0 ? Plural : $"{Plural}.{Group}";

    /// <summary>The kind's name in etcd's keys, which omit the group of most built-in kinds.</summary>
    public string Stored =>
        !IsBuiltIn || Group is "apiextensions.k8s.io" or "apiregistration.k8s.io"
            ? Id
            : Plural switch
            {
                "replicationcontrollers" => "controllers",
                "ingresses" => "ingress",
                "podsecuritypolicies" => "podsecuritypolicy",
                _ => Plural,
            };

    /// <summary>Looks up a built-in kind by its name in etcd's keys. For any other kind, splits that name into plural and group.</summary>
    public static KindNames OfStored(string type) =>
        BuiltIn.FirstOrDefault(kind => kind.Stored == type)
        ?? (type.Split('.', 2) is [var plural, var apiGroup] ? new KindNames(plural, apiGroup, []) : new KindNames(type, "", []));

    /// <summary>Returns the kinds that the user means by these names, categories and comma-separated lists.</summary>
    /// <exception cref="CpctlException">Exit code 2: a name is unknown, or several custom kinds have it.</exception>
    public static IReadOnlyList<KindNames> Resolve(IEnumerable<string> texts, IReadOnlyList<KindNames> known)
    {
        var chosen = new List<KindNames>();
        foreach (var text in texts.SelectMany(list => list.Split(',', StringSplitOptions.TrimEntries)))
        {
            if (Named(text, known) is { Count: > 1 } rivals)
                throw Refusal(text, "several kinds have this name", $"Choose one of {string.Join(", ", rivals.Select(kind => kind.Id))}.");
            if (Find(text, known) is not { Count: > 0 } found)
            {
                var names = known.SelectMany(kind => kind.Others.Prepend(kind.Id).Prepend(kind.Plural));
                throw Refusal(
                    text,
                    "the backup has no such kind. Events, Leases, IPAddresses and the kinds of aggregated APIs are never read",
                    SpellingSuggestion.Closest(text, names) is { } close
                        ? $"Did you mean {close}?"
                        : "Use a name that `kubectl api-resources` lists, such as configmaps or deployments.apps."
                );
            }

            chosen.AddRange(found);
        }

        return chosen;
    }

    /// <summary>Whether the user means this kind, rather than another one that has the same name.</summary>
    /// <param name="known">The other kinds; null for the built-in ones.</param>
    public bool IsMeant(string text, IReadOnlyList<KindNames>? known) =>
        text.Split(',', StringSplitOptions.TrimEntries)
            .Any(one => Find(one, [this]).Count > 0 && Find(one, [this, .. known ?? BuiltIn]).Exists(kind => kind.Id == Id));

    /// <summary>Whether the user means this kind, rather than a built-in one that has the same name.</summary>
    public bool Include(string text) => IsMeant(text, null);

    private static CpctlException Refusal(string text, string why, string remedy) =>
        new(ExitCode.BadInput, $"--kind {text} can't be used", why, remedy);

    private static List<KindNames> Find(string text, IReadOnlyList<KindNames> known) =>
        Named(text, known) is { Count: > 0 } named
            ? named
            : [.. known.Where(kind => kind.Categories.Contains(text, StringComparer.OrdinalIgnoreCase))];

    /// <summary>Returns the best matches of NAME[.VERSION][.GROUP]: exact group before prefix, then core, built-in, custom kinds.</summary>
    private static List<KindNames> Named(string text, IReadOnlyList<KindNames> known)
    {
        var parts = text.ToLowerInvariant().Split('.');
        var written = string.Join('.', parts.Skip(1));
        var apiGroup = parts is [_, ['v', >= '0' and <= '9', ..], _, ..] ? string.Join('.', parts.Skip(2)) : written;
        var best = known
            .Where(kind => kind.Has(parts[0]) && (kind.Group == written || kind.Group.StartsWith(apiGroup, StringComparison.Ordinal)))
            .GroupBy(kind => (kind.Group != written && kind.Group != apiGroup, !kind.IsBuiltIn, kind.Group == "extensions"))
            .MinBy(rank => rank.Key);
        return best is null ? [] : [.. best.DistinctBy(kind => kind.Id, StringComparer.Ordinal)];
    }

    /// <summary>Whether the name is one of this kind's, or the English singular of its plural.</summary>
    private bool Has(string name) =>
        Plural == name
        || Others.Contains(name, StringComparer.OrdinalIgnoreCase)
        || Plural == $"{name}s"
        || (name is [.., 's' or 'x' or 'h'] && Plural == $"{name}es")
        || (name is [.. var stem, 'y'] && Plural == $"{stem}ies");
}
