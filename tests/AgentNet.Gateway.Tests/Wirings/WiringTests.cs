using System.Collections.Concurrent;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace AgentNet.Gateway.Tests.Wirings;

/// <summary>
/// Runs each promise under each wiring. To choose cells:
/// <c>--filter "WiringTests&amp;DisplayName~undo&amp;DisplayName~keyed"</c>.
/// </summary>
[TestCaseOrderer("AgentNet.Gateway.Tests.Wirings.WiringTests+ChosenCells", "AgentNet.Gateway.Tests")]
[NotUnder(Profile.SecondTenant, "Each cell runs once, beside the others.")]
public sealed class WiringTests(WiringNode node, ITestOutputHelper output) : IClassFixture<WiringNode>
{
    private static readonly ConcurrentDictionary<(string Promise, string Wiring), Task<Cell>> Runs = [];
    private static readonly SemaphoreSlim Running = new(6);

    public static IEnumerable<object[]> Cells =>
        from promise in Promise.All
        from wiring in Wiring.All
        where promise.Applies(wiring)
        select new object[] { promise.Name, wiring.Name };

    [Theory]
    [MemberData(nameof(Cells))]
    public async Task Each_cell_is_as_listed(string promise, string wiring)
    {
        // xUnit runs the rows of a theory one after the other, so the first row starts them all.
        foreach (var chosen in ChosenCells.All) _ = Runs.GetOrAdd(chosen, RunAsync);
        var cell = await Runs.GetOrAdd((promise, wiring), RunAsync);
        output.WriteLine($"{cell}");

        if (Refusal.Find(promise, wiring) is { } refusal)
        {
            cell.Instead.ShouldNotBeNull($"The promise holds now. Remove the cell from {nameof(Refusal)}.");
            cell.Errors.ShouldContain(error => error.StartsWith($"{refusal.Code}:") && error.Contains(refusal.Remedy));
            cell.Effects.ShouldNotContain(effect => effect.Message == cell.MessageCount, "Refused work had an effect.");
            return;
        }

        cell.Instead.ShouldBeNull();
        cell.WasSubjectReached.ShouldBeTrue();
    }

    private async Task<Cell> RunAsync((string Promise, string Wiring) names)
    {
        var promise = Promise.All.Single(one => one.Name == names.Promise);
        var cell = new Cell(node, promise, Wiring.All.Single(one => one.Name == names.Wiring));
        await Running.WaitAsync();
        try
        {
            await Task.Run(() => cell.RunAsync(promise.Scenario));
            return cell;
        }
        finally
        {
            Running.Release();
        }
    }

    /// <summary>Notes the rows that a filter has left, which xUnit tells only an orderer.</summary>
    public sealed class ChosenCells : ITestCaseOrderer
    {
        public static List<(string Promise, string Wiring)> All { get; private set; } = [];

        public IEnumerable<TTestCase> OrderTestCases<TTestCase>(IEnumerable<TTestCase> testCases)
            where TTestCase : ITestCase
        {
            var ordered = testCases.OrderBy(test => test.DisplayName, StringComparer.Ordinal).ToList();
            All = [.. ordered.Select(test => test.TestMethodArguments).Select(row => ($"{row[0]}", $"{row[1]}"))];
            return ordered;
        }
    }
}
