using System.Net;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.NodeLocal;
using Cpctl.Recovery.Restore;

namespace Cpctl.Recovery.Tests.Restore;

[Trait("Category", "Unit")]
public sealed class FailOpenWebhooksPhaseTests
{
    private const string Webhooks = """
        [{name: all, failurePolicy: Fail, rules: [{apiGroups: ["*"], resources: ["*"], operations: ["*"]}]}]
        """;

    private const string Denial = "ValidatingAdmissionPolicy 'owners' with binding 'owners' denied request: no owner";

    private readonly FakeKubernetes _api = new();

    [Fact]
    public async Task Relax_NoWebhook_ChangesAndSaysNothing()
    {
        Assert.Empty(await WarningsAsync());
        Assert.Empty(_api.Writes);
    }

    /// <param name="refusal">The server's answer to the first patch. A policy that was just relaxed still denies for a moment.</param>
    [Theory]
    [InlineData(Denial, "relaxed so that the cluster can start: MutatingWebhookConfiguration gate.")]
    [InlineData("it is invalid", "a webhook whose pods are lost may keep the cluster from starting: it is invalid")]
    public async Task Relax_TheFirstPatchIsRefused_SaysWhatCameOfIt(string refusal, string warning)
    {
        _api.Put(
            new ResourceType<AdmissionWebhookOrPolicy>("admissionregistration.k8s.io", "v1", "", "mutatingwebhookconfigurations", false),
            new AdmissionWebhookOrPolicy
            {
                Metadata = new() { Name = "gate" },
                Webhooks = Yaml.Read(Webhooks)!.AsArray(),
            }
        );
        var patches = 0;
        _api.Refuse = (verb, _) =>
            verb == "patch" && patches++ == 0 ? new KubernetesApiException(HttpStatusCode.UnprocessableEntity, "Invalid", refusal) : null;

        Assert.StartsWith(warning, Assert.Single(await WarningsAsync()), StringComparison.Ordinal);
    }

    private async Task<List<string>> WarningsAsync()
    {
        var warnings = new List<string>();
        var phase = new FailOpenWebhooksPhase(new NodePaths("/nonexistent"), TimeProvider.System, isNewMachine: true);
        await phase.RelaxAsync(_api, warnings.Add, TestContext.Current.CancellationToken);
        return warnings;
    }
}
