using Cpctl.DevCluster.Installation;

namespace Cpctl.EndToEnd.Tests.Upgrades;

/// <summary>Waits for status conditions of the ControlPlane.</summary>
internal static class Conditions
{
    private static readonly TimeSpan Soon = TimeSpan.FromMinutes(1);

    /// <summary>Waits until the ControlPlane's condition has the given status, and its message contains the text.</summary>
    public static Task SaysAsync(this ControlPlaneEdit edit, string type, string status, string text = "") =>
        Eventually.HoldsAsync($"{type} is {status}", Soon, async () =>
        {
            var conditions = (await edit.ReadAsync(TestContext.Current.CancellationToken))["status"]?["conditions"]?.AsArray() ?? [];
            var condition = conditions.FirstOrDefault(condition => (string?)condition!["type"] == type);
            return (string?)condition?["status"] == status && ((string?)condition["message"] ?? "").Contains(text, StringComparison.Ordinal)
                ? null
                : $"{condition}";
        });
}
