namespace AgentNet.Messaging.Webhooks;

internal static class WebhookHosting
{
    public static IServiceCollection AddWebhooks(this IServiceCollection services) => services
        .AddSingleton<WebhookReceiver>()
        .AddSingleton<ResendEvent>(provider => async (letter, cancellationToken) =>
            await provider.GetRequiredService<WebhookReceiver>().ResendAsync(letter, cancellationToken));
}
