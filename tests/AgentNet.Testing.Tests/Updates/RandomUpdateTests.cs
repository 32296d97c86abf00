using System.Collections.Concurrent;
using Xunit.Abstractions;

namespace AgentNet.Testing.Tests.Updates;

/// <summary>Updates random agents and teams. AGENTNET_UPDATES=2000 runs more of them, and AGENTNET_SEED names the first one.</summary>
public sealed class RandomUpdateTests(ITestOutputHelper output)
{
    // The runner takes a test of over three minutes for one that hangs.
    private const int UpdatesPerTest = 25;

    public static IEnumerable<object[]> Seeds =>
        Enumerable.Range(Read("AGENTNET_SEED", 0), Read("AGENTNET_UPDATES", 24)).Chunk(UpdatesPerTest).Select(seeds => new object[] { seeds[0], seeds.Length });

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task No_update_repeats_an_effect_or_loses_a_thread_or_an_approval(int firstSeed, int count)
    {
        var updates = Enumerable.Range(firstSeed, count).Select(seed => new RandomUpdate(seed)).ToList();
        ConcurrentBag<string> failures = [];

        await Parallel.ForEachAsync(updates, new ParallelOptions { MaxDegreeOfParallelism = 4 }, async (update, _) =>
        {
            if (await Record.ExceptionAsync(update.RunAsync) is { } failure) failures.Add(failure.Message);
        });

        output.WriteLine($"{updates.Sum(update => update.Held)} of {updates.Sum(update => update.Open)} open answers were held.");
        if (!failures.IsEmpty) Assert.Fail($"{failures.Count} of {count} updates have failed.\n{string.Join("\n\n", failures)}");
    }

    [Fact]
    public Task A_finished_call_is_recognized_after_a_handover_although_a_field_in_its_list_was_renamed() => new RandomUpdate(142400161).RunAsync();

    [Fact]
    public void The_manual_has_a_row_for_each_edit_and_says_which_may_hold_a_task()
    {
        var rows = File.ReadLines(RepositoryRoot.Find("docs/ai/updates.md")).Where(line => line.StartsWith("| ")).Skip(1);

        rows.Select(row => (row.Split('|')[1].Trim(), row.Contains("held"))).ShouldBe(Edit.All.Select(edit => (edit.Name, edit.MayHold)), ignoreOrder: true);
    }

    private static int Read(string variable, int usual) => int.TryParse(Environment.GetEnvironmentVariable(variable), out var value) ? value : usual;
}
