using AgentNet.Messages;
using AgentNet.Signals;

namespace AgentNet.Messaging.Webhooks;

/// <summary>What became of an event: a signal, a dead letter, or neither if the webhook ignores its type.</summary>
internal sealed record WebhookOutcome(SentSignal? Signal = null, DeadLetter? DeadLetter = null);
