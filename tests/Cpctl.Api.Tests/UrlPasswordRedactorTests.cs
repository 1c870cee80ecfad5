using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Text;

namespace Cpctl.Api.Tests;

[Trait("Category", "Unit")]
public sealed class UrlPasswordRedactorTests
{
    [Theory]
    [InlineData("at 'http://me:PASSWORD@proxy:3128/'")]
    [InlineData("socks5://me@example.org:PASSWORD@proxy")]
    [InlineData("https://:PASSWORD@a.example/x and oci://you:PASSWORD@b.example/y@sha256:5f1e")]
    [InlineData("Environment=\"HTTPS_PROXY=me:PASSWORD@proxy:3128\"")]
    [InlineData("{\"http_proxy\": \"me:PASSWORD@proxy\"}")]
    [InlineData("HTTP_PROXY=http://me:PASSWORD@proxy")]
    [InlineData("oci://registry:5000/etcd@sha256:5f1e, https://10.0.0.1:6443 for me@example.org")]
    public void Hide_Text_LosesOnlyPasswords(string text) =>
        Assert.All(["hunter2", "p@ss:w'rd", "a%2Fb"], password =>
            Assert.Equal(
                text.Replace("PASSWORD", UrlPasswordRedactor.Mark, StringComparison.Ordinal),
                UrlPasswordRedactor.Hide(text.Replace("PASSWORD", password, StringComparison.Ordinal))
            )
        );

    [Fact]
    public void Errors_QuotedUrl_HoldNoPassword()
    {
        const string Url = "https://me:hunter2@releases.example.org";
        var error = new CpctlException(ExitCode.Failed, Url, Url, Url);

        Assert.DoesNotContain(
            "hunter2",
            $"{error.Message} {error.What} {error.Why} {error.Remedy} {new ConfigProblem("spec", Url, "", "")}",
            StringComparison.Ordinal
        );
    }
}
