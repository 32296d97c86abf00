namespace AgentNet.Analyzers.Tests;

public sealed class ChangingValueTests
{
    private const string Rule = "AGN001";

    [Theory]
    [InlineData("""await context.CallAsync<int>("charge", new Bill(id, «DateTime.Now»));""")]
    [InlineData("""await context.CallAsync<int>("charge", new { id = «Guid.NewGuid()», at = «clock.GetUtcNow()».AddDays(1) });""")]
    [InlineData("""await context.CallAsync<int>("charge", id, key: $"order {«Guid.NewGuid()»:N}");""")]
    [InlineData("""await context.CallAsync<int>("charge", id, task => task.Id = «Guid.NewGuid()».ToString()[..8]);""")]
    [InlineData("""await context.CallAsync<int>("mail", people[«Random.Shared».Next(3)]);""")]
    [InlineData("""await context.CallAsync<int>("mail", people.Select(name => new { name, id = «Guid.NewGuid()» }).ToList());""")]
    [InlineData("""await context.CallAsync<int>("mail", new Dictionary<string, object> { ["at"] = «DateTime.UtcNow» });""")]
    [InlineData("""await context.WaitForAsync("paid", "order " + «DateTimeOffset.UtcNow».Ticks);""")]
    [InlineData("""await context.SignalAsync("paid", id, (id, «Environment.TickCount»));""")]
    [InlineData("""await context.ApproveAsync(string.Format("Ship on {0}?", «DateTime.Today»));""")]
    [InlineData("""await context.AskPersonAsync<int>("How many?", key: $"{«Guid.NewGuid()»}");""")]
    [InlineData("""await context.DelayAsync(Day, «Guid.NewGuid()».ToString());""")]
    [InlineData("""await context.Steps.OnceAsync($"mail {«DateTime.UtcNow»}", () => Send(id));""")]
    public Task What_identifies_an_operation_must_not_change(string code) => Code.CheckAsync(Rule, code);

    [Theory]
    [InlineData("""var now = «DateTime.UtcNow»; var text = $"{now}"; await context.CallAsync<int>("a", text); await context.CallAsync<int>("b", now);""")]
    [InlineData("""var random = «new Random()»; await context.CallAsync<int>("roll", random.Next(6) > 2 ? "high" : "low");""")]
    [InlineData("""var (name, at) = (id, «DateTime.UtcNow»); await context.CallAsync<int>("a", name); await context.CallAsync<int>("b", at);""")]
    [InlineData("""var bill = new Bill(id, «DateTime.UtcNow»); await context.CallAsync<int>("charge", bill with { Id = "17" });""")]
    [InlineData("""var bill = new Bill(id, «DateTime.UtcNow»); await context.CallAsync<int>("charge", bill?.At.Year);""")]
    [InlineData("""var ids = new List<Guid>(); ids.Add(«Guid.NewGuid()»); foreach (var each in ids) await context.CallAsync<int>("charge", each);""")]
    [InlineData("""var since = 0L; while (true) { await context.CallAsync<int>("poll", since); since = «DateTime.UtcNow».Ticks; }""")]
    public Task Values_are_followed_through_variables(string code) => Code.CheckAsync(Rule, code);

    [Theory]
    [InlineData("""await context.CallAsync<int>("charge", new { id = context.NewGuid(), at = context.GetUtcNow() });""")]
    [InlineData("""await context.CallAsync<int>("charge", new Bill(id, DateTime.UtcNow), key: id);""")]
    [InlineData("""await context.ApproveAsync($"Ship on {DateTime.Today}?", key: id); await context.AskPersonAsync($"{DateTime.Today}?", key: id);""")]
    [InlineData("""await context.CallAsync<int>("charge", id, task => task.Deadline = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());""")]
    [InlineData("""await context.DelayAsync(new DateTime(2030, 1, 1) - DateTime.UtcNow); await context.DelayAsync(Day * (1 + Random.Shared.NextDouble()));""")]
    [InlineData("""await context.WaitForAsync("paid", id, DateTime.Today.AddDays(1) - DateTime.Now); await context.StartOverAsync(DateTime.UtcNow);""")]
    [InlineData("""var at = await context.Steps.OnceAsync("now", () => Task.FromResult(DateTime.UtcNow)); await context.CallAsync<int>("charge", at);""")]
    [InlineData("""var bill = new Bill(id, DateTime.UtcNow); Log(bill); await context.CallAsync<int>("charge", new { bill.Id, isSet = bill != null });""")]
    [InlineData("""var bill = new Bill(id, DateTime.UtcNow); await context.CallAsync<int>("charge", bill with { At = default });""")]
    [InlineData("""Bill[] bills = [new(id, DateTime.UtcNow)]; await context.CallAsync<int>("charge", (bills.Length, bills.Select(bill => bill.Id)));""")]
    [InlineData("""var at = DateTimeOffset.UtcNow; Log(at); at = context.GetUtcNow(); await context.CallAsync<int>("charge", at); at = clock.GetUtcNow();""")]
    [InlineData("""await context.CallAsync<int>("roll", new Random(17).Next());""")]
    public Task Correct_code_gets_no_finding(string code) => Code.CheckAsync(Rule, code);

    [Fact]
    public Task A_value_is_sealed_differently_in_each_run() => Code.CheckAsync(
        Rule,
        """
        await context.CallAsync<int>("charge", new { card = «sealer.Seal(id, "billing")» });
        await context.CallAsync<int>("charge", await context.Steps.OnceAsync("card", () => Task.FromResult(sealer.Seal(id, "billing"))));
        """,
        "Sealer sealer = null!;");

    [Fact]
    public Task Typed_calls_have_inputs_keys_and_options() => Code.CheckAsync(
        Rule,
        """
        var bill = new Bill(id, «DateTime.UtcNow»);
        await context.CallAsync((Shop shop) => shop.ChargeAsync(bill, null, default));
        await context.CallAsync((Shop shop) => shop.Mail($"{«Guid.NewGuid()»}"));
        await context.CallAsync((Shop shop) => shop.Mail(id), key: $"{«Guid.NewGuid()»}");
        await context.CallAsync((Shop shop) => shop.Mail(id), new() { Id = $"{«Guid.NewGuid()»}", Deadline = DateTimeOffset.UtcNow });
        await context.CallAsync<int>("mail", id, new TaskCallOptions { Agent = people[«Random.Shared».Next(2)] });

        await context.CallAsync((Shop shop) => shop.ChargeAsync(new Bill(id, DateTime.UtcNow), context, default), key: id);
        await context.CallAsync((Shop shop) => shop.Mail($"{context.NewGuid()}"));
        """,
        """
        [Capability("charge")] Task<int> ChargeAsync(Bill bill, TaskContext context, CancellationToken stop) => context.CallAsync<int>("bank", bill);
        [Capability("mail")] void Mail(string text) { }
        """);

    [Fact]
    public Task A_step_may_use_changing_values_unless_it_sleeps() => Code.CheckAsync(
        Rule,
        """
        await context.Steps.OnceAsync("short", () => context.CallAsync<int>("charge", Guid.NewGuid()));
        await context.Steps.OnceAsync("helper", () => ChargeAsync(context));
        await context.Steps.OnceAsync("long", async () =>
        {
            await context.CallAsync<int>("charge", «Guid.NewGuid()»);
            return await context.WaitForAsync<int>("paid", id);
        });
        """,
        """Task<int> ChargeAsync(TaskContext context) => context.CallAsync<int>("charge", Guid.NewGuid());""");

    [Fact]
    public Task Values_are_followed_through_helpers_and_constructors() => Code.CheckAsync(
        Rule,
        """
        Log(Texts.Quote(DateTime.UtcNow));
        await MailAsync(Texts.Quote(id), context);
        await MailAsync(Texts.Quote(«DateTime.UtcNow»), context);
        await MailAsync(«Texts.Stamp(id)», context);
        await MailAsync(«new Order()», context);
        await MailAsync(«new Ticket(id)», context);
        await MailAsync(new Order { Id = context.NewGuid(), Seen = DateTime.UtcNow }, context);
        var order = new Order { Id = default };
        order.Note = $"{«Dice».Next()}";
        await MailAsync(order, context);
        """,
        """
        static readonly Random Dice = new(17);
        static Task MailAsync(object mail, TaskContext context) => context.CallAsync<int>("mail", mail);
        """,
        """
        static class Texts
        {
            public static string Quote(object text) => $"'{text}'";
            public static string Stamp(string text) => $"{text} {DateTime.UtcNow}";
        }

        class Order
        {
            public Guid Id { get; set; } = Guid.NewGuid();
            public string Note { get; set; }
            [JsonIgnore] public DateTime Seen { get; set; }
        }

        class Ticket
        {
            public Ticket(string order) => Code = order + Guid.NewGuid();
            public string Code { get; }
        }
        """);

    [Fact]
    public Task Endless_flows_end() => Code.CheckAsync(
        Rule,
        """
        var node = new Node(null, null);
        while (node.Left != null) { node = node.Left; node = Last(node).Right ?? node; await context.CallAsync<int>("visit", node); }
        """,
        "record Node(Node Left, Node Right); static Node Last(Node node) => node.Left is null ? Last(node.Right) : Last(node.Left);");

    [Theory]
    [InlineData("DateTimeOffset.UtcNow", "context.GetUtcNow()")]
    [InlineData("DateTime.UtcNow.AddDays(1)", "context.GetUtcNow().UtcDateTime.AddDays(1)")]
    [InlineData("System.Guid.NewGuid()", "context.NewGuid()")]
    public async Task The_fix_takes_the_value_from_the_context(string before, string after) =>
        (await Code.FixAsync($"await context.CallAsync<int>(id, {before});")).ShouldNotBeNull().ShouldContain($"CallAsync<int>(id, {after});");

    [Fact]
    public async Task The_fix_works_inside_a_typed_call() =>
        (await Code.FixAsync("await context.CallAsync((Shop shop) => shop.RunAsync(Guid.NewGuid().ToString(), people, null));"))
            .ShouldNotBeNull().ShouldContain("shop.RunAsync(context.NewGuid().ToString(), ");

    [Theory]
    [InlineData("await context.CallAsync<int>(id, Random.Shared.Next());")]
    [InlineData("await context.CallAsync<int>(id, people.Select(static _ => Guid.NewGuid()));")]
    public async Task There_is_no_fix_where_the_context_cannot_give_the_value(string code) => (await Code.FixAsync(code)).ShouldBeNull();
}
