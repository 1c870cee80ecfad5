using Cpctl.Recovery.Drills;
using Cpctl.Recovery.Objects;
using Cpctl.Recovery.Tests.Objects;

namespace Cpctl.Recovery.Tests.Drills;

[Trait("Category", "Unit")]
public sealed class ConversionWebhookRedirectorTests
{
    private const string Service = "service: {namespace: shop, name: convert, path: /c, port: 8443}";

    [Fact]
    public async Task Edit_OperatorWasInstalledAgain_UsesItsPresentAddressAndAuthority()
    {
        var service = Sample.Object("Service shop/convert", "spec: {clusterIP: 10.96.0.9}");
        var server = new ObjectServer(Definition(Webhook("new")), service);
        using var cluster = server.Connect();
        var stored = Definition($"webhookClientConfig: {{caBundle: old, {Service}}}");
        var sut = new ConversionWebhookRedirector();

        Assert.True(await sut.EditAsync(stored.Json, cluster, Cancellation));

        Assert.Equal(
            """{"caBundle":"new","url":"https://convert.shop.svc:8443/c"}""",
            stored.Text("spec", "conversion", "webhookClientConfig")
        );
        Assert.Equal("10.96.0.9", sut.Hosts["convert.shop.svc"]);
    }

    [Fact]
    public async Task Undo_ClusterServesAnotherVersion_GivesTheOriginalBackAndChoosesThatVersion()
    {
        var server = new ObjectServer(Definition(Webhook("new"), servesFirst: "false"));
        using var cluster = server.Connect();
        var stored = Definition(Webhook("old"));
        await new ConversionWebhookRedirector().EditAsync(stored.Json, cluster, Cancellation);

        var served = ConversionWebhookRedirector.Undo(stored.Json);

        Assert.Equal(Definition(Webhook("old")).Json.ToJsonString(), stored.Json.ToJsonString());
        Assert.Equal("v2", ObjectKind.OfDefinition(stored.Json, served)!.Version);
    }

    private static string Webhook(string authority) => $"webhook: {{clientConfig: {{caBundle: {authority}, {Service}}}}}";

    private static ApiObject Definition(string conversion, string servesFirst = "true") =>
        Sample.Object(
            "CustomResourceDefinition widgets.example.com",
            $"spec: {{group: example.com, names: {{kind: Widget, plural: widgets}}, conversion: {{{conversion}}}, "
                + $"versions: [{{name: v1, served: {servesFirst}, storage: true}}, {{name: v2, served: true}}]}}"
        );
}
