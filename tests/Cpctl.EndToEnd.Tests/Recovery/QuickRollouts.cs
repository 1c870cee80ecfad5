using System.Text.Json.Nodes;
using Cpctl.EndToEnd.Tests.Upgrades;

namespace Cpctl.EndToEnd.Tests.Recovery;

/// <summary>Settings for tests that restart API servers on their way, where the default drain would cost a minute each time.</summary>
internal static class QuickRollouts
{
    /// <param name="file">A ControlPlane's configuration file.</param>
    public static void Configure(JsonObject file)
    {
        var spec = file["spec"]!;
        UpgradeSteps.SetShortDrains(spec);
        spec["rollout"] = new JsonObject { ["minReadySeconds"] = 1 };
    }
}
