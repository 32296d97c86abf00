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
        if (await refundable.SingleOrDefaultAsync() is not { } found) return $"You have no order {orderId}, or it is refunded already.";
        if (!await context.ApproveAsync(Addressee.Role("staff"), $"Refund order {orderId}, {found.Item}? “{reason}”")) return "Our staff have declined.";

        // This can run twice if the node dies, so the update has a condition. Give a payment provider the order as its idempotency key.
        await refundable.ExecuteUpdateAsync(set => set.SetProperty(order => order.IsRefunded, true));
        return $"Our staff have approved, and order {orderId} is refunded.";
    }
}
