using System.IO.Pipelines;
using System.Text.Json.Nodes;
using Cpctl.ApiModel;

namespace Cpctl.Cli.Tests.Operator.Growth;

/// <summary>Counts what the API hands out, and delivers watch events without leaving <see cref="OneThread"/>.</summary>
internal sealed class GeneratedApi(TimeProvider time) : ModelApi(time)
{
    public ApiTraffic Traffic { get; set; } = new();

    /// <summary>Is called with the plural and the name of each object that the operator has written.</summary>
    public Action<string, string>? Written { get; set; }

    /// <summary>The cost of answering requests, which is subtracted from the client's because both share a thread.</summary>
    public Cost Cost { get; private set; }

    protected override PipeScheduler Watchers { get; } = new InlineScheduler();

    public JsonObject Get(string plural, string name) => Find(plural, null, name)!;

    public void Put(GeneratedObject changed)
    {
        var json = changed.Make();
        var metadata = json["metadata"] ??= new JsonObject();
        metadata["name"] = changed.Name;
        if (changed.Namespace is not null)
            metadata["namespace"] = changed.Namespace;
        if (changed.IsForeign)
            metadata["uid"] = $"foreign-uid-{changed.Name}";
        Put(changed.Plural, json);
    }

    /// <summary>Drops the history of changes. Call it only while all watches are open.</summary>
    public void Compact() => Store.Compact(Store.Revision);

    /// <summary>Returns the process's live bytes, without the API's history and its cache of parsed objects.</summary>
    public long MeasureMemory()
    {
        Compact();
        DropParsed();
        return GC.GetTotalMemory(forceFullCollection: true);
    }

    protected override HttpResponseMessage Answer(ApiCall call)
    {
        var before = Cost.SoFar;
        Traffic.Requests++;
        try
        {
            if (call.Path == "/version")
                return ApiCall.Answer(new JsonObject { ["gitVersion"] = GeneratedCluster.Version });

            var answer = base.Answer(call);
            if (call.Verb != "watch")
                Count(answer.Content.ReadAsByteArrayAsync().GetAwaiter().GetResult());
            if (call.Verb == "list")
                Traffic.Pages.Add((call.Plural!, call.Listed));
            if (call.Verb is "get" or "list" or "watch")
                return answer;

            Traffic.Writes.Add(call.Plural!);
            Written?.Invoke(call.Plural!, call.Name!);
            return answer;
        }
        finally
        {
            Cost += Cost.SoFar - before;
        }
    }

    protected override bool Delivers(byte[] line)
    {
        Count(line);
        return true;
    }

    private void DropParsed()
    {
        foreach (var value in Store.Range("/"))
            value.Parsed = null;
    }

    private void Count(ReadOnlySpan<byte> json)
    {
        Traffic.Bytes += json.Length;
        Traffic.Foreign += json.Count("foreign-uid-"u8);
    }

    private sealed class InlineScheduler : PipeScheduler
    {
        public override void Schedule(Action<object?> action, object? state) => OneThread.Inline(() => action(state));
    }
}

/// <summary>An object that a node or an application writes.</summary>
/// <param name="Make">Returns its content, anew each time.</param>
internal sealed record GeneratedObject(string Plural, string? Namespace, string Name, Func<JsonObject> Make)
{
    /// <summary>Whether the object is irrelevant to cpctl, such as a node's lease or an application's data.</summary>
    public bool IsForeign { get; init; }
}
