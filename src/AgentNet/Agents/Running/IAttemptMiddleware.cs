using AgentNet.Messages;

namespace AgentNet.Agents.Running;

/// <summary>Surrounds the method of each task. Conversations and language models are attached here, so that the engine knows neither.</summary>
internal interface IAttemptMiddleware
{
    /// <summary>Returns the stored result of the attempt.</summary>
    /// <param name="next">Runs the method with its history, and returns its output. Returns null if the attempt undoes work instead.</param>
    ValueTask<Payload> InvokeAsync(MethodInvocation invocation, Func<Task<byte[]?>> next);
}
