using AgentNet.People;

namespace AgentNet.Orchestration.Questions;

internal sealed record QuestionHandler(Func<QuestionEvent, Task> HandleAsync);
