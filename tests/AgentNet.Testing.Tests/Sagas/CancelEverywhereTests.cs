using Microsoft.Extensions.DependencyInjection;
using static AgentNet.Testing.Tests.Networks;

namespace AgentNet.Testing.Tests.Sagas;

public sealed class CancelEverywhereTests
{
    [Fact]
    public async Task A_saga_is_also_cancelled_at_each_place()
    {
        List<string> seen = [];

        await TestNetwork.CrashEverywhereAsync(net => AddSaga(net, OrderAsync), RunAsync, afterCancel: network =>
        {
            seen.Add(MailsOf(network));
            return Task.CompletedTask;
        });

        seen.ShouldBe(["", "a -a", "a -a", "a b -b -a"]);
    }

    [Fact]
    public Task A_crash_at_any_place_of_the_undos_repeats_none() => TestNetwork.CrashEverywhereAsync(
        net => AddSaga(net, async (context, mailer) =>
        {
            await OrderAsync(context, mailer);
            throw new PermanentTaskException("no-stock", "Sold out.");
        }),
        async network =>
        {
            (await Should.ThrowAsync<TestNetworkException>(RunAsync(network))).Problem!.Code.ShouldBe("no-stock");
            MailsOf(network).ShouldBe("a b -b -a");
        });

    [Fact]
    public async Task An_undo_that_works_only_after_later_steps_is_found()
    {
        var found = await Should.ThrowAsync<TestNetworkException>(TestNetwork.CrashEverywhereAsync(
            net => AddSaga(net, async (context, mailer) =>
            {
                string? address = null;
                await context.Steps.OnceAsync("a", () => mailer.SendAsync("a"), undo: () => mailer.SendAsync(address!.Trim()));
                address = await context.Steps.OnceAsync("address", () => Task.FromResult("Berlin"));
            }),
            RunAsync));

        found.Message.ShouldMatch(@"with a cancel before .*CancelEverywhereTests.cs:\d+: .*The undo of 'a' has failed");
    }

    private static async Task OrderAsync(TaskContext context, IMailer mailer)
    {
        await context.Steps.OnceAsync("a", () => mailer.SendAsync("a"), undo: () => mailer.SendAsync("-a"));
        await context.DelayAsync(Day);
        await context.Steps.OnceAsync("b", () => mailer.SendAsync("b"), undo: () => context.Steps.OnceAsync("back", () => mailer.SendAsync("-b")));
    }

    private static void AddSaga(AgentNetBuilder net, Func<TaskContext, IMailer, Task> method)
    {
        net.AddAgent<Runner>().Services.AddSingleton(method);
        net.Services.AddFake<IMailer>();
    }

    private static Task RunAsync(TestNetwork network) => network.RunAsync<string>();

    private static string MailsOf(TestNetwork network) => string.Join(' ', network.CallsTo<IMailer>().Select(call => call.Arguments[0]));

    [Agent("runner")]
    public sealed class Runner(Func<TaskContext, IMailer, Task> method, IMailer mailer)
    {
        [Capability("run")]
        public async Task<string> RunAsync(TaskContext context)
        {
            await method(context, mailer);
            return "done";
        }
    }
}
