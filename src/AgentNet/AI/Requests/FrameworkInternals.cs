using System.Collections;
using System.Reflection;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Requests;

/// <summary>The two private fields without which a finished agent could not be made durable. Neither library offers another way.</summary>
internal static class FrameworkInternals
{
    private static FieldInfo InnerClient => field ??= Find(typeof(DelegatingChatClient), typeof(IChatClient));

    private static FieldInfo StateValues => field ??= Find(typeof(AgentSessionStateBag), typeof(IDictionary));

    /// <exception cref="PermanentTaskException">One is missing.</exception>
    public static void FindAll() => _ = (InnerClient, StateValues);

    public static IChatClient InnerOf(DelegatingChatClient layer) => (IChatClient)InnerClient.GetValue(layer)!;

    public static void SetInner(DelegatingChatClient layer, IChatClient inner) => InnerClient.SetValue(layer, inner);

    /// <summary>The bag itself takes no JSON whose type is unknown.</summary>
    public static IDictionary ValuesOf(AgentSessionStateBag state) => (IDictionary)StateValues.GetValue(state)!;

    public static bool IsOfFramework(Type type) => type.Assembly.FullName!.StartsWith("Microsoft.Agents.AI", StringComparison.Ordinal);

    // A field is found by its type, since a name is more likely to change.
    private static FieldInfo Find(Type owner, Type type) =>
        Array.FindAll(owner.GetFields(BindingFlags.Instance | BindingFlags.NonPublic), one => one.FieldType.IsAssignableTo(type)) is [var found]
            ? found
            : throw new PermanentTaskException(
                "framework-unsupported",
                $"AgentNet cannot store the steps of agents with {owner.Assembly.GetName().Name} {owner.Assembly.GetName().Version}. "
                + "Use the version on which AgentNet depends, or update AgentNet.");
}
