using Cpctl.Api.Contract.Resources;
using Cpctl.Simulation.Kernel;
using Cpctl.Simulation.Networking;

namespace Cpctl.Simulation.Hosts;

/// <summary>A machine's operating system: Debian with systemd, containerd, and a kubelet that has no unit.</summary>
internal static class HostSystem
{
    /// <summary>The installed kubelet. The file holds what <c>kubelet --version</c> prints.</summary>
    public const string KubeletProgram = "/usr/bin/kubelet";

    /// <summary>Prepares a blank machine's disk, and starts its services at each boot.</summary>
    public static void Install(Machine machine)
    {
        Write(machine.Paths.At("etc/machine-id"), $"{Json.Hash(machine.Name)}\n");
        Write(machine.Paths.At("etc/os-release"), "ID=debian\nVERSION_ID=\"13\"\n");
        Write(machine.Paths.At(KubeletProgram), $"Kubernetes {SupportedReleases.TestedKubernetes}\n");
        Write(machine.Paths.At("usr/bin/apt-get"), "");
        machine.Booted += Boot;
    }

    public static void Write(string file, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        File.WriteAllText(file, text);
    }

    private static void Boot(Machine machine)
    {
        machine.Part<Runtime>().Runs.Clear();
        machine.Part<Runtime>().Sandboxes.Clear();
        Write(machine.Paths.RuntimeSocket, "");
        machine.Start("containerd", process => process.Ended).TryListen(SimulatedNetwork.RuntimePort, new CriServer(machine));
        var units = new Units(machine);
        machine.Systemctl = units.Systemctl;
        machine.Start("systemd", units.RunAsync);
    }
}
