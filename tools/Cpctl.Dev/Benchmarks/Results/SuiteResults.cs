using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Cpctl.Dev.Benchmarks.Results;

/// <summary>Everything that a run has measured until now: the content of results.json.</summary>
/// <param name="GroupSeconds">How long each group took to measure.</param>
internal sealed record SuiteResults(
    RunConditions Conditions,
    IReadOnlyList<Figure> Figures,
    IReadOnlyList<RecordedWork> Timelines,
    IReadOnlyDictionary<string, double> GroupSeconds
)
{
    private static readonly JsonSerializerOptions Format = new(JsonSerializerDefaults.Web)
    {
        WriteIndented = true,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.CamelCase) },
    };

    /// <param name="file">The file name for the error message.</param>
    /// <exception cref="InvalidOperationException">The text is not a valid results.json.</exception>
    public static SuiteResults Parse(string json, string file)
    {
        try
        {
            return JsonSerializer.Deserialize<SuiteResults>(json, Format) ?? throw new JsonException("It is null.");
        }
        catch (JsonException e)
        {
            throw new InvalidOperationException($"{file} is not the results.json of a run of `tools/dev bench all`: {e.Message}", e);
        }
    }

    public string ToJson() => JsonSerializer.Serialize(this, Format) + "\n";
}

/// <param name="Load">The machine's load average when the run began.</param>
/// <param name="RequestsPerSecond">The request rate on each route to the API. Results that omit it were measured with 10.</param>
internal sealed record RunConditions(
    DateTimeOffset Began,
    string Kubernetes,
    string Etcd,
    string Cpctl,
    int Cores,
    double Load,
    int Rounds,
    int WritesPerSecond,
    int RequestsPerSecond = 10
)
{
    public override string ToString() =>
        $"{Began:yyyy-MM-dd HH:mm} UTC, Kubernetes {Kubernetes}, etcd {Etcd}, {Cpctl}, {Cores} cores, load average {Load:0.0} at the start, "
        + $"{Rounds} round(s), {WritesPerSecond} writes/s to etcd and {RequestsPerSecond} requests/s on each way to the API during rollouts";
}
