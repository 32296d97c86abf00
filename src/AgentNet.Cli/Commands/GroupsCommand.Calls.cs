using System.CommandLine;
using AgentNet.Cli.Commands.Tasks;
using AgentNet.Cli.Output;
using AgentNet.Gateway.Groups;
using AgentNet.Gateway.Tasks;

namespace AgentNet.Cli.Commands;

/// <summary>The commands for calls for bids.</summary>
internal static partial class GroupsCommand
{
    private const int MaxSecondsToBid = 30 * 24 * 60 * 60;

    private static CliCommand CreateCall()
    {
        var (id, call) = (CreateId(), CreateCallId());
        var capability = new Argument<string>("CAPABILITY") { Description = "The work; members that offer it are asked" };
        var input = JsonInput.CreateArgument();
        var time = new Option<double?>("--timeout")
        {
            HelpName = "SECONDS", Description = "How long members can answer (default 60)", CustomParser = Number.Between(0.001, MaxSecondsToBid),
        };
        var manual = new Option<bool>("--manual") { Description = "Wait for an award, instead of choosing the lowest offer" };
        var endsGroup = new Option<bool>("--ends-group") { Description = "End the group when this work has completed, and all other calls have ended" };
        var command = new CliCommand("call", "Asks members for bids; the winner gets the task", "agentnet groups call sums first calculate expression=\"6*7\"")
        {
            id, call, capability, input, time, manual, endsGroup,
        };
        command.SetAction(async context =>
        {
            var content = await JsonInput.ReadAsync(context.Get(input), () => Offer.FindInputSchemaAsync(context, context.Get(capability)));
            var body = new CallBody(context.Get(call), context.Get(capability), content, context.Get(time), context.Get(manual), context.Get(endsGroup));
            await MoveAsync(context, id, "", body);
        });
        return command;
    }

    private static CliCommand CreateOffer()
    {
        var (id, call, agent) = (CreateId(), CreateCallId(), CreateAgent());
        var price = new Option<double?>("--price")
        {
            HelpName = "NUMBER", Description = "The price; the lowest wins", Required = true, CustomParser = Number.Between(0.0, 1e15),
        };
        var command = new CliCommand("offer", "Offers for a member", "agentnet groups offer sums first calculator-1 --price 5") { id, call, agent, price };
        command.SetAction(context => MoveAsync(context, id, $"/{context.GetId(call)}/bid/{context.GetId(agent)}", new Bid(context.Get(price))));
        return command;
    }

    private static CliCommand CreateDecline()
    {
        var (id, call, agent, reason) = (CreateId(), CreateCallId(), CreateAgent(), CreateReason());
        var command = new CliCommand("decline", "Declines a call for a member", "agentnet groups decline sums first calculator-2") { id, call, agent, reason };
        command.SetAction(context => MoveAsync(context, id, $"/{context.GetId(call)}/bid/{context.GetId(agent)}", new Bid(Reason: context.Get(reason))));
        return command;
    }

    private static CliCommand CreateAward()
    {
        var (id, call, agent) = (CreateId(), CreateCallId(), CreateAgent());
        var command = new CliCommand("award", "Gives the work to a member with an offer", "agentnet groups award sums first calculator-1") { id, call, agent };
        command.SetAction(context => MoveAsync(context, id, $"/{context.GetId(call)}/award/{context.GetId(agent)}", body: null));
        return command;
    }

    private static CliCommand CreateCancel()
    {
        var (id, call, reason) = (CreateId(), CreateCallId(), CreateReason());
        var command = new CliCommand("cancel", "Cancels a call that is not awarded yet", "agentnet groups cancel sums first") { id, call, reason };
        command.SetAction(context => MoveAsync(context, id, $"/{context.GetId(call)}/cancel", new CancelBody(context.Get(reason))));
        return command;
    }

    private static Argument<string> CreateCallId() => new("CALL") { Description = "The name of the call for bids" };

    private static async Task MoveAsync(CommandContext context, Argument<string> group, string move, object? body)
    {
        var call = await context.PostAsync<CallResource>($"/v1/groups/{context.GetId(group)}/calls{move}", body);
        context.Print(call, () =>
        {
            PrintCalls(context, [call]);
            context.Tell($"Follow it with: agentnet groups show {context.Get(group)}");
        });
    }

    private static void PrintCalls(CommandContext context, IEnumerable<CallResource> calls) => context.PrintTable(
        ["CALL", "CAPABILITY", "STATE", Column.Optional("WINNER"), Column.Optional("TASK"), "BIDS"],
        calls.Select(call => new[]
        {
            call.Id, call.Capability, Format.Word(call.State), call.Winner, call.TaskId, string.Join(", ", call.Bidders.Select(BidOf)),
        }));

    private static string BidOf(BidderResource bidder) => $"{bidder.AgentId}: {(bidder.Declined ? "declined" : bidder.Price?.ToString() ?? "no answer")}";
}
