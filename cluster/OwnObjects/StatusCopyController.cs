using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Microsoft.Extensions.Logging;

namespace Cpctl.Cluster.OwnObjects;

/// <summary>
/// Keeps the <see cref="StatusCopy"/> current, and gives it to a ControlPlane that was deleted and created again. The other controllers
/// wait for that: without it they would pass a failed change on, end an upgrade's trial, or take back an update.
/// </summary>
public sealed partial class StatusCopyController : ControlPlaneControllerBase
{
    /// <summary>The cache of ConfigMaps has no data, so this hash shows whether the copy is current.</summary>
    private const string HashAnnotation = "cpctl.dev/status-hash";

    private readonly IKubernetesClient _client;
    private readonly Informer<ConfigMap> _maps;

    public StatusCopyController(
        IKubernetesClient client,
        Informer<ControlPlane> controlPlanes,
        Informer<ConfigMap> maps,
        TimeProvider time,
        ILogger<StatusCopyController> logger
    )
        : base(Declaration.Name, controlPlanes, TimeSpan.Zero, time, logger)
    {
        (_client, _maps) = (client, maps);
        Follow(controlPlanes);
        Follow(maps, change => change.Object.Metadata.Name == WellKnownNames.StatusCopy);
    }

    public static ControllerAccessDeclaration Declaration { get; } =
        new(
            "status-copy",
            Reads: [],
            Writes:
            [
                new(
                    ["ConfigMap"],
                    $"{WellKnownNames.SystemNamespace}/{WellKnownNames.StatusCopy}",
                    [],
                    "the decisions in the status, which [outlive the ControlPlane](gitops.md#when-the-object-is-deleted)"
                ),
                new(
                    ["ControlPlane"],
                    "cluster",
                    ["status"],
                    "restored once after the object was recreated, while the other controllers wait"
                )
                {
                    Subset = "after it was recreated",
                },
            ]
        );

    protected override bool NeedsCompleteObject => false;

    private ConfigMap? Cached => _maps.Get(WellKnownNames.SystemNamespace, WellKnownNames.StatusCopy);

    protected override async Task<ReconcileResult> ReconcileAsync(ControlPlane controlPlane, CancellationToken cancellationToken)
    {
        if (controlPlane.Status?.ProvenGeneration is not null)
            await SaveAsync(StatusCopy.Write(controlPlane), cancellationToken);
        else if (Cached is not null)
            await RestoreAsync(controlPlane, cancellationToken);

        return ReconcileResult.Done;
    }

    private static void ReportLoss() =>
        FailureTracker.Current?.Notice(
            "restoring the status of the recreated ControlPlane",
            new FailingActivityStatus
            {
                Error =
                    $"the ConfigMap {WellKnownNames.StatusCopy} was damaged or written by a later release, "
                    + "so failed changes and automatic updates may be forgotten",
                Remedy = "Check that the spec has the versions and settings that you want; `cpctl rollout pause` holds changes meanwhile.",
            },
            TimeSpan.FromHours(1)
        );

    private async Task SaveAsync(JsonObject data, CancellationToken cancellationToken)
    {
        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(data.ToJsonString())));
        if (Cached?.Metadata.Annotations?.GetValueOrDefault(HashAnnotation) == hash)
            return;

        var copy = ObjectManifestBuilder.OfConfigMap(WellKnownNames.StatusCopy, WellKnownNames.SystemNamespace, data);
        copy["metadata"]!["annotations"] = new JsonObject { [HashAnnotation] = hash };
        await _client.ApplyAsync(copy, "cpctl-status-copy", cancellationToken);
    }

    private async Task RestoreAsync(ControlPlane recreated, CancellationToken cancellationToken)
    {
        var copy = await StatusCopy.ReadAsync(_client, cancellationToken);
        if (StatusCopy.Parse(copy) is null)
            ReportLoss();
        await WriteAsync(recreated, StatusCopy.Restore(copy, recreated), cancellationToken);
    }

    private async Task WriteAsync(ControlPlane recreated, JsonObject status, CancellationToken cancellationToken)
    {
        var patch = new JsonObject
        {
            ["metadata"] = new JsonObject { ["resourceVersion"] = recreated.Metadata.ResourceVersion },
            ["status"] = status.DeepClone(),
        };
        try
        {
            await _client.MergePatchStatusAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, patch, cancellationToken);
            LogRestored(Logger, string.Join(", ", status.Select(field => field.Key)));
        }
        catch (KubernetesApiException e) when (e.Status == HttpStatusCode.UnprocessableEntity && status.Count > 1)
        {
            // A field that the schema refuses must neither stop all controllers for ever nor cost the other fields.
            LogRefused(Logger, e.Message);
            ReportLoss();
            var refused = status.FirstOrDefault(
                field => e.Message.Contains($"status.{field.Key}", StringComparison.Ordinal),
                status.First()
            );
            status.Remove(refused.Key);
            await WriteAsync(recreated, status, cancellationToken);
        }
    }

    [LoggerMessage(6316, LogLevel.Warning, "The ControlPlane was created again; restored its status: {Fields}.")]
    private static partial void LogRestored(ILogger logger, string fields);

    [LoggerMessage(6317, LogLevel.Error, "A field in the copy of the ControlPlane's status is not used: {Reason}")]
    private static partial void LogRefused(ILogger logger, string reason);
}
