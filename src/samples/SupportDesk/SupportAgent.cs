using Microsoft.Agents.AI;

public class SupportAgent(IChatClient model, ShopDb db, TaskContext context)
{
    // The customer comes from the sign-in, so no prompt can reach the orders of another one.
    private IQueryable<Order> OwnOrders => db.Orders.Where(order => order.Customer == context.Person);

    public AIAgent Create() => model.AsAIAgent("You help the customers of a shop. Answer briefly.", tools:
    [
        AIFunctionFactory.Create(ListOrdersAsync, "list_orders", "Lists the orders of the customer."),
        AIFunctionFactory.Create(RefundAsync, "refund", "Refunds an order if the staff approve."),
    ]);

    private async Task<string> ListOrdersAsync() => string.Join('\n', await OwnOrders
        .Select(order => $"Order {order.Id}, {order.Item}: {(order.IsRefunded ? "Refunded." : order.Note)}").ToListAsync());

    private async Task<string> RefundAsync(int orderId, string reason)
    {
        var refundable = OwnOrders.Where(order => order.Id == orderId && !order.IsRefunded);
        var item = await context.Steps.EachAsync("find order", () => refundable.Select(order => order.Item).SingleOrDefaultAsync());
        if (item is null) return $"You have no order {orderId}, or it is refunded already.";
        if (!await context.ApproveAsync(Addressee.Role("staff"), $"Refund order {orderId}, {item}? “{reason}”")) return "Our staff have declined.";

        // This is committed exactly once, even if the node dies. The condition stops a second refund from another chat.
        return await db.CommitOnceAsync("refund", async () =>
        {
            if (await refundable.ExecuteUpdateAsync(set => set.SetProperty(order => order.IsRefunded, true)) == 0) return "It is refunded already.";
            db.Payouts.Add(new Payout(0, orderId));
            return $"Our staff have approved, and order {orderId} is refunded.";
        });
    }
}
