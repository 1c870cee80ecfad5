using System.Diagnostics;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Validation;
using Cpctl.TestSupport;
using CsCheck;

namespace Cpctl.StaticPods.Tests.Rendering;

[Trait("Category", "Unit")]
public sealed class KubeletArgumentsTests
{
    private const string Special = " \t\n\r\"'\\$`";

    /// <summary>Texts of which about half hold something that a shell or systemd reads as something else.</summary>
    private static readonly Gen<string> Values = Gen.Frequency(
            (12, Gen.Int[' ', '~'].Select(code => (char)code)),
            (1, OneOf(Special)),
            (1, OneOf("#;&|*~%=é\0"))
        )
        .Array[0, 12]
        .Select(characters => new string(characters));

    /// <summary>
    /// What is written into the file arrives at the kubelet as one argument, or is refused; nothing is refused without need.
    /// </summary>
    [Fact]
    public void Render_AnyValue_ArrivesAsGivenOrIsRefused() =>
        Values
            .Seeded()
            .Sample(
                value =>
                {
                    var spec = TestSpecs.Spec();
                    spec.Kubelet = new KubeletSpec { ExtraArgs = new Dictionary<string, string> { ["cloud-config"] = value } };
                    var isRefused = ControlPlaneRules.Check(spec).Count > 0;
                    Assert.Equal(value.Any(c => c is < ' ' or > '~' || Special.Contains(c, StringComparison.Ordinal)), isRefused);
                    if (!isRefused)
                        Assert.Contains($"--cloud-config={value}", ReadByAShell(TestSpecs.File(spec, "cpctl.env")));
                },
                iter: 200
            );

    [Theory]
    [InlineData("v1.23.0", "network-plugin", true)]
    [InlineData("v1.24.0", "network-plugin", false)]
    [InlineData("v1.24.0", "cni_bin_dir", false)]
    [InlineData("v1.30.0", "cloud-provider", true)]
    public void Check_FlagOfDockershim_IsRefusedOnceItIsGone(string version, string flag, bool isTaken)
    {
        var spec = TestSpecs.Spec(version);
        spec.Kubelet = new KubeletSpec { ExtraArgs = new Dictionary<string, string> { [flag] = "external" } };

        string[] expected = isTaken ? [] : [$"spec.kubelet.extraArgs.{flag}"];
        var problems = SpecRules.Check(spec, [], []);

        Assert.Equal(expected, problems.Select(problem => problem.Path));
        Assert.All(problems, problem =>
            Assert.StartsWith($"kubelet {version[1..]} has no flag --", problem.What, StringComparison.Ordinal)
        );
    }

    [Fact]
    public void Check_FlagThatCpctlSetsAndThatIsGone_IsRefusedOnce()
    {
        var spec = TestSpecs.Spec("v1.30.0");
        spec.Kubelet = new KubeletSpec { ExtraArgs = new Dictionary<string, string> { ["container-runtime"] = "remote" } };

        Assert.Contains("is set by cpctl", Assert.Single(SpecRules.Check(spec, [], [])).What, StringComparison.Ordinal);
    }

    private static Gen<char> OneOf(string characters) => Gen.Int[0, characters.Length - 1].Select(i => characters[i]);

    /// <summary>The arguments as a supervisor without systemd passes them on.</summary>
    private static string[] ReadByAShell(string environment)
    {
        var start = new ProcessStartInfo("/bin/sh", ["-c", $"{environment}\nprintf '%s\\n' $CPCTL_KUBELET_ARGS"])
        {
            RedirectStandardOutput = true,
            UseShellExecute = false,
        };
        using var shell = Process.Start(start)!;
        return shell.StandardOutput.ReadToEnd().Split('\n');
    }
}
