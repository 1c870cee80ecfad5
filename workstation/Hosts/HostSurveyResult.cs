using System.Globalization;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;
using Cpctl.Pki.Credentials;
using Cpctl.Workstation.Files;

namespace Cpctl.Workstation.Hosts;

/// <summary>The state of a host, as the script survey.sh reported it over ssh.</summary>
/// <param name="ClockOffset">How far the host's clock is ahead of the workstation's.</param>
internal sealed record HostSurveyResult(IReadOnlyDictionary<string, string> Values, NodeIdentity? Node, TimeSpan ClockOffset)
{
    /// <summary>Whether the host is a fully installed node: it has no record of an unfinished bootstrap, restore or join.</summary>
    public bool IsNode => Node is not null && (Has("finished") || !Has("begun"));

    /// <summary>Whether the host is not a cpctl node, and has not started to become one.</summary>
    public bool IsBare => Node is null && !Has("begun") && !Has("finished");

    /// <summary>Whether a bootstrap or restore is unfinished here.</summary>
    public bool IsBootstrapping => !IsNode && this["begun"] == "bootstrap";

    /// <summary>Whether the host is a node with an unfinished <c>cpctl reset</c>. Its keys and its data may be gone already.</summary>
    public bool IsResetting => IsNode && Has("left");

    /// <summary>The cluster CAs that the host trusts.</summary>
    public IReadOnlyList<X509Certificate2> Authorities =>
        RemoteCredentialCheck.Authorities(RemoteCredentialCheck.Decode(this["authorities"]));

    /// <summary>The version of the kubelet at the path where cpctl installs one; null if the host uses another, or has none.</summary>
    public string? OwnKubelet => ReleaseVersion.InKubeletOutput(this["own-kubelet"]);

    public string Architecture =>
        this["architecture"] switch
        {
            "x86_64" => "amd64",
            "aarch64" => "arm64",
            var other => other ?? "unknown",
        };

    public string? this[string name] => Values.GetValueOrDefault(name) is { Length: > 0 } value ? value : null;

    /// <exception cref="CpctlException">The host's node.json is damaged (exit code 1).</exception>
    public static HostSurveyResult Parse(string printed, DateTimeOffset now)
    {
        var values = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var pair in printed.Split('\n').Select(line => line.Split('=', 2)).Where(pair => pair.Length == 2))
            values[pair[0]] = pair[1];
        _ = long.TryParse(values.GetValueOrDefault("time"), CultureInfo.InvariantCulture, out var seconds);
        var node = values.TryGetValue("node", out var json) ? Identity(json) : null;
        return new HostSurveyResult(values, node, TimeSpan.FromSeconds(seconds - now.ToUnixTimeSeconds()));
    }

    public bool Has(string name) => this[name] is not null;

    /// <summary>Whether one of the host's interfaces has the address, and not only temporarily.</summary>
    public bool Owns(string ip) => this["addresses"]?.Split(' ').Contains(ip, StringComparer.Ordinal) == true;

    private static NodeIdentity Identity(string json)
    {
        try
        {
            return JsonSerializer.Deserialize(json, HostsJson.Default.NodeIdentity) is { Name: not null, Ip: not null } node
                ? node
                : throw new JsonException("a field is missing");
        }
        catch (JsonException e)
        {
            throw new CpctlException(
                ExitCode.Failed,
                "/var/lib/cpctl/node.json is damaged",
                e.Message,
                "Run `cpctl machine repair` on the host: it repairs the file or says what to do.",
                e
            );
        }
    }
}
