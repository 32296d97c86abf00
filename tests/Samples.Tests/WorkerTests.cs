using System.Diagnostics;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Samples.Tests;

/// <summary>Agents in other languages. How they work is shown by tests/Cluster, where their nodes die.</summary>
public sealed class WorkerTests
{
    [TheoryIf(Has.Python | Has.Node)]
    [InlineData("python3", "samples/PythonAgent/countdown.py")]
    [InlineData("node", "samples/NodeAgent/countdown.mjs")]
    public async Task A_worker_that_is_refused_says_why_and_ends(string language, string file)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        await using var node = builder.Build();
        node.Urls.Add("http://127.0.0.1:0");
        node.MapFallback(() => Results.Problem("Send a key.", statusCode: StatusCodes.Status401Unauthorized));
        await node.StartAsync();

        using var worker = Process.Start(new ProcessStartInfo(language, [Path.Combine(AppContext.BaseDirectory, file), node.Urls.Single()]) { RedirectStandardError = true })!;
        try
        {
            (await worker.StandardError.ReadToEndAsync().WaitAsync(TimeSpan.FromMinutes(1))).ShouldContain("Send a key.");
            await worker.WaitForExitAsync();
            worker.ExitCode.ShouldBe(1);
        }
        finally
        {
            worker.Kill();
        }
    }
}
