using System.Security.Cryptography;
using System.Text;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Nodes;
using Cpctl.Workstation.Files;
using Cpctl.Workstation.Ssh;

namespace Cpctl.Workstation.Hosts;

/// <summary>Decides which proxy a host's commands and its container runtime use: the cluster file's, or else the host's. Pure.</summary>
internal static class HostProxyResolver
{
    /// <returns>The variables as NAME=VALUE; none if neither the file nor the host names a proxy.</returns>
    public static IReadOnlyList<string> Variables(RemoteHost host, ProxySpec? field, ControlPlaneSpec spec)
    {
        var facts = host.Facts!;
        var (http, https) = (field?.Url ?? facts["http-proxy"], field?.Url ?? facts["https-proxy"]);
        if (http is null && https is null)
            return [];

        string[] own = [.. NoProxyEntries.Present(_ => facts["no-proxy"]), .. field?.NoProxy ?? [], .. spec.VirtualAddresses];
        var direct = own.Concat(["localhost", "127.0.0.1"]).Union(NoProxyEntries.Missing(own, spec, host.Ip ?? "localhost"));
        (string Name, string? Value)[] all = [("HTTP_PROXY", http), ("HTTPS_PROXY", https), ("NO_PROXY", string.Join(',', direct))];

        // Set each variable in both spellings: Go prefers upper-case names, while apt and curl prefer lower-case ones.
        return [.. all.SelectMany(one => new[] { $"{one.Name}={one.Value}", $"{one.Name.ToLowerInvariant()}={one.Value}" })];
    }

    /// <summary>
    /// Returns the script that sets the container runtime's proxy variables; null if no change is needed. If the file sets no proxy and
    /// cpctl never configured one, the runtime is left alone if it already has a proxy or the host is already a node.
    /// </summary>
    public static RemoteScript? RuntimeChange(RemoteHost host, ProxySpec? field)
    {
        var facts = host.Facts!;
        if (field is null && !facts.Has("proxy-drop-in") && (facts.IsNode || facts.Has("runtime-has-proxy")))
            return null;

        var lines = string.Concat(host.Variables.Select(variable => $"Environment=\"{Escape(variable)}\"\n"));
        var dropIn = lines.Length == 0 ? "" : $"# Written by cpctl apply. Set proxy in the cluster file's Hosts.\n[Service]\n{lines}";
        var hash = lines.Length == 0 ? null : Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(dropIn)));
        var gated = host.RunsControlPlane ? "gated" : "";
        return facts["proxy-drop-in"] == hash ? null : HostScripts.Named("proxy", facts["runtime"]!, dropIn, gated);
    }

    /// <summary>Escapes text for a quoted value of a systemd unit, where % begins a specifier.</summary>
    private static string Escape(string text) =>
        text.Replace(@"\", @"\\", StringComparison.Ordinal)
            .Replace("\"", "\\\"", StringComparison.Ordinal)
            .Replace("%", "%%", StringComparison.Ordinal);
}
