using System.Collections.Concurrent;
using AgentNet.Messaging;
using Microsoft.Extensions.DependencyInjection;
using static AgentNet.Testing.Tests.Networks;

namespace AgentNet.Testing.Tests;

public sealed class DurableMessageTests
{
    [Fact]
    public async Task A_task_sends_each_message_once_wherever_it_crashes()
    {
        var crashes = await TestNetwork.CrashEverywhereAsync(net => AddLedger(net.AddAgent("runner", "run", SellAsync)), async network =>
        {
            (await network.RunAsync<int>()).ShouldBe(2);
            (await ReadBookAsync(network)).ShouldBe(["runner sold", "runner sold", "runner closed", "runner closed"]);
        });

        crashes.ShouldBeGreaterThan(2);

        static async Task<int> SellAsync(TaskContext context)
        {
            await context.SendDurableAsync("ledger", "book", "sold");
            await context.SendDurableAsync("ledger", "book", "sold");
            await context.DelayAsync(Day);
            return await context.BroadcastDurableAsync("book", "closed", tag: "books");
        }
    }

    [Fact]
    public async Task A_handler_that_is_retried_sends_once_and_later_messages_wait()
    {
        await using var network = await TestNetwork.StartAsync(AddLedger);
        var messages = network.Services.GetRequiredService<MessageClient>();
        await messages.SendDurableAsync("ledger", "forward-and-fail", sender: "shop");
        await messages.SendDurableAsync("ledger", "book", "next", sender: "shop");

        var book = await ReadBookAsync(network);
        book.Count(entry => entry == "ledger forwarded").ShouldBe(1);
        book.Where(entry => entry != "ledger forwarded").ShouldBe(["failed", "failed", "failed", "failed", "shop next"]);
    }

    [Fact]
    public async Task A_message_is_no_way_to_a_capability_that_the_task_may_not_use()
    {
        await using var network = await StartAsync(
            async context => (await Should.ThrowAsync<AgentNetException>(() => context.SendDurableAsync("bank", "pay", 5))).Code,
            net => net.AddAgent("bank", "pay", (int amount) => amount));

        var task = await network.SubmitAsync<string>("run", configure: request => request.Only = new());
        (await task.ResultAsync()).ShouldBe("not-allowed");
    }

    private static void AddLedger(AgentNetBuilder net) => net.AddAgent<Ledger>().Services.AddSingleton(new ConcurrentQueue<string>());

    private static async Task<string[]> ReadBookAsync(TestNetwork network)
    {
        await network.AdvanceAsync(TimeSpan.FromMinutes(1));
        return [.. network.Services.GetRequiredService<ConcurrentQueue<string>>()];
    }

    [Agent("ledger", Instances = 2, Tags = ["books"])]
    private sealed class Ledger(ConcurrentQueue<string> book)
    {
        [MessageHandler("book")]
        public void Book(string entry, MessageContext context) => book.Enqueue($"{context.Sender} {entry}");

        [MessageHandler("forward-and-fail")]
        public async Task ForwardAsync(MessageContext context)
        {
            await context.SendDurableAsync("ledger@copy", "book", "forwarded");
            book.Enqueue("failed");
            throw new InvalidOperationException("The book is full.");
        }
    }
}
