using System.Text.RegularExpressions;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>
/// Rejects flag values that the kubelet's environment file can't hold, and node labels that stop a kubelet from starting or registering.
/// </summary>
internal static partial class KubeletFlagRules
{
    private const string Labels = "node-labels";

    /// <summary>
    /// The Kubernetes labels that a kubelet may set on its own node (IsKubeletLabel in k8s.io/kubelet/pkg/apis/well_known_labels.go).
    /// </summary>
    private static readonly string[] OwnLabels =
    [
        "kubernetes.io/hostname",
        "kubernetes.io/os",
        "kubernetes.io/arch",
        "node.kubernetes.io/instance-type",
        "topology.kubernetes.io/zone",
        "topology.kubernetes.io/region",
        "failure-domain.beta.kubernetes.io/zone",
        "failure-domain.beta.kubernetes.io/region",
        "beta.kubernetes.io/instance-type",
        "beta.kubernetes.io/os",
        "beta.kubernetes.io/arch",
    ];

    public static IEnumerable<ConfigProblem> Check(ControlPlaneSpec spec)
    {
        foreach (var (flag, value) in spec.Kubelet?.ExtraArgs ?? new Dictionary<string, string>())
        {
            var field = FieldPath.Root.Field("spec").Field("kubelet").Field("extraArgs").Field(flag).ToString();
            if (!value.All(IsPlain))
            {
                yield return new ConfigProblem(
                    field,
                    "contains a character that the kubelet's environment file can't carry",
                    "systemd and shells read this file, and spaces, line breaks, quotes, $, ` and \\ mean something else to them",
                    "Write the value in other printable ASCII characters."
                );
            }
            else if (FlagName.Normalised(flag) == Labels)
            {
                foreach (var problem in value.Split(',').Select(label => CheckLabel(field, label)).OfType<ConfigProblem>())
                    yield return problem;
            }
        }
    }

    private static bool IsPlain(char c) => c is > ' ' and <= '~' and not ('"' or '\'' or '\\' or '$' or '`');

    private static ConfigProblem? CheckLabel(string field, string label)
    {
        if (!Label().IsMatch(label))
        {
            return new ConfigProblem(
                field,
                $"\"{label}\" is not a label",
                "the API server would not register the node",
                "Write labels as example.com/name=value, with commas between them."
            );
        }

        var key = label.Split('=')[0];
        return
            !IsOfKubernetes(key)
            || OwnLabels.Contains(key, StringComparer.Ordinal)
            || IsIn(key, "kubelet.kubernetes.io")
            || IsIn(key, "node.kubernetes.io")
            ? null
            : new ConfigProblem(
                field,
                $"a kubelet can't give its node the label {key}",
                "nodes must not choose labels by which others trust them: the kubelet would not start",
                "Use a prefix of your own, such as example.com/, or set the label with `kubectl label node`."
            );
    }

    private static bool IsOfKubernetes(string key) => IsIn(key, "kubernetes.io") || IsIn(key, "k8s.io");

    /// <summary>Whether a label key's prefix is <paramref name="domain"/> or one of its subdomains.</summary>
    private static bool IsIn(string key, string domain) => $".{key}".Contains($".{domain}/", StringComparison.Ordinal);

    /// <summary>Matches a label: a key with an optional prefix, and a value that may be empty or a per-node {{placeholder}}.</summary>
    [GeneratedRegex(
        @"^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?(=([A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?|\{\{\w+\}\})?)?\z",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture,
        RegexTimeout.Milliseconds
    )]
    private static partial Regex Label();
}
