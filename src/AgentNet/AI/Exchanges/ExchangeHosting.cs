using AgentNet.AI.Exchanges.Files;
using AgentNet.AI.Exchanges.Sessions;
using AgentNet.AI.Exchanges.Streaming;
using AgentNet.AI.Exchanges.Transcript;
using AgentNet.Common;
using AgentNet.Exchanges;
using AgentNet.Registry;
using AgentNet.Storage;

namespace AgentNet.AI.Exchanges;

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
