using System.Text.Json.Nodes;

namespace Cpctl.StaticPods.Rendering;

/// <summary>Least-privilege security contexts for static pods.</summary>
public static class StaticPodSecurityContexts
{
    public static JsonObject Pod() => new() { ["seccompProfile"] = new JsonObject { ["type"] = "RuntimeDefault" } };

    /// <summary>
    /// The container's securityContext: only the given <paramref name="capabilities"/>, and a read-only root file system.
    /// </summary>
    /// <param name="capabilities">The Linux capabilities to add.</param>
    /// <param name="keepsDefault">Whether to keep the container runtime's default capabilities.</param>
    /// <param name="user">The user and group id; 0 leaves it unset, so the image's user (root in all of them) applies.</param>
    public static JsonObject Container(IReadOnlyList<string>? capabilities = null, bool keepsDefault = false, int user = 0)
    {
        var rights = new JsonObject();
        if (!keepsDefault)
            rights["drop"] = new JsonArray { (JsonNode)"ALL" };

        if (capabilities is { Count: > 0 })
            rights["add"] = JsonTree.Strings(capabilities);

        var context = new JsonObject
        {
            ["allowPrivilegeEscalation"] = false,
            ["readOnlyRootFilesystem"] = true,
            ["capabilities"] = rights,
        };
        if (user != 0)
        {
            context["runAsNonRoot"] = true;
            context["runAsUser"] = user;
            context["runAsGroup"] = user;
        }

        return context;
    }
}
