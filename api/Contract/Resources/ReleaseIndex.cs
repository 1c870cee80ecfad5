namespace Cpctl.Api.Contract.Resources;

/// <summary>The releases that clusters may install: a file that its publisher signs with minisign.</summary>
public sealed record ReleaseIndex
{
    public const string SupportedApiVersion = "cpctl.dev/v1beta1";
    public const string OnlyKind = "ReleaseIndex";

    public string ApiVersion { get; set; } = "";

    public string Kind { get; set; } = "";

    /// <summary>Grows with every change: a cluster takes no index that is older than the one it has seen.</summary>
    public long Sequence { get; set; }

    /// <summary>From then on nobody acts on this index: who withholds newer ones can do so until then.</summary>
    public DateTimeOffset? Expires { get; set; }

    public IReadOnlyList<Release> Releases { get; set; } = [];
}

/// <summary>Versions that belong together.</summary>
public sealed record Release
{
    /// <summary>Unique in the index.</summary>
    public string Name { get; set; } = "";

    /// <summary>As spec.version.</summary>
    public string Kubernetes { get; set; } = "";

    /// <summary>As spec.etcd.version.</summary>
    public string Etcd { get; set; } = "";

    /// <summary>Version of cpctl, as in 0.2.0; null leaves cpctl as it is.</summary>
    public string? Cpctl { get; set; }

    /// <summary>COMPONENT@sha256:… for each image that is pinned; the others are found by their tags.</summary>
    public IReadOnlyList<string> Images { get; set; } = [];

    /// <summary>As <see cref="Images"/>, for CoreDNS: earlier operators refuse an index that names it there.</summary>
    public IReadOnlyList<string>? AddonImages { get; set; }

    public IReadOnlyList<string> Channels { get; set; } = [];

    public DateTimeOffset? Published { get; set; }

    /// <summary>The versions of Kubernetes that may be upgraded to it directly; empty for every one.</summary>
    public IReadOnlyList<string> From { get; set; } = [];

    /// <summary>Vulnerabilities that earlier releases have and this one has not.</summary>
    public IReadOnlyList<string> SecurityFixes { get; set; } = [];

    /// <summary>For people.</summary>
    public IReadOnlyList<string> KnownFaults { get; set; } = [];

    /// <summary>Why nobody should install it any more; null while it is good.</summary>
    public string? Withdrawn { get; set; }
}
