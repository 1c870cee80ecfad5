using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace Cpctl.Api.Contract.Resources;

/// <summary>
/// The source-generated JSON serializers of all API records. Although the records have setters, treat cached objects as read-only, and
/// copy them with a <c>with</c> expression.
/// </summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    AllowDuplicateProperties = false,
    RespectNullableAnnotations = true,
    Converters = [typeof(TimeConverter)],
    GenerationMode = JsonSourceGenerationMode.Metadata
)]
[JsonSerializable(typeof(ControlPlane))]
[JsonSerializable(typeof(ResourceList<ControlPlane>))]
[JsonSerializable(typeof(ControlPlaneNode))]
[JsonSerializable(typeof(ResourceList<ControlPlaneNode>))]
[JsonSerializable(typeof(EtcdBackup))]
[JsonSerializable(typeof(ResourceList<EtcdBackup>))]
[JsonSerializable(typeof(IReadOnlyList<CanaryNodeRecord>))]
[JsonSerializable(typeof(NodePool))]
[JsonSerializable(typeof(ResourceList<NodePool>))]
[JsonSerializable(typeof(Secret))]
[JsonSerializable(typeof(ResourceList<Secret>))]
[JsonSerializable(typeof(ConfigMap))]
[JsonSerializable(typeof(ResourceList<ConfigMap>))]
[JsonSerializable(typeof(Namespace))]
[JsonSerializable(typeof(ResourceList<Namespace>))]
[JsonSerializable(typeof(MetadataOnlyObject))]
[JsonSerializable(typeof(ResourceList<MetadataOnlyObject>))]
[JsonSerializable(typeof(KubeNode))]
[JsonSerializable(typeof(ResourceList<KubeNode>))]
[JsonSerializable(typeof(Pod))]
[JsonSerializable(typeof(ResourceList<Pod>))]
[JsonSerializable(typeof(Workload))]
[JsonSerializable(typeof(ResourceList<Workload>))]
[JsonSerializable(typeof(PodEviction))]
[JsonSerializable(typeof(ResourceList<PodEviction>))]
[JsonSerializable(typeof(Endpoints))]
[JsonSerializable(typeof(ResourceList<Endpoints>))]
[JsonSerializable(typeof(KubeEvent))]
[JsonSerializable(typeof(ResourceList<KubeEvent>))]
[JsonSerializable(typeof(Lease))]
[JsonSerializable(typeof(ResourceList<Lease>))]
[JsonSerializable(typeof(CertificateSigningRequest))]
[JsonSerializable(typeof(ResourceList<CertificateSigningRequest>))]
[JsonSerializable(typeof(RoleBinding))]
[JsonSerializable(typeof(ResourceList<RoleBinding>))]
[JsonSerializable(typeof(AdmissionWebhookOrPolicy))]
[JsonSerializable(typeof(ResourceList<AdmissionWebhookOrPolicy>))]
[JsonSerializable(typeof(IReadOnlyList<RegistrySpec>))]
[JsonSerializable(typeof(ReleaseIndex))]
[JsonSerializable(typeof(KubeletSourceSpec))]
[JsonSerializable(typeof(TokenRequest))]
[JsonSerializable(typeof(ResourceList<TokenRequest>))]
[JsonSerializable(typeof(TokenReview))]
[JsonSerializable(typeof(ResourceList<TokenReview>))]
[JsonSerializable(typeof(SubjectAccessReview))]
[JsonSerializable(typeof(ResourceList<SubjectAccessReview>))]
[JsonSerializable(typeof(JsonNode))]
[JsonSerializable(typeof(JsonObject))]
[JsonSerializable(typeof(JsonArray))]
public sealed partial class ApiJson : JsonSerializerContext;
