using AgentNet.Exchanges;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tasks.Inputs;
using AgentNet.Tasks.People;
using Microsoft.Agents.AI;
using Microsoft.Agents.AI.Workflows;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Testing.Tests.Sagas;

public sealed class FunctionUndoTests : SagaTest
{
    private AIFunction Book => AIFunctionFactory.Create((string what) => Do(what), "book").WithUndo<string>(Undo);

    private static AIFunction Pay => AIFunctionFactory.Create(() => "Paid.", "pay").ApprovedBy(Addressee.Role("staff"));

    [Fact]
    public async Task A_stopped_answer_undoes_its_functions_and_the_conversation_goes_on()
    {
        await StartNetworkAsync(net => AddDesk(net, Book, Pay));
        Network.Model.CallTool("book", new { what = "flight" }).CallTool("book", new { what = "hotel" }).CallTool("pay").Reply("Nothing is booked.");
        var trip = await SayAsync("Book a trip.");

        (await CancelAsync(trip)).ShouldBe("cancelled");

        Effects.ShouldBe("flight hotel -hotel -flight");
        Network.Model.Requests.Count.ShouldBe(3);
        (await (await SayAsync("Well?")).ResultAsync()).ShouldBe("Nothing is booked.");
        Network.Model.Requests[^1][^2].Text.ShouldMatch(@"stopped.*'book \(function \S+\)' is undone. 'book \(function \S+\)' is undone.]$");
        var exchanges = await Network.Services.GetRequiredService<TranscriptClient>().GetAsync("desk@ada");
        exchanges.Select(exchange => exchange.Answer.Count).ShouldBe([5, 1]);
    }

    [Theory]
    [InlineData("delay")]
    [InlineData("consent")]
    [InlineData("step")]
    [InlineData("race")]
    public async Task A_tool_that_only_waits_gets_no_warning(string wait)
    {
        var tool = AIFunctionFactory.Create(() => WaitAsync(TaskContext.Current!), "wait");
        await StartNetworkAsync(net =>
        {
            net.Services.AddSingleton<IOAuthAccounts, NoAccounts>();
            AddDesk(net, Book, tool);
        });
        Network.Model.CallTool("book", new { what = "flight" }).CallTool("wait");
        var trip = await Network.SubmitAsync<string>("desk", "Book a trip.", task => (task.Agent, task.Person) = ("desk@ada", "ada"));

        (await CancelAsync(trip)).ShouldBe("cancelled");

        Effects.ShouldBe("flight -flight");
        trip.Timeline.ShouldNotContain("undo-uncertain");

        Task WaitAsync(TaskContext context) => wait switch
        {
            "delay" => context.DelayAsync(TimeSpan.FromDays(1)),
            "consent" => context.GetTokenAsync("mail"),
            "step" => context.Steps.OnceAsync("pause", () => context.DelayAsync(TimeSpan.FromDays(1))),
            _ => context.FirstAsync("first", () => context.WaitForAsync<string>("paid", "17"), () => context.WaitForAsync<string>("refused", "17")),
        };
    }

    [Fact]
    public async Task An_answer_that_completes_keeps_its_functions()
    {
        await StartNetworkAsync(net => AddDesk(net, Book));
        Network.Model.CallTool("book", new { what = "flight" }).Reply("Booked.");

        (await (await SayAsync("Book a flight.")).ResultAsync()).ShouldBe("Booked.");

        Effects.ShouldBe("flight");
        $"{Network.Model.Requests[1].SelectMany(message => message.Contents).OfType<FunctionResultContent>().Single().Result}".ShouldBe("flight");
    }

    [Fact]
    public async Task An_approved_function_is_undone_without_another_question()
    {
        await StartNetworkAsync(net => AddDesk(net, Book.ApprovedBy(Addressee.Role("staff"))));
        Network.Model.CallTool("book", new { what = "flight" }).CallTool("book", new { what = "hotel" });
        var trip = await SayAsync("Book a trip.");
        await Network.AnswerAsync("yes");

        (await CancelAsync(trip)).ShouldBe("cancelled");

        Effects.ShouldBe("flight -flight");
        (await Network.Services.GetRequiredService<InboxClient>().GetAsync()).ShouldBeEmpty();
    }

    [Fact]
    public async Task The_function_of_a_member_of_a_team_is_undone()
    {
        var booker = new ScriptedModel().CallTool("book", new { what = "flight" }).Reply("Booked.").AsAIAgent(name: "booker", tools: [Book]);
        await StartNetworkAsync(net => AddDesk(net, booker.AsAIFunction(), Pay));
        Network.Model.CallTool("booker", new { query = "A flight." }).CallTool("pay");

        (await CancelAsync(await SayAsync("Book a trip."))).ShouldBe("cancelled");

        Effects.ShouldBe("flight -flight");
    }

    [Theory]
    [InlineData("handoff")]
    [InlineData("sequence")]
    [InlineData("tool")]
    public async Task The_function_of_a_team_inside_a_team_is_undone_in_its_turn(string outer)
    {
        await StartNetworkAsync(net =>
        {
            net.Services.AddScriptedModel();
            net.AddAgent("desk", services =>
            {
                var model = services.GetRequiredService<IChatClient>();
                var booker = model.AsAIAgent(name: "booker", tools: [Book]);
                var cashier = model.AsAIAgent(name: "cashier", tools: [Pay]);
                var inner = AgentWorkflowBuilder.BuildSequential(booker, cashier).AsAIAgent(name: "travel");
                var first = model.AsAIAgent(name: "first", tools: outer == "tool" ? [Book, inner.AsAIFunction()] : [Book]);
                return outer switch
                {
                    "handoff" => AgentWorkflowBuilder.CreateHandoffBuilderWith(first).WithHandoff(first, inner, "Books.").Build().AsAIAgent(),
                    "sequence" => AgentWorkflowBuilder.BuildSequential(first, inner).AsAIAgent(),
                    _ => first,
                };
            });
        });
        Network.Model.CallTool("book", new { what = "flight" });
        _ = outer switch
        {
            "handoff" => Network.Model.CallTool("handoff_to_1"),
            "sequence" => Network.Model.Reply("The flight is booked."),
            _ => Network.Model.CallTool("travel", new { query = "A hotel." }),
        };
        Network.Model.CallTool("book", new { what = "hotel" }).Reply("The hotel is booked.").CallTool("pay");

        (await CancelAsync(await SayAsync("Book a trip."))).ShouldBe("cancelled");

        Effects.ShouldBe("flight hotel -hotel -flight");
        Network.Model.Requests.Count.ShouldBe(5);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_next_answer_of_a_team_learns_what_a_keyed_member_has_undone(bool hasExpired)
    {
        await StartNetworkAsync(net =>
        {
            net.Services.AddScriptedModel();
            net.AddAgent("booker", services => services.GetRequiredService<IChatClient>().AsAIAgent(tools: [Book, Pay]));
            net.AddAgent("desk", services =>
            {
                var triage = services.GetRequiredService<IChatClient>().AsAIAgent(name: "triage");
                var booker = services.GetRequiredKeyedService<AIAgent>("booker");
                return AgentWorkflowBuilder.CreateHandoffBuilderWith(triage).WithHandoff(triage, booker, "Books.").Build().AsAIAgent();
            });
        });
        Network.Model.CallTool("handoff_to_1").CallTool("book", new { what = "flight" }).CallTool("pay").Reply("Nothing is booked.");
        var trip = await SayAsync("Book a trip.");

        (await CancelAsync(trip)).ShouldBe("cancelled");
        if (hasExpired) await ExpireAsync(trip);
        await (await SayAsync("Well?")).ResultAsync();

        Effects.ShouldBe("flight -flight");
        Network.Model.Requests[^1].SelectMany(message => message.Contents).OfType<FunctionResultContent>()
            .Count(returned => $"{returned.Result}".Contains("was undone afterwards")).ShouldBe(1);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_replacing_answer_repeats_only_what_a_keyed_member_has_undone(bool hasExpired)
    {
        await StartNetworkAsync(net =>
        {
            var mail = AIFunctionFactory.Create(() => Do("mail"), "mail");
            net.Services.AddScriptedModel();
            net.AddAgent("booker", services => services.GetRequiredService<IChatClient>().AsAIAgent(tools: [mail, Book, Pay]));
            net.AddAgent("desk", services => AgentWorkflowBuilder.BuildSequential(services.GetRequiredKeyedService<AIAgent>("booker")).AsAIAgent());
        });
        Network.Model.CallTool("mail").CallTool("book", new { what = "flight" }).CallTool("pay");
        var trip = await SayAsync("Book a trip.");
        (await CancelAsync(trip)).ShouldBe("cancelled");
        var position = (await Network.Services.GetRequiredService<TaskClient>().GetAsync(trip.Id)).Number;
        if (hasExpired) await ExpireAsync(trip);
        Network.Model.CallTool("mail").CallTool("book", new { what = "flight" }).Reply("Booked.");

        var input = ChatInput.Of("Book a trip.") with { Replaces = position };
        var again = await Network.SubmitAsync<string>("desk", configure: task => (task.Agent, task.Input) = ("desk@ada", input.ToPayload()));

        (await again.ResultAsync()).ShouldBe("Booked.");
        Effects.ShouldBe("mail flight -flight flight");
    }

    [Fact]
    public void An_undo_around_an_approval_is_refused() =>
        Should.Throw<ArgumentException>(() => Pay.WithUndo<string>(Undo)).Message.ShouldContain("WithUndo first");

    [Fact]
    public void An_undo_that_cannot_read_the_result_is_refused()
    {
        var book = AIFunctionFactory.Create(() => Task.FromResult<string[]>(["room 7"]), "book");

        Should.Throw<ArgumentException>(() => book.WithUndo<string>(Undo)).Message.ShouldContain("book returns a JSON array");
        book.WithUndo<List<string>>(_ => Task.CompletedTask).Name.ShouldBe("book");
        book.WithUndo<System.Text.Json.JsonElement>(_ => Task.CompletedTask).Name.ShouldBe("book");
    }

    private static void AddDesk(AgentNetBuilder net, params AITool[] tools)
    {
        net.Services.AddScriptedModel();
        net.AddAgent("desk", services => services.GetRequiredService<IChatClient>().AsAIAgent(tools: tools));
    }

    private async Task ExpireAsync(TestTask<string> task)
    {
        await Network.Services.GetRequiredService<TaskStore>().DeleteExpiredAsync(TimeSpan.Zero, Network.Clock.GetUtcNow() + Networks.Day, Networks.Day);
        var tasks = Network.Services.GetRequiredService<TaskClient>();
        (await tasks.FindAsync(new FindTasks { ParentId = task.Id, Limit = 1 })).ShouldBeEmpty();
        (await tasks.FindAsync(new FindTasks { Ids = { task.Id }, Limit = 1 })).ShouldBeEmpty();
    }

    private Task<TestTask<string>> SayAsync(string text) => Network.SubmitAsync<string>("desk", text, task => task.Agent = "desk@ada");

    private sealed class NoAccounts : IOAuthAccounts
    {
        public Task<string?> FindTokenAsync(AccessTokenRequest request, CancellationToken cancellationToken) => Task.FromResult<string?>(null);

        public Uri FindLink(AccessTokenRequest request) => new("https://shop.example.com/accounts/mail");

        public Task<bool> DemandScopesAsync(AccessTokenRequest request, IReadOnlyList<string> scopes, CancellationToken cancellationToken) =>
            Task.FromResult(false);
    }
}
