using System.Text;
using System.Text.Json;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Tests.Testing;

namespace Cpctl.Api.Tests.Contract.Configuration;

[Trait("Category", "Unit")]
public sealed class KubectlDocumentReaderTests : IDisposable
{
    private const string Head = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\n";
    private const string Json = """{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "a"}}""";

    /// <summary>YAML fragments with unusual scalars and syntax. Each is appended to the head of a document.</summary>
    private static readonly string[] Fields =
    [
        "x: [0891, 0644, -0644, 0o17, 0b101, -0b11, 0x1F, -0x1f, 0X1f, 1_000, 0_8, +1, 0, -0, 00, 0x, 0b2, 1f, _1, 1:30, 10e, 0e0]",
        "x: [1_0.5, 1e3, 1.0, .5, -.5, +.5, 1., .5_0, ._5, -0.0, 1e-7, 1.5e+3, 1e21, 1e400, 1.2.3, 12e03456, 1234e56, -, +, .]",
        "x: [9223372036854775807, -9223372036854775808, 9223372036854775808, 18446744073709551616, 0xFFFFFFFFFFFFFFFFFF]",
        "x: [y, N, yes, Off, ON, oN, True, tRUE, ~, Null, nULL, '', 'yes', \"0644\", =, <<, 2001-01-01, 2001-12-14t21:59:43.10-05:00]",
        "x: {1: a, 0x10: b, yes: c, off: d, 1.50: e, 1e3: f, 1e6: g, 0.00001: h, 3.14159265358979: i, 2001-01-01: j, '<<': k, '01': l}",
        "x: [!!binary aGk=, !!binary /w==, !!int '5', !!float 1, !!bool 'yes', !!null '', !!str 5, ! 5, !own 5, !!timestamp 2001-01-01]",
        "x: [!!set {a}, !!map {a: 1}, !!seq [1], !own [1]]\nz: !!binary |\n  aGVs\n  bG8=",
        "a: &a {p: 1, q: 1}\nb: &b {q: 2, r: 2}\nc: {p: 0, <<: *a}\nd: {<<: [*a, *b], r: 3}\ne: {<<: *a, <<: *b}\nf: {<<: {<<: *b, s: 4}}",
        "a: &a one\nb: *a\nc: &a two\nd: *a\n*a : key\ne: {k: 1, k: 2}",
        "a: |\n  one\n   two\n\nb: >-\n  one\n  two\n\n  three\nc: |+\n  kept\n\nd: |2\n    indented\n  --- not a separator\ne: |\n\n  x\n  \ty",
        "a:\t1\nb: {c:1, d: e:f, g: http://h/i}\n? j\n: k\nl: a#b #c\nm: one\n  two\no: \"\\x41\\u00e9\\U0001F600\\t\\e\"\np: é😀",
        "a: \"one\ntwo\"\nb:\n  c: 'one\n  two'\n  d: \"one\\\n  two\"",
        "a: [one,\ntwo\n]\nb:\n  c: [\n    \"one\",\n  ]\n  d: {\n  e: 1,\n}",
        "a: \"\\'\"#c\nb: [c]#d\ne: |#f\n  g\n---#h",
        "a:\n- b\n-\n- - c\n-   d: 1\n    e:\nf:\n  # comment\n...",
        "a: |\r\n  one\r\n  two\r\nb: 1\r",
    ];

    private readonly TempDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public Task Documents_Yaml_MeanWhatTheyMeanToKubectl() =>
        AssertAsKubectlAsync(
            string.Join(
                "\n--- # next\n",
                [
                    $"\uFEFF{Head}",
                    "null",
                    "# nothing",
                    $"\uFEFF{Head}",
                    Json,
                    .. Fields.Select(fields => Head + fields),
                    "apiVersion: v1\nkind: ConfigMapList\nitems:\n- metadata: {name: b}\n- {apiVersion: v1, kind: Secret, metadata: {name: c}}",
                    "apiVersion: v1\nkind: List\nitems:",
                    "apiVersion: v1\nkind: List\nmetadata: {name: d}\nitems: []",
                    $"apiVersion: example.org/v1\nkind: Bundle\nmetadata: {{name: e}}\nitems: [{Json}]",
                    "apiVersion: example.org/v1\nkind: AllowList\nmetadata: {name: f}\nspec: {}",
                    $"{Head}last: |\n  line without an end",
                ]
            )
        );

    [Fact]
    public Task Documents_JsonValuesOneAfterAnother_MeanWhatTheyMeanToKubectl() =>
        AssertAsKubectlAsync(
            $$"""{{Json}}{{Json}} null {{Json[..^1]}},{{'\t'}}"x": ["\ud83d\ude00\/", 1.0, 1e3, 0.5, true, null], "k": 1, "k": 2}"""
        );

    [Fact]
    public void Documents_WholeNumbers_AreWrittenAsIntegers() =>
        Assert.Equal("[1000,1,10000000000000000]", KubectlDocumentReader.Documents("[1e3, 1.0, 1e16]")[0].ToJsonString());

    [Fact]
    public void Documents_WhatOnlyYaml12Allows_StaysReadable() =>
        Assert.Equal(
            """{"a":["http://h/?i",420,"1"],"b":{"c":["http://h/?i",420,"1"]}}""",
            KubectlDocumentReader.Documents("a: &a.1 [http://h/?i, 0644, '1']\nb: {c: *a.1}").Single().ToJsonString()
        );

    [Theory]
    [InlineData("{kind: AllowList, metadata: {name: a}, items: [10.0.0.1]}")]
    [InlineData("{kind: Basket, metadata: {name: a}, items: []}")]
    public void Objects_CustomResourceWithOtherItems_StaysOneObject(string text)
    {
        var document = KubectlDocumentReader.FirstDocument(text);

        Assert.Same(document, Assert.Single(KubectlDocumentReader.Objects(document)));
    }

    [Theory]
    [InlineData("a: 1\nb: !!int c", 2, "does not fit its tag !!int")]
    [InlineData("a: 1\nb: !!binary '%'", 2, "Base-64")]
    [InlineData("a: &a 1\n---\nb: *a", 3, "names no anchor")]
    [InlineData("a: &a 1\nb: {<<: *a}", 2, "<< needs a mapping")]
    [InlineData("a: 1\n[b]: 2", 2, "a key must be a single value")]
    [InlineData("a: &a [*a]", 1, "nested too deeply")]
    [InlineData("{}\n{}\n{\"a\" 1}", 3, "not valid JSON")]
    public void Documents_WhatKubectlRefuses_NamesTheLine(string text, int line, string why)
    {
        var error = Assert.Throws<YamlFormatException>(() => KubectlDocumentReader.Documents(text));

        Assert.Equal(line, error.Position.Line);
        Assert.Contains(why, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Documents_AliasesThatMultiply_AreRefused()
    {
        var levels = Enumerable.Range(1, 30).Select(level => $"a{level}: &a{level} [*a{level - 1}, *a{level - 1}]\n");

        var error = Assert.Throws<YamlFormatException>(() =>
            KubectlDocumentReader.Documents($"a0: &a0 {new string('x', 10_000)}\n{string.Concat(levels)}")
        );

        Assert.Contains("too large", error.Message, StringComparison.Ordinal);
    }

    /// <summary>Formats JSON for comparison, with sorted fields and with numbers as Go represents them.</summary>
    private static string Canonical(JsonElement element) =>
        element.ValueKind switch
        {
            JsonValueKind.Object =>
                $"{{{string.Join(", ", element.EnumerateObject().Select(field => $"{field.Name}: {Canonical(field.Value)}").Order(StringComparer.Ordinal))}}}",
            JsonValueKind.Array => $"[{string.Join(", ", element.EnumerateArray().Select(Canonical))}]",
            JsonValueKind.Number => element.TryGetInt64(out var whole) ? $"{whole}" : $"{element.GetDouble()}",
            JsonValueKind.String => $"'{element.GetString()}'",
            _ => element.GetRawText(),
        };

    private static List<string> Values(string json)
    {
        var values = new List<string>();
        var reader = new Utf8JsonReader(Encoding.UTF8.GetBytes(json), new() { AllowMultipleValues = true });
        while (reader.Read())
            values.Add(Canonical(JsonElement.ParseValue(ref reader)));
        return values;
    }

    /// <summary>
    /// Asserts that cpctl parses a file as kubectl does. An empty local patch prints the objects that `kubectl apply` would send, without a
    /// server.
    /// </summary>
    private async Task AssertAsKubectlAsync(string text)
    {
        var nowhere = _directory.Write(
            "config",
            "{current-context: c, contexts: [{name: c, context: {cluster: c}}], clusters: [{name: c, cluster: {server: 'https://127.0.0.1:1'}}]}"
        );
        string[] arguments = ["patch", "--local", "-f", _directory.Write("manifest", text), "--type=merge", "-p={}", "-o=json"];
        var expected = Values(await Kubectl.RunAsync(_directory.Path, nowhere, arguments));

        var objects = KubectlDocumentReader.Documents(text).SelectMany(KubectlDocumentReader.Objects);

        Assert.NotEmpty(expected);
        Assert.Equal(string.Join('\n', expected), string.Join('\n', Values(string.Concat(objects.Select(one => one!.ToJsonString())))));
    }
}
