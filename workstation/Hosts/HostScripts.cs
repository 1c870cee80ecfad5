using Cpctl.Workstation.Ssh;

namespace Cpctl.Workstation.Hosts;

/// <summary>The shell scripts of this folder, for the work that comes before a host has cpctl.</summary>
internal static class HostScripts
{
    public static RemoteScript Named(string name, params IReadOnlyList<string> arguments)
    {
        using var reader = new StreamReader(typeof(HostScripts).Assembly.GetManifestResourceStream($"{name}.sh")!);
        return new RemoteScript(reader.ReadToEnd(), arguments);
    }
}
