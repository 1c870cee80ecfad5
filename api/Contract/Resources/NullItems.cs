using System.Collections;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Cpctl.Api.Contract.Resources;

/// <summary>
/// Finds null in the typed lists of a deserialized object, which the deserializer accepts and no caller expects. Free-form fields, such as
/// an audit policy, are not checked: the API server stores whatever a user wrote there.
/// </summary>
public static class NullItems
{
    /// <returns>The given value.</returns>
    /// <exception cref="JsonException">A typed list contains null.</exception>
    public static T? Reject<T>(T? value, JsonTypeInfo<T> type)
    {
        Check(value, type.Type, type.Options);
        return value;
    }

    private static void Check(object? value, Type type, JsonSerializerOptions options)
    {
        if (value is null or string or ValueType)
            return;
        var contract = options.GetTypeInfo(type);
        switch (contract.Kind)
        {
            case JsonTypeInfoKind.Object:
                foreach (var property in contract.Properties)
                {
                    // Skip computed properties, which might fail on the very null that this looks for.
                    if (property is { Get: { } get, CustomConverter: null } and not { Set: null, AssociatedParameter: null })
                        Check(get(value), property.PropertyType, options);
                }

                break;
            case JsonTypeInfoKind.Dictionary when value is IDictionary map:
                foreach (var item in map.Values)
                    Check(item, contract.ElementType!, options);
                break;
            case JsonTypeInfoKind.Enumerable:
                foreach (var item in (IEnumerable)value)
                    Check(item ?? throw new JsonException("a list has null among its items"), contract.ElementType!, options);
                break;
        }
    }
}
