using System.Text;
using System.Text.Json;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Machines.Configuration;

namespace Cpctl.TestSupport;

/// <summary>Pools and configurations from YAML, as people write them.</summary>
internal static class MachineSpecs
{
    /// <summary>The content of every file from a Secret.</summary>
    public const string Password = "for-root-only";

    /// <summary>The Secret shipper, with the key token.</summary>
    public static Secret Secret =>
        new()
        {
            Metadata = new ObjectMeta { Name = "shipper", Namespace = "cpctl-system" },
            Data = new Dictionary<string, byte[]> { ["token"] = Encoding.UTF8.GetBytes(Password) },
        };

    public static IReadOnlyDictionary<string, Secret> Secrets => new Dictionary<string, Secret> { ["shipper"] = Secret };

    public static NodePoolSpec Pool(string yaml) => Yaml.Read(yaml).Deserialize(ApiJson.Default.NodePoolSpec)!;

    /// <param name="machine">NodePool.spec.machine.</param>
    public static MachineConfiguration ConfigurationOf(string machine, string? package = null)
    {
        var spec = Yaml.Read(machine).Deserialize(ApiJson.Default.MachineSpec)!;
        return MachineConfiguration.Of(new NodePoolSpec { Machine = spec }, package, []) with
        {
            Secrets = MachineSecretCache.Files(spec, Secrets),
        };
    }
}
