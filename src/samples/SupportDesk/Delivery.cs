[Agent("delivery")]
public class Delivery(ShopDb db)
{
    [Capability("track")]
    public async Task TrackAsync(int orderId, TaskContext context)
    {
        var parcel = await context.WaitForAsync<string>("shipped", $"{orderId}", atMost: TimeSpan.FromDays(14));
        var note = parcel is null ? "Sorry, it is late. You can ask for a refund." : $"On its way as parcel {parcel}.";
        await db.Orders.Where(order => order.Id == orderId).ExecuteUpdateAsync(set => set.SetProperty(order => order.Note, note));
    }
}
