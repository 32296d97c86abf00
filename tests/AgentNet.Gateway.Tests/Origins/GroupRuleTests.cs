using System.Collections.Concurrent;
using AgentNet.Groups;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Tasks;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace AgentNet.Gateway.Tests.Origins;

/// <summary>Rules judge the messages that an agent sends to a group. A test network has no groups, so this needs a node.</summary>
public sealed class GroupRuleTests(GroupRuleTests.Node node) : IClassFixture<GroupRuleTests.Node>
{
    private const string CannotWait = "not-allowed: A rule wants an approval of refund.";
    private const string Refused = "not-allowed: A rule has refused this call of refund. Not today.";

    public static TheoryData<string, bool> Senders =>
        new() { { "send", false }, { "send", true }, { "send-plainly", false }, { "send-plainly", true } };

    [Theory]
    [MemberData(nameof(Senders))]
    public async Task An_allowed_message_is_judged_once_for_each_member(string capability, bool isDurable)
    {
        var (order, problems) = await SendAsync(capability, "allow", isDurable);

        problems.ShouldBeEmpty();
        await Wait.UntilAsync(() => node.Paid.Count(paid => paid == order) == 2);
        node.Judged.Count(judged => judged == order).ShouldBe(2);
    }

    [Theory]
    [MemberData(nameof(Senders))]
    public async Task A_refusal_or_a_question_reaches_no_member(string capability, bool isDurable)
    {
        foreach (var (wish, expected) in new[] { ("refuse", Refused), ("ask", CannotWait) })
        {
            var (order, problems) = await SendAsync(capability, wish, isDurable);

            problems.Length.ShouldBe(isDurable ? 1 : 2);
            problems.ShouldAllBe(problem => problem.StartsWith(expected));
            (await FindRefundsAsync(order)).ShouldBe(0);
        }
    }

    [Theory]
    [MemberData(nameof(Senders))]
    public async Task One_refusal_is_the_reply_of_its_member_and_stops_all_of_a_durable_message(string capability, bool isDurable)
    {
        var (order, problems) = await SendAsync(capability, "once", isDurable);

        problems.ShouldBe([Refused]);
        (await FindRefundsAsync(order)).ShouldBe(isDurable ? 0 : 1);
    }

    private async Task<int> FindRefundsAsync(string order) =>
        (await node.Services.GetRequiredService<TaskClient>().FindAsync(new FindTasks { Capability = "refund", Limit = 100 }))
        .Count(task => task.Request.Input.Inline.ToStringUtf8().Contains(order, StringComparison.Ordinal));

    private async Task<(string Order, string[] Problems)> SendAsync(string capability, string wish, bool isDurable)
    {
        var (groups, order) = (node.Services.GetRequiredService<GroupClient>(), $"{wish}-{Guid.NewGuid():n}");
        await groups.CreateAsync(order);
        foreach (var member in (string[])["bank-1", "bank-2"]) await groups.JoinAsync(order, member);
        return (order, (await node.Services.GetRequiredService<TaskClient>().CallAsync<string[]>(capability, new Letter(order, isDurable)))!);
    }

    public sealed class Node : NodeFixture
    {
        public ConcurrentQueue<string> Judged { get; } = [];

        public ConcurrentQueue<string> Paid { get; } = [];

        protected override IHost Build()
        {
            var builder = TestHost.CreateBuilder(DataFolder, ("AgentNet:Defaults", TestDefaults.Newest));
            builder.Services.AddSingleton(Paid);
            builder.AddAgentNet(net => net.AddAgent<Shop>().AddAgent<Bank>().AddCallRule("refund", Decide));
            return builder.Build();
        }

        private CallVerdict Decide(PendingCall call)
        {
            var order = call.Arguments.Json.GetString()!;
            Judged.Enqueue(order);
            return order.Split('-')[0] switch
            {
                "allow" => CallVerdict.Allow,
                "once" when call.Earlier.Count == 0 => CallVerdict.Allow,
                "ask" => CallVerdict.Ask(Addressee.Role("staff")),
                _ => CallVerdict.Refuse("Not today."),
            };
        }
    }

    /// <param name="Order">Also the name of the group.</param>
    private sealed record Letter(string Order, bool IsDurable);

    [Agent("shop")]
    private sealed class Shop(GroupClient groups)
    {
        [Capability("send")]
        public Task<string[]> SendAsync(Letter letter, TaskContext context) => SendPlainlyAsync(letter);

        [Capability("send-plainly")]
        public async Task<string[]> SendPlainlyAsync(Letter letter)
        {
            try
            {
                if (!letter.IsDurable)
                {
                    var replies = await groups.SendAsync(letter.Order, "refund", letter.Order);
                    return [.. replies.Select(reply => reply.Problem).OfType<Problem>().Select(problem => $"{problem.Code}: {problem.Message}")];
                }

                await groups.SendDurableAsync(letter.Order, "refund", letter.Order);
                return [];
            }
            catch (AgentNetException refused)
            {
                return [$"{refused.Code}: {refused.Message}"];
            }
        }
    }

    [Agent("bank", Instances = 2)]
    private sealed class Bank(ConcurrentQueue<string> paid)
    {
        [Capability("refund")]
        public void Refund(string order) => paid.Enqueue(order);
    }
}
