using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Admission;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Cluster.Tests.Admission;

/// <summary>A recovery relaxes admission, and the operator enforces it again.</summary>
[Trait("Category", "Unit")]
public sealed class AdmissionReenablerTests
{
    private const string Gate = """
        metadata: {name: gate}
        webhooks:
        - name: all
          failurePolicy: Fail
          timeoutSeconds: 10
          clientConfig: {url: "https://gate.example"}
          rules: [{apiGroups: ["*"], resources: ["*"], operations: ["*"]}]
        - name: ingresses
          failurePolicy: Fail
          timeoutSeconds: 10
          rules: [{apiGroups: [networking.k8s.io], resources: [ingresses], operations: ["*"]}]
        """;

    private const string Policy = """
        metadata: {name: owners}
        spec: {matchConstraints: {resourceRules: [{apiGroups: [""], resources: [secrets], operations: [CREATE]}]}}
        """;

    private const string Binding = "{metadata: {name: owners}, spec: {policyName: owners, validationActions: [Deny, Audit]}}";
    private const string Enforced = "Fail 10, Fail 10; Deny Audit";

    private static readonly ResourceType<AdmissionWebhookOrPolicy> Validating = AdmissionRelaxation.Kinds[^1];

    private readonly FakeKubernetes _api = new();
    private readonly FakeTimeProvider _time = new();
    private readonly FailureTracker _failures;
    private readonly AdmissionReenabler _controller;
    private string? _fault = "connection refused";

    public AdmissionReenablerTests()
    {
        var client = _api.For(AdmissionReenabler.Declaration);
        _failures = new(_time);
        _controller = new(client, work => work(client), _time) { Probe = (_, _, _) => Task.FromResult<string?>(_fault) };
        _api.Put(Validating, Read(Gate));
        _api.Put(AdmissionRelaxation.Policies, Read(Policy));
        _api.Put(AdmissionRelaxation.Bindings, Read(Binding));
    }

    private AdmissionWebhookOrPolicy Stored => _api.Get(Validating, null, "gate");

    private string State =>
        string.Join(", ", Stored.Webhooks!.Select(one => $"{one!["failurePolicy"]} {one["timeoutSeconds"]}"))
        + "; "
        + string.Join(' ', Actions.Select(one => $"{one}"));

    private JsonArray Actions => _api.Get(AdmissionRelaxation.Bindings, null, "owners").Spec!["validationActions"]!.AsArray();

    [Fact]
    public async Task Webhook_IsDown_StaysRelaxedAndReportedUntilItHasAnsweredForTwoMinutes()
    {
        Assert.Equal(["ValidatingAdmissionPolicyBinding owners", "ValidatingWebhookConfiguration gate"], await RelaxAsync());
        Assert.Equal("Ignore 1, Fail 10; Warn Audit", State);

        await PassAsync(0, 120);
        Assert.Equal("Ignore 1, Fail 10; Deny Audit", State);
        var notice = Assert.Single(_failures.Lasting);
        Assert.True(notice.IsNotice);
        Assert.Equal("ValidatingWebhookConfiguration gate still fails open: all does not answer: connection refused", notice.Error);

        _fault = null;
        await PassAsync(0, 119);
        Assert.Equal("Ignore 1, Fail 10; Deny Audit", State);
        await PassAsync(1);

        Assert.True(JsonNode.DeepEquals(Read(Gate).Webhooks, Stored.Webhooks));
        Assert.DoesNotContain(AdmissionRelaxPatches.Key, _api.Everything(), StringComparison.Ordinal);
        Assert.Empty(_failures.Lasting);
    }

    [Fact]
    public async Task Webhook_AnswersAndIsLostAgain_WaitsAnew()
    {
        await RelaxAsync();
        foreach (var fault in new[] { null, "timeout", null })
        {
            _fault = fault;
            await PassAsync(0, 100);
        }

        Assert.StartsWith("Ignore 1", State, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(1, true)]
    [InlineData(2, false)]
    [InlineData(2, true)]
    public async Task Relax_InterruptedAndRepeated_NamesAllAndKeepsTheFormerValues(int write, bool tookEffect)
    {
        (_api.FailAtWrite, _api.FailAfterEffect) = (write, tookEffect);
        await Assert.ThrowsAsync<KubernetesTransportException>(() => RelaxAsync());

        Assert.Equal(2, (await RelaxAsync()).Count);
        _fault = null;
        await PassAsync(0, 120);

        Assert.Equal(Enforced, State);
    }

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public async Task Relax_PoliciesNotAskedForOrNotServed_ChangesOnlyWebhooks(bool relaxesPolicies, bool areServed)
    {
        _api.Refuse = (_, path) =>
            !areServed && path.Contains("admissionpolic", StringComparison.Ordinal)
                ? new KubernetesApiException(HttpStatusCode.NotFound, "NotFound", "no such resource")
                : null;

        await RelaxAsync(relaxesPolicies);

        Assert.Equal("Ignore 1, Fail 10; Deny Audit", State);
    }

    [Fact]
    public async Task Enforce_OnePatchIsRefused_SaysSoAndEnforcesTheOthers()
    {
        await RelaxAsync();
        _fault = null;
        _api.Refuse = (verb, path) =>
            verb == "patch" && path.EndsWith("/owners", StringComparison.Ordinal)
                ? new KubernetesApiException(HttpStatusCode.Forbidden, "Forbidden", "no")
                : null;

        await PassAsync(0, 120, 60);

        Assert.Equal("Fail 10, Fail 10; Warn Audit", State);
        Assert.Contains("owners stays relaxed: no", Assert.Single(_failures.Lasting).Error, StringComparison.Ordinal);
    }

    /// <summary>The first annotation is the fixture of format 1. The user has set the timeout since.</summary>
    [Theory]
    [InlineData("""{"all":{"failurePolicy":"Fail","timeoutSeconds":10}}""", "Fail 3", 0)]
    [InlineData("{damaged", "Ignore 3", 1)]
    public async Task Enforce_AStoredObject_UndoesOnlyWhatWasRelaxed(string annotation, string expected, int notices)
    {
        var stored = Read("{metadata: {name: gate, labels: {cpctl.dev/relaxed: '1'}}}");
        stored.Metadata.Annotations = new Dictionary<string, string> { ["cpctl.dev/relaxed"] = annotation };
        stored.Webhooks = Yaml.Read("[{name: all, failurePolicy: Ignore, timeoutSeconds: 3}]")!.AsArray();
        _api.Put(Validating, stored);
        _fault = null;

        await PassAsync(0, 120, 60);

        Assert.Equal(($"{expected}; Deny Audit", notices), (State, _failures.Lasting.Count));
    }

    private static AdmissionWebhookOrPolicy Read(string yaml) => Yaml.Read(yaml)!.Deserialize(ApiJson.Default.AdmissionWebhookOrPolicy)!;

    private async Task<List<string>> RelaxAsync(bool relaxesPolicies = true)
    {
        var names = new List<string>();
        await AdmissionRelaxation.RunAsync(_api, relaxesPolicies, names.Add, Cancellation);
        return names;
    }

    /// <summary>Runs a round after each pause.</summary>
    private async Task PassAsync(params int[] seconds)
    {
        FailureTracker.Current = _failures;
        foreach (var pause in seconds)
        {
            _time.Advance(TimeSpan.FromSeconds(pause));
            await _controller.RoundAsync(Cancellation);
        }
    }
}
