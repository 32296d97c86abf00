using AgentNet.Messages;
using AgentNet.Tenants;

namespace AgentNet.Common.Tenants;

/// <summary>Turns the refusals of cluster singletons into exceptions, with ids as the current tenant sees them.</summary>
internal static class SingletonAnswers
{
    /// <summary>Asks a cluster singleton, such as the coordinator. The command is repeated while the singleton moves, so it must be safe to repeat.</summary>
    /// <exception cref="AgentNetException">The singleton has refused the command, or does not answer.</exception>
    public static async Task<T> AskSingletonAsync<T>(this IActorRef singleton, IMessage command, CancellationToken cancellationToken) =>
        Unwrap<T>(await singleton.SendToSingletonAsync(command, command.CalculateSize(), cancellationToken));

    /// <summary>Returns the answer, or throws it if it is a <see cref="Problem"/>.</summary>
    public static T Unwrap<T>(object answer) => answer is Problem refusal ? throw new AgentNetException(Tenant.Current.Leave(refusal)!) : (T)answer;
}
