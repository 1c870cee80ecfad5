using Tomlyn.Model;
using Tomlyn.Serialization;

namespace Cpctl.Machines.Configuration;

[TomlSerializable(typeof(TomlTable))]
internal sealed partial class ContainerdTomlContext : TomlSerializerContext;
