namespace Cpctl.Api.Contract.Resources;

/// <summary>The file that lists the releases available for automatic updates. Its publisher signs it with minisign.</summary>
public sealed record ReleaseIndex
{
    public const string SupportedApiVersion = "cpctl.dev/v1beta1";
    public const string OnlyKind = "ReleaseIndex";

    public string ApiVersion { get; set; } = "";

    public string Kind { get; set; } = "";

    /// <summary>
    /// The index's sequence number, which increases with every change. A cluster rejects an index that is older than one it has seen.
    /// </summary>
    public long Sequence { get; set; }

    /// <summary>When clusters stop trusting this release index. It limits how long an attacker can withhold newer ones.</summary>
    public DateTimeOffset? Expires { get; set; }

    public IReadOnlyList<Release> Releases { get; set; } = [];
}

/// <summary>A set of Kubernetes, etcd and cpctl versions that are installed together.</summary>
public sealed record Release
{
    /// <summary>The release's name, unique in the index.</summary>
    public string Name { get; set; } = "";

    /// <summary>The Kubernetes version, in the format of spec.version.</summary>
    public string Kubernetes { get; set; } = "";

    /// <summary>The etcd version, in the format of spec.etcd.version.</summary>
    public string Etcd { get; set; } = "";

    /// <summary>Version of cpctl, as in 0.2.0; null leaves cpctl as it is.</summary>
    public string? Cpctl { get; set; }

    /// <summary>The pinned images, each as COMPONENT@sha256:…. Images that are not listed are pulled by tag.</summary>
    public IReadOnlyList<string> Images { get; set; } = [];

    /// <summary>
    /// The pinned CoreDNS image, in the format of <see cref="Images"/>. It has its own field because operators of earlier cpctl releases
    /// reject an index that lists CoreDNS among the other images.
    /// </summary>
    public IReadOnlyList<string>? AddonImages { get; set; }

    public IReadOnlyList<string> Channels { get; set; } = [];

    public DateTimeOffset? Published { get; set; }

    /// <summary>The Kubernetes versions from which a cluster may upgrade directly to this release; empty allows all.</summary>
    public IReadOnlyList<string> From { get; set; } = [];

    /// <summary>The vulnerabilities of earlier releases that this one fixes.</summary>
    public IReadOnlyList<string> SecurityFixes { get; set; } = [];

    /// <summary>Human-readable descriptions of known issues.</summary>
    public IReadOnlyList<string> KnownFaults { get; set; } = [];

    /// <summary>Why the publisher revoked this release; null if it has not been revoked.</summary>
    public string? Withdrawn { get; set; }
}
