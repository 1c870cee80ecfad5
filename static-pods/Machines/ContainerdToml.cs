using Tomlyn.Model;
using Tomlyn.Serialization;

namespace Cpctl.StaticPods.Machines;

[TomlSerializable(typeof(TomlTable))]
internal sealed partial class ContainerdToml : TomlSerializerContext;
