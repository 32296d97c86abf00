namespace AgentNet.Gateway.Tests.Callers;

/// <summary>Runs the same calling code against the framework alone and against the node, and compares what caller, tools and model see.</summary>
[NotUnder(Profile.SecondTenant, "Each visit has a new user.")]
public sealed class OracleTests(CallerNode node) : IClassFixture<CallerNode>
{
    public static TheoryData<string> Names => [.. Patterns.All.Select(pattern => pattern.Name)];

    [Theory]
    [MemberData(nameof(Names))]
    public async Task A_pattern_is_the_same_for_two_users_at_once_and_with_a_kill_anywhere(string name)
    {
        var pattern = Patterns.All.Single(one => one.Name == name);
        var alone = await VisitAloneAsync(pattern);
        alone.Events.ShouldNotBeEmpty();

        var differences = await Task.WhenAll(pattern.Wirings.Select(CompareAsync));
        string.Concat(differences).ShouldBeEmpty();

        async Task<string?> CompareAsync(string wiring)
        {
            if (wiring == "keyed" && pattern.KeyedError is { } code)
            {
                (await Should.ThrowAsync<AgentNetException>(() => VisitAsync(node, pattern, wiring))).Code.ShouldBe(code);
                return null;
            }

            var visits = await Task.WhenAll(
            [
                VisitAsync(node, pattern, wiring),
                VisitAsync(node, pattern, wiring),
                VisitAsync(node, pattern, wiring, diesAt: alone.Events.Count, keepsCaller: true),
                .. Enumerable.Range(1, alone.Events.Count).Select(point => VisitAsync(node, pattern, wiring, point, pattern.NeedsCaller)),
            ]);
            visits.ShouldContain(visit => visit.HasDied);
            return visits.Select(visit => FindDifference(alone, visit) is { } found ? $"\n{wiring}, kill {visit.DiesAt}: {found}" : null)
                .FirstOrDefault(found => found is not null);
        }
    }

    internal static async Task<Visit> VisitAsync(CallerNode node, Pattern pattern, string wiring, int diesAt = 0, bool keepsCaller = false)
    {
        var visit = new Visit(node, wiring) { DiesAt = diesAt, KeepsCaller = keepsCaller };
        visit.Design = pattern.Design ?? visit.Design;
        await visit.RunAsync(() => pattern.Code(visit));
        await visit.UntilEndedAsync();
        return visit;
    }

    internal static string? FindDifference(Visit alone, Visit other) =>
        alone.Events.Concat(alone.Seen).Append("the end").Zip(other.Events.Concat(other.Seen).Append("the end"))
            .Where(pair => pair.Item1 != pair.Item2).Select(pair => $"'{pair.Item2}' instead of '{pair.Item1}'").FirstOrDefault();

    private async Task<Visit> VisitAloneAsync(Pattern pattern)
    {
        List<Visit> visits = [];
        while (visits.Count < (pattern.IsRacyAlone ? 30 : 1)) visits.Add(await VisitAsync(node, pattern, Visit.Alone));
        return visits.MinBy(visit => visit.Events.Count)!;
    }
}
