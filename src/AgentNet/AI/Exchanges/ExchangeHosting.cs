using AgentNet.Registry;
using AgentNet.Storage;

namespace AgentNet.Exchanges;

internal static class ExchangeHosting
{
    public static IServiceCollection AddExchanges(this IServiceCollection services) => services
        .AddSingleton<AgentLookup>()
        .AddSingleton<TranscriptStore>()
        .AddSingleton<MessageFiles>()
        .AddSingleton<AgentJournal>()
        .AddSingleton<ITurnSource, AgentJournal>()
        .AddSingleton<ConversationLog>()
        .AddSingleton<MessageCache>()
        .AddSingleton<LiveAnswers>()
        .AddActor<AnswerSender>(AnswerSender.Name)
        .AddActor<AnswerReceiver>(AnswerReceiver.Name)
        .AddSingleton<ExchangeServices>()
        .AddSingleton<ExchangeQuestions>()
        .AddSingleton<ExchangeClient>()
        .AddSingleton(provider => new TranscriptClient(provider.GetRequiredService<ExchangeServices>()));
}
