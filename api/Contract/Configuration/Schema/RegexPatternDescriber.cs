using System.Text.RegularExpressions;
using Cpctl.Api.Contract.Text;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>Describes the CRDs' regular expressions in words, for error messages and the reference documentation.</summary>
internal static partial class RegexPatternDescriber
{
    private static readonly Dictionary<string, string> Meanings = new(StringComparer.Ordinal)
    {
        [VersionRules.KubernetesPattern] = "a version such as v1.36.2",
        [VersionRules.EtcdPattern] = "a version such as 3.6.11 or 3.6.11-0",
        [@"^[a-zA-Z0-9.-]+(:[0-9]+)?(/[a-z0-9._-]+)*$"] = "a registry and path such as registry.k8s.io or registry.local:5000/kubernetes",
        ["^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$"] = "lower-case letters, digits, dashes and dots",
        [@"^(\[[0-9a-fA-F:.]+\]|[a-zA-Z0-9]([-a-zA-Z0-9.]*[a-zA-Z0-9])?):[0-9]{1,5}$"] =
            "host:port, such as api.example.org:6443 or [fd00::1]:6443",
        [@"^(\*\.)?[a-zA-Z0-9:]([-a-zA-Z0-9.:]*[a-zA-Z0-9:])?$"] = "a DNS name or an IP address",
        ["^[0-9a-fA-F:.]+/[0-9]{1,3}(,[0-9a-fA-F:.]+/[0-9]{1,3})?$"] =
            "a range in CIDR notation such as 10.244.0.0/16, or two for dual stack: 10.244.0.0/16,fd00:10:244::/56",
        [@"^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$"] = "a DNS domain such as cluster.local",
        ["^[a-zA-Z0-9][a-zA-Z0-9._:/@-]*$"] = "an image reference such as registry.example.org/name:tag",
        [@"^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$"] = "a duration such as 500ms, 30s or 1h30m",
        [@"^(0|([0-9]+(\.[0-9]+)?(ms|s|m|h))+)$"] = "0 or a duration such as 30m or 8h",
        [ConfigFieldValueType.DurationPattern] = "a duration such as 500ms, 30s or 1h30m",
        [ConfigFieldValueType.QuantityPattern] = "a quantity such as 500m, 100Mi or 2Gi",
        [ConfigFieldValueType.ThresholdPattern] = "a quantity or percentage such as 100Mi or 10%",
        ["^[a-z0-9]([-a-z0-9/]*[a-z0-9])?$"] = "lower-case letters, digits, dashes and slashes",
        ["^[A-Za-z0-9]+$"] = "a name of letters and digits",
        ["^https://[^ ?#]+$"] = "an https address such as https://issuer.example.org",
        ["^[^ ,]+$"] = "text without spaces and commas",
        ["^[^ ,=]+$"] = "text without spaces, commas and equals signs",
        [@"^-----BEGIN CERTIFICATE-----[A-Za-z0-9+/=\s-]+-----END CERTIFICATE-----\s*$"] = "PEM certificates",
        ["^[0-9a-fA-F:.]*$"] = "an IP address",
        ["^[0-9a-fA-F:.]+(,[0-9a-fA-F:.]+)?$"] = "an IP address such as 10.0.0.10, or one of each family: 10.0.0.10,fd00::a",
        [@"^[0-9a-fA-F:.\[\]]+$"] = "an IP address with an optional port, such as 192.0.2.1 or [2001:db8::1]:5353",
        ["^[^ /:]+$"] = "a network interface such as eth0",
        [@"^[^ ]+( [^ ]+){4}$"] = "five cron fields such as 0 */6 * * *",
        ["^[A-Za-z]+([A-Za-z0-9_+/-]*[A-Za-z0-9])?$"] = "a time zone such as Europe/Berlin",
        [@"^https?://[A-Za-z0-9.:\[\]-]+/?$"] = "an address such as https://s3.example.org or https://10.0.0.9:9000",
        ["^[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]$"] = "a bucket's name of 3 to 63 lower-case letters, digits, dots and dashes",
        ["^[A-Za-z0-9._-]+(/[A-Za-z0-9._-]+)*$"] = "a path without slashes at its ends, such as clusters/blue",
        ["^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"] = "lower-case letters, digits and dashes",
        [@"^\{.*\}$"] = "a JSON object",
        [@"^\[.*\]$"] = "a JSON array",
        ["^[a-zA-Z0-9]([-a-zA-Z0-9.]*[a-zA-Z0-9])?(:[0-9]{1,5})?$"] =
            "a registry such as registry.example.org or registry.example.org:5000",
        [@"^https?://[A-Za-z0-9.:\[\]-]+(/[A-Za-z0-9._-]+)*/?$"] =
            "an address such as https://mirror.example.org or https://harbor.example.org/docker-proxy",
        ["^(https?|oci)://[^ ?#]+$"] =
            "an address such as https://releases.example.org/index.json or oci://registry.example.org/releases:stable",
        ["^RW[A-Za-z0-9+/]{54}$"] = "a public key of minisign: RW followed by 54 characters",
        ["^age1[02-9ac-hj-np-z]{58}$"] = "a recipient: age1 followed by 58 characters",
        ["^unix://(/[A-Za-z0-9._-]+){2,}$"] = "a socket such as unix:///run/kms/plugin.sock",
        ["^(/[A-Za-z0-9._-]+){3,}$"] = "a socket in a directory of its own, such as /run/token-signer/signer.sock",
        [@"^-----BEGIN PUBLIC KEY-----[A-Za-z0-9+/=\s-]+-----END PUBLIC KEY-----\s*$"] = "PEM public keys",
        [@"^[^\x00]*$"] = "text",
        ["^[A-Za-z0-9][A-Za-z0-9_-]*$"] = "a kernel module such as br_netfilter",
        ["^(/[A-Za-z0-9._@:+-]+)+$"] = "an absolute path such as /etc/motd",
        ["^0[0-7]{3}$"] = "octal permissions such as 0640",
        ["^[A-Za-z0-9_][A-Za-z0-9_.-]*:[A-Za-z0-9_][A-Za-z0-9_.-]*$"] = "user and group such as root:adm",
        [@"^[A-Za-z0-9][A-Za-z0-9:_.@\\-]*\.(service|socket|timer|path|mount|automount|swap|slice)$"] = "a unit such as iscsid.service",
        ["^[a-zA-Z0-9:]([-a-zA-Z0-9.:]*[a-zA-Z0-9:])?$"] = "a DNS name or an IP address",
        ["^(/[A-Za-z0-9._-]+)+$"] = "an absolute path such as /etc/ssl/certs",
        ["^(/[A-Za-z0-9._-]+){2,}$"] = "an absolute path at least two directories deep, such as /srv/backups",
    };

    public static bool IsKnown(string pattern) => Meanings.ContainsKey(pattern);

    /// <summary>Suggests the version that a user meant, such as v1.30.2 for 1.30.2; null if there is no suggestion.</summary>
    public static string? Nearest(string? pattern, string text)
    {
        if (
            pattern is not (VersionRules.KubernetesPattern or VersionRules.EtcdPattern)
            || Version().Match(text) is not { Success: true } match
        )
        {
            return null;
        }
        var version = (pattern == VersionRules.KubernetesPattern ? "v" : "") + match.Groups["minor"].Value;
        return match.Groups["patch"].Success ? version + match.Groups["patch"].Value : $"{version}.x, with the number of a release for x";
    }

    [GeneratedRegex(
        @"^v?(?<minor>[0-9]{1,6}\.[0-9]{1,6})(?<patch>\.[0-9]{1,6})?\z",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture,
        RegexTimeout.Milliseconds
    )]
    private static partial Regex Version();

    public static string Of(string pattern) => Meanings.GetValueOrDefault(pattern) ?? $"text that matches {pattern}";
}
