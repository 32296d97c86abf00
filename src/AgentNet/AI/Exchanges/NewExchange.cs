using AgentNet.Messages;
using AgentNet.Tasks.Inputs;

namespace AgentNet.AI.Exchanges;

/// <summary>A task that is not submitted yet, with its messages. Its own input lacks their files, which would have to be copied as text.</summary>
internal sealed record NewExchange(TaskRequest Request, ChatInput Input);
