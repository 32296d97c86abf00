namespace AgentNet.Analyzers.Tests;

public sealed class MissingKeyTests
{
    private const string Rule = "AGN007";

    [Theory]
    [InlineData("""await context.Steps.«EachAsync»("pay", () => Send(person));""")]
    [InlineData("""await context.Steps.«EachAsync»($"pay {id}", () => Send(person));""")]
    [InlineData("""Log(context.«NewGuid»());""")]
    [InlineData("""Log(context.«NewGuid»("payment"));""")]
    [InlineData("""await context.«ApproveAsync»("Pay it?");""")]
    [InlineData("""await context.«AskPersonAsync»("Pay it?", "now", "later");""")]
    [InlineData("""await context.«CallAsync<string>»("reserve-seat", null);""")]
    [InlineData("""await context.«FirstAsync»("offer", () => context.CallAsync<int>("ask", person));""")]
    public async Task Equal_uses_of_a_parallel_or_throttled_loop_are_reported(string use)
    {
        await Code.CheckAsync(Rule, $"await Parallel.ForEachAsync(people, async (person, _) => {{ {use} }});");
        await Code.CheckAsync(Rule, $"var s = new SemaphoreSlim(8); await Task.WhenAll(people.Select(async person => {{ await s.WaitAsync(); {use} }}));");
    }

    [Theory]
    [InlineData("""await context.Steps.EachAsync("pay", () => Send(person), key: person);""")]
    [InlineData("""await context.Steps.EachAsync($"pay {person}", () => Send(person));""")]
    [InlineData("""Log(context.NewGuid(key: person)); Log(context.NewGuid(person));""")]
    [InlineData("""await context.ApproveAsync($"Pay {person}?"); """)]
    [InlineData("""await context.ApproveAsync("Pay it?", key: person);""")]
    [InlineData("""await context.CallAsync<string>("pay", person); await context.Steps.EachAsync("book", () => Send(person));""")]
    [InlineData("""await context.Steps.OnceAsync(person, () => context.Steps.EachAsync("pay", () => Send(context.NewGuid())));""")]
    public Task Uses_that_differ_or_follow_an_outcome_are_correct(string use) =>
        Code.CheckAsync(Rule, $"await Parallel.ForEachAsync(people, async (person, _) => {{ {use} }});");

    [Theory]
    [InlineData("""await Task.WhenAll(people.Select(Pay));""")]
    [InlineData("""await Task.WhenAll(people.Select(person => Pay(person)));""")]
    [InlineData("""var all = new List<Task>(); foreach (var person in people) all.Add(Pay(person)); await Task.WhenAll(all);""")]
    public Task A_helper_that_awaits_other_work_first_is_reported(string loop) => Code.CheckAsync(Rule, $$"""
        {{loop}}
        async Task Pay(string to) { await http.GetAsync(to); await context.Steps.«EachAsync»("pay", () => Send(to)); }
        """);

    [Fact]
    public Task So_is_work_on_other_threads() =>
        Code.CheckAsync(Rule, """await Task.WhenAll(people.Select(person => Task.Run(() => context.Steps.«EachAsync»("pay", () => Send(person)))));""");

    [Theory]
    [InlineData("""foreach (var person in people) { await http.GetAsync(person); await context.Steps.EachAsync("pay", () => Send(person)); }""")]
    [InlineData("""foreach (var person in people) await Task.Run(() => context.Steps.EachAsync("pay", () => Send(person)));""")]
    [InlineData("""foreach (var person in people) { var paying = Task.Run(() => context.Steps.EachAsync("pay", () => Send(person))); await paying; }""")]
    [InlineData("""await http.GetAsync(id); await Task.WhenAll(people.Select(person => context.Steps.EachAsync("pay", () => Send(context.NewGuid()))));""")]
    [InlineData("""await Task.WhenAll(people.Select(async person => { await context.DelayAsync(Day); Log(context.NewGuid()); }));""")]
    public Task Loops_with_a_fixed_order_need_no_keys(string code) => Code.CheckAsync(Rule, code);

    [Fact]
    public Task A_key_must_not_change() =>
        Code.CheckAsync("AGN001", """await context.Steps.EachAsync("pay", () => Send(id), key: $"{«Guid.NewGuid()»}");""");

    [Theory]
    [InlineData("""await Parallel.ForEachAsync(people, async (to, _) => await context.Steps.EachAsync("pay", () => Send(to)));""", "(to), key: to)")]
    [InlineData("""Parallel.For(0, 3, index => Log(context.NewGuid()));""", """context.NewGuid(key: $"{index}")""")]
    public async Task The_fix_adds_the_item_as_the_key(string code, string corrected) => (await Code.FixAsync(code)).ShouldNotBeNull().ShouldContain(corrected);
}
