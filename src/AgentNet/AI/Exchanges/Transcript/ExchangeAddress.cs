using AgentNet.Messages;

namespace AgentNet.AI.Exchanges.Transcript;

/// <summary>Where a <see cref="TranscriptStore"/> keeps an exchange. Unlike the id of its task, this stays valid after the task has expired.</summary>
internal sealed record ExchangeAddress(string Owner, long Position)
{
    public static ExchangeAddress Of(TaskInfo task) => new(ExchangeServices.OwnerOf(task.Request), task.Number);
}
