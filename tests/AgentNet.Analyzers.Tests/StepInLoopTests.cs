namespace AgentNet.Analyzers.Tests;

public sealed class StepInLoopTests
{
    private const string Rule = "AGN003";

    [Theory]
    [InlineData("""foreach (var person in people) await context.Steps.«OnceAsync»("mail", () => Send(person));""")]
    [InlineData("""foreach (var person in people) await context.Steps.«OnceAsync»("mail", async () => { await Send(person); });""")]
    [InlineData("""for (var i = 0; i < 3; i++) await context.Steps.«OnceAsync»($"mail {id} " + context.TaskId, () => Send(i));""")]
    [InlineData("""while (true) { if (await context.Steps.«OnceAsync»("poll", () => Send(id)) > 0) break; await context.DelayAsync(Day); }""")]
    [InlineData("""foreach (var person in people) for (var i = 0; i < 3; i++) await context.Steps.«OnceAsync»($"mail {person}", () => Send(i));""")]
    [InlineData("""foreach (var person in people) if (person != "") await context.Steps.«OnceAsync»("mail", () => Send(person));""")]
    [InlineData("""foreach (var person in people) try { await context.Steps.«OnceAsync»("mail", () => Send(person)); } catch (IOException) { }""")]
    [InlineData("""await Task.WhenAll(people.Select(person => context.Steps.«OnceAsync»("mail", () => Send(person))));""")]
    [InlineData("""foreach (var person in people) await context.Steps.EachAsync("all", () => context.Steps.«OnceAsync»("mail", () => Send(person)));""")]
    [InlineData("""foreach (var person in people) await Mail(person); Task Mail(string to) => context.Steps.«OnceAsync»("mail", () => Send(to));""")]
    [InlineData("""await Task.WhenAll(people.Select(Mail)); Task Mail(string to) => context.Steps.«OnceAsync»("mail", () => Send(to));""")]
    public Task One_name_for_several_rounds_is_reported(string code) => Code.CheckAsync(Rule, code);

    [Theory]
    [InlineData("""foreach (var person in people) await context.Steps.EachAsync("mail", () => Send(person));""")]
    [InlineData("""foreach (var person in people) await context.Steps.OnceAsync($"mail {person}", () => Send(person));""")]
    [InlineData("""var round = 0; while (round++ < 3) await context.Steps.OnceAsync($"round {round}", () => Send(id));""")]
    [InlineData("""var sent = new List<int>(); while (true) sent.Add(await context.Steps.OnceAsync($"mail {sent.Count}", () => Send(id)));""")]
    [InlineData("""foreach (var letter in await context.Steps.OnceAsync("read", () => Task.FromResult(id))) Log(letter);""")]
    [InlineData("""await context.Steps.OnceAsync("all", async () => { foreach (var person in people) await Send(person); return 0; });""")]
    public Task A_name_that_is_used_once_is_correct(string code) => Code.CheckAsync(Rule, code);

    [Theory]
    [InlineData("""var done = false; while (!done) try { await context.Steps.OnceAsync("pay", () => Send(id)); done = true; } catch (IOException) { }""")]
    [InlineData("""foreach (var card in people) try { await context.Steps.OnceAsync("pay", () => Send(card)); break; } catch (IOException) { }""")]
    [InlineData("""for (var i = 0; i < 3; i++) if (i == 2) await context.Steps.OnceAsync("warn", () => Send(i));""")]
    [InlineData("""var sent = 0; foreach (var one in people) { if (sent > 0) continue; sent = await context.Steps.OnceAsync("mail", () => Send(one)); }""")]
    [InlineData("""int? token = null; foreach (var person in people) token ??= await context.Steps.OnceAsync("log in", () => Send(person));""")]
    [InlineData("""while (true) { await context.Steps.OnceAsync("mail", () => Send(id)); await context.StartOverAsync(id); }""")]
    public Task A_loop_may_retry_a_step_or_run_it_in_one_round(string code) => Code.CheckAsync(Rule, code);

    [Fact]
    public async Task The_fix_uses_EachAsync() =>
        (await Code.FixAsync("""foreach (var person in people) await context.Steps.OnceAsync<int>("mail", () => Send(person));"""))
            .ShouldNotBeNull().ShouldContain("""context.Steps.EachAsync<int>("mail", """);

    [Fact]
    public async Task In_a_parallel_loop_it_adds_a_key() =>
        (await Code.FixAsync("""await Parallel.ForEachAsync(people, async (person, _) => await context.Steps.OnceAsync("mail", () => Send(person)));"""))
            .ShouldNotBeNull().ShouldContain("""context.Steps.EachAsync("mail", () => Send(person), key: person)""");

    [Fact]
    public async Task Without_an_obvious_key_such_a_loop_gets_no_fix() => (await Code.FixAsync("""
        await Task.WhenAll(new Bill[0].Select(async bill => { await Task.Yield(); await context.Steps.OnceAsync("mail", () => Send(bill)); }));
        """)).ShouldBeNull();
}
