using System.Text.Json.Nodes;

namespace Cpctl.KubeClient.Tests.Testing;

internal static class StoredEvents
{
    /// <summary>Reads the Events of an API that holds nothing else. It makes no request, so it works while those are refused.</summary>
    public static List<JsonNode> Events(this FakeKubernetes api) =>
        [.. api.Everything().Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(json => JsonNode.Parse(json)!)];
}
