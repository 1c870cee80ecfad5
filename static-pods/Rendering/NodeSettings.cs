using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.StaticPods.Rendering;

/// <summary>
/// The revision file with the settings that the agent applies itself: certificates, names, the virtual IP, the pod network and rollout
/// limits. Having them on disk lets an agent renew certificates while the API is down. To see what a new spec changes, the operator
/// compares it with this file and the API server's flags. A change to this file restarts nothing.
/// </summary>
public static class NodeSettings
{
    /// <summary>The prefix of the comment line that records an upgrade trial's <see cref="ControlPlaneSpec.TrialVersion"/>.</summary>
    private const string TrialMark = "# Release on trial: ";

    /// <summary>Caches parsed settings, because every heartbeat makes several controllers read the same few revisions.</summary>
    private static readonly ConditionalWeakTable<Revision, ControlPlaneSpec> Parsed = [];

    public static string FilePath => Path.Combine(NodeFiles.Paths.ConfigDirectory, "settings.yaml");

    /// <summary>Renders a revision's settings.yaml: a ControlPlane spec with only the fields that concern the agent.</summary>
    internal static RevisionFile Render(ControlPlaneSpec spec, ClusterRenderInputs facts)
    {
        var all = JsonSerializer.SerializeToNode(spec, ApiJson.Default.ControlPlaneSpec)!.AsObject();
        var settings = new JsonObject();
        foreach (var field in new[] { "version", "clusterName", "certSANs", "networking", "certificates", "encryption", "rollout" })
            settings[field] = all[field]?.DeepClone();

        if (Signer(all["apiServer"]!.AsObject()) is { Count: > 0 } signer)
            settings["apiServer"] = signer;

        if (all["virtualIP"] is { } virtualIP)
            settings["virtualIP"] = virtualIP.DeepClone();
        if (all["podNetwork"] is { } podNetwork)
            settings["podNetwork"] = podNetwork.DeepClone();
        settings["controlPlaneEndpoint"] = spec.ControlPlaneEndpoint ?? facts.ControlPlaneEndpoint;

        settings["etcd"] = new JsonObject { ["version"] = spec.EtcdVersion };

        // Remove the fields that only the operator uses, so that changing them does not create a revision.
        settings["rollout"]!.AsObject().Remove("paused");
        settings["rollout"]!.AsObject().Remove("maxUnavailable");
        settings["certificates"]!.AsObject().Remove("rotateEvery");
        settings["encryption"]!.AsObject().Remove("resources");
        var trial = spec.TrialVersion() is { } version ? $"{TrialMark}{version}\n" : "";
        return new(FilePath, ComponentNames.Settings, Yaml.Write(settings) + trial);
    }

    private static JsonObject Signer(JsonObject apiServer)
    {
        var settings = new JsonObject();
        foreach (var field in new[] { "serviceAccountSigningEndpoint", "serviceAccountPublicKeys" })
        {
            if (apiServer[field] is { } value)
                settings[field] = value.DeepClone();
        }

        return settings;
    }

    /// <summary>
    /// Returns the spec fields that a revision records; all other fields have their defaults. Callers share the object: do not change it.
    /// </summary>
    /// <exception cref="InvalidDataException">The revision has no settings file.</exception>
    public static ControlPlaneSpec Of(Revision revision) => Parsed.GetValue(revision, Parse);

    private static ControlPlaneSpec Parse(Revision revision)
    {
        var files = revision.Content.Files;
        var settings = files.FirstOrDefault(file => file.Path == FilePath) is { } file
            ? Read(file.Text)
            : throw new InvalidDataException($"revision {revision.Number} holds no {FilePath}");

        // The token issuers and the etcd prefix come from the manifest, because revisions of earlier releases store them nowhere else.
        if (files.FirstOrDefault(file => file is { Component: ComponentNames.ApiServer, IsManifest: true }) is { } manifest)
        {
            var flags = Flags(manifest.Text);
            settings.ApiServer.ServiceAccountIssuers = [.. flags["service-account-issuer"]];
            if (flags["etcd-prefix"].LastOrDefault() is { } prefix)
                settings.ApiServer.ExtraArgs = new Dictionary<string, string>(StringComparer.Ordinal) { ["etcd-prefix"] = prefix };
        }

        return settings;
    }

    /// <summary>Parses a revision's settings.yaml into a spec. Fields that the file does not record have their defaults.</summary>
    /// <exception cref="InvalidDataException">The text is not a settings file.</exception>
    public static ControlPlaneSpec Read(string text) => PureCalls.Current.Call(text, Deserialize);

    private static ControlPlaneSpec Deserialize(string text)
    {
        try
        {
            var trial = new RevisionFile(FilePath, ComponentNames.Settings, text).ValueAfter(TrialMark);
            return Yaml.Read(text)?.Deserialize(ApiJson.Default.ControlPlaneSpec)?.WithTrialVersion(trial)
                ?? throw new InvalidDataException($"{FilePath} holds no settings");
        }
        catch (Exception e) when (e is YamlFormatException or JsonException)
        {
            throw new InvalidDataException($"{FilePath} holds no settings: {e.Message}", e);
        }
    }

    /// <summary>Reads the value of spec.apiServer.shutdownDelayDuration from an API server's manifest; zero if it is not set.</summary>
    public static TimeSpan ShutdownDelay(string manifest) =>
        GoDuration.TryParse(Flags(manifest)["shutdown-delay-duration"].LastOrDefault(), out var delay) ? delay : TimeSpan.Zero;

    /// <summary>Parses the flags of a static pod manifest. A repeated flag keeps its values in order.</summary>
    /// <exception cref="InvalidDataException">The text is not a pod manifest.</exception>
    private static ILookup<string, string> Flags(string manifest)
    {
        try
        {
            // Fill the port placeholder with a dummy value, because the manifest is not valid YAML otherwise.
            var filled = manifest.Replace(NodePlaceholders.SlotPort, "0", StringComparison.Ordinal);
            return (Yaml.Read(filled)?["spec"]?["containers"]?[0]?["command"]?.AsArray() ?? [])
                .Select(argument => argument!.GetValue<string>().Split('=', 2))
                .Where(flag => flag is [['-', '-', ..], _])
                .ToLookup(flag => FlagName.Normalised(flag[0][2..]), flag => flag[1], StringComparer.Ordinal);
        }
        catch (Exception e) when (e is YamlFormatException or InvalidOperationException)
        {
            throw new InvalidDataException($"a manifest is none: {e.Message}", e);
        }
    }
}
