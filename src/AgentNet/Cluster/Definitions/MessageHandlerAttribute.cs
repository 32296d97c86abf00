namespace AgentNet;

/// <summary>Makes a method handle messages of one type. It can also take a <see cref="MessageContext"/>. What it returns or throws is the answer.</summary>
[AttributeUsage(AttributeTargets.Method, Inherited = false)]
public sealed class MessageHandlerAttribute(string type) : Attribute
{
    public string Type { get; } = type;
}
