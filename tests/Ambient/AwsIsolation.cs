using System.Runtime.CompilerServices;

namespace Cpctl.Ambient;

/// <summary>Keeps every test program, and what it starts, away from the developer's AWS account and from the metadata service.</summary>
internal static class AwsIsolation
{
    [ModuleInitializer]
    internal static void Apply()
    {
        foreach (var name in Environment.GetEnvironmentVariables().Keys.Cast<string>())
        {
            if (name.StartsWith("AWS_", StringComparison.Ordinal))
                Environment.SetEnvironmentVariable(name, null);
        }

        Environment.SetEnvironmentVariable("AWS_CONFIG_FILE", "/dev/null");
        Environment.SetEnvironmentVariable("AWS_SHARED_CREDENTIALS_FILE", "/dev/null");
        Environment.SetEnvironmentVariable("AWS_EC2_METADATA_DISABLED", "true");

        // A test that enables the service and forgets its endpoint still stays on this machine.
        Environment.SetEnvironmentVariable("AWS_EC2_METADATA_SERVICE_ENDPOINT", "http://127.0.0.1:9");
    }
}
