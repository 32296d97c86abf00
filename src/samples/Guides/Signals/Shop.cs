using AgentNet;

partial class Shop
{
    [Capability("follow-up")]
    public async Task<string> FollowUpAsync(string customer, TaskContext context)
    {
        await context.CallAsync<string>("send-mail", $"Welcome, {customer}!");
        await context.DelayAsync(TimeSpan.FromDays(3));
        return await context.CallAsync<string>("send-mail", $"How do you like it, {customer}?");
    }

    [Capability("send-mail")]
    public string SendMail(string text) => $"Sent: {text}";
}
