using System.Globalization;
using System.Text.RegularExpressions;
using Cpctl.Api.Contract.Text;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Agent.Planning;

/// <param name="PodName">File name without ".yaml".</param>
public sealed partial record ManifestFile(string PodName, string Text)
{
    /// <summary>The temporary etcd of a first install. It is a separate member, not an older revision of this node's etcd.</summary>
    public const string BootstrapEtcd = "bootstrap-etcd";

    /// <summary>The component that the manifest runs; null when it is not one of cpctl's components.</summary>
    public string? Component { get; } = ComponentOf(PodName);

    /// <summary>The port an API server listens on; null for the manifests of other components.</summary>
    public int? Slot { get; } =
        SecurePort().Match(Text) is { Success: true } match
            ? int.Parse(match.Groups["port"].ValueSpan, NumberStyles.None, CultureInfo.InvariantCulture)
            : null;

    /// <summary>Whether a manifest of this name is one that cpctl writes.</summary>
    public static bool IsOurs(string podName) => podName == BootstrapEtcd || ComponentOf(podName) is not null;

    public static string? ComponentOf(string podName) =>
        StaticPod
            .All.FirstOrDefault(pod => pod.Component == podName || (pod.SideBySide && IsRevisionOf(podName, pod.Component)))
            ?.Component;

    /// <summary>Gives a manifest a UID, unless it has one. The kubelet then uses that UID instead of a hash of the manifest.</summary>
    internal static string WithUid(string text, string uid) =>
        text.Contains("\n  uid:", StringComparison.Ordinal)
            ? text
            : text.Replace("\nmetadata:\n", $"\nmetadata:\n  uid: '{uid}'\n", StringComparison.Ordinal);

    /// <summary>Undoes <see cref="WithUid"/>, so that a manifest on disk can be compared with a revision's.</summary>
    internal static string WithoutUid(string text) => PinnedUid().Replace(text, "\nmetadata:\n");

    private static bool IsRevisionOf(string podName, string component) =>
        podName.StartsWith(component + "-r", StringComparison.Ordinal)
        && podName.Length > component.Length + 2
        && podName.AsSpan(component.Length + 2).IndexOfAnyExceptInRange('0', '9') < 0;

    [GeneratedRegex(@"--secure-port=(?<port>\d{1,5})", RegexOptions.ExplicitCapture, RegexTimeout.Milliseconds)]
    private static partial Regex SecurePort();

    [GeneratedRegex(@"\nmetadata:\n  uid: '[0-9a-f]+'\n", RegexOptions.ExplicitCapture, RegexTimeout.Milliseconds)]
    private static partial Regex PinnedUid();
}
