using System.Runtime.InteropServices;

namespace Cpctl.Cli.Tests.Operator.Growth;

/// <param name="Cpu">Of the whole process: means something only while nothing else runs in it.</param>
/// <param name="Allocated">Bytes, by this thread.</param>
[StructLayout(LayoutKind.Auto)]
internal readonly record struct Cost(TimeSpan Cpu, long Allocated)
{
    public static Cost SoFar => new(Environment.CpuUsage.TotalTime, GC.GetAllocatedBytesForCurrentThread());

    public static Cost operator +(Cost one, Cost other) => new(one.Cpu + other.Cpu, one.Allocated + other.Allocated);

    public static Cost operator -(Cost one, Cost other) => new(one.Cpu - other.Cpu, one.Allocated - other.Allocated);
}
