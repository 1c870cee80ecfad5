using System.Text.Json;
using System.Text.Json.Serialization;
using Cpctl.Api.Contract.Checks;

namespace Cpctl.Cli.Upgrade;

/// <summary>Serializes a finding with the stable JSON field names of <c>cpctl upgrade plan</c> and <c>cpctl diff</c>.</summary>
internal sealed class UpgradeFindingConverter : JsonConverter<Finding>
{
    public override Finding Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        throw new NotSupportedException("cpctl only writes findings");

    public override void Write(Utf8JsonWriter writer, Finding value, JsonSerializerOptions options)
    {
        writer.WriteStartObject();
        writer.WriteString("level", UpgradePlanWriter.Level(value.Severity));
        writer.WriteString("about", value.About);
        writer.WriteString("text", value.What);
        if (value.Remedy.Length > 0)
        {
            writer.WriteString("remedy", value.Remedy);

            // Also write the remedy as "mend", the field name in cpctl's first release.
            writer.WriteString("mend", value.Remedy);
        }

        writer.WriteEndObject();
    }
}
