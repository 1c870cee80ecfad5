using Cpctl.EndToEnd.Tests.Upgrades;

namespace Cpctl.EndToEnd.Tests;

/// <summary>
/// A class fixture that installs the shared cluster before the first test class, and again after a failed test, so that its leftovers do
/// not fail later tests.
/// </summary>
public sealed class CleanStart(SharedCluster cluster) : IAsyncLifetime
{
    /// <summary>
    /// The maximum number of cluster installations in a run. A run that needs more has failed anyway, and should end soon.
    /// </summary>
    private const int MostInstallations = 3;

    public async ValueTask InitializeAsync()
    {
        var collection = TestContext.Current.TestCollection!.TestCollectionDisplayName;
        var failed = NoteFailuresAttribute.Take(collection);
        if (cluster.IsInstalled && (failed is null || cluster.Installations == MostInstallations))
            return;
        if (cluster.Installations == MostInstallations)
        {
            throw new InvalidOperationException(
                $"{collection}: {MostInstallations} installations failed, or were broken by tests; see the first failure."
            );
        }

        var olderRelease = OlderReleaseAttribute.IsOn(TestContext.Current.TestClass);
        if (failed is null)
        {
            await cluster.InstallAsync(olderRelease);
        }
        else
        {
            await Log.Progress.StepAsync($"{failed} failed: {collection} is installed anew", () =>
                cluster.InstallAsync(olderRelease, failed)
            );
        }
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
