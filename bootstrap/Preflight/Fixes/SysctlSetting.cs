namespace Cpctl.Bootstrap.Preflight.Fixes;

/// <summary>A setting of sysctl, such as net.ipv4.ip_forward.</summary>
/// <param name="Name">The name in dotted form.</param>
/// <param name="Value">The desired value.</param>
internal sealed record SysctlSetting(string Name, string Value)
{
    /// <summary>The current value; null when the kernel has no such setting.</summary>
    public string? Now { get; init; }

    /// <summary>Whether the kubelet refuses to start without this value.</summary>
    public bool IsRequired { get; init; }

    public string Line => $"{Name} = {Value}";
}
