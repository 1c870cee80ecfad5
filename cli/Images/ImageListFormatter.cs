using System.Text.Json.Nodes;
using Cpctl.Bootstrap.NodeImages;
using Cpctl.Cli.Terminal;

namespace Cpctl.Cli.Images;

/// <summary>Formats the images that a node needs as a table or JSON.</summary>
internal static class ImageListFormatter
{
    private const string NotKnown = "not known";

    public static void Write(TerminalWriter output, IReadOnlyList<NeededImage> images)
    {
        var table = new TextTable("IMAGE", "DIGEST", "ON THIS MACHINE");
        foreach (var image in images)
            table.Add(image.Name, image.Digest ?? NotKnown, Presence(image.IsPresent));
        table.Write(output);
    }

    public static JsonObject ToJson(IReadOnlyList<NeededImage> images) => new() { ["items"] = new JsonArray([.. images.Select(ToJson)]) };

    private static JsonNode ToJson(NeededImage image) =>
        new JsonObject
        {
            ["image"] = image.Name,
            ["digest"] = image.Digest,
            ["present"] = image.IsPresent,
        };

    private static string Presence(bool? isPresent) =>
        isPresent switch
        {
            true => "yes",
            false => "no",
            null => NotKnown,
        };
}
