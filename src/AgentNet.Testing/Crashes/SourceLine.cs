using System.Diagnostics;
using System.Reflection;

namespace AgentNet.Testing.Crashes;

/// <summary>Finds the line of the user's code that has called the network or a fake.</summary>
internal static class SourceLine
{
    public static bool IsProduct(Assembly assembly) =>
        assembly.GetName().Name is "AgentNet" or "AgentNet.Agents" or "AgentNet.Dashboard" or "AgentNet.Gateway" or "AgentNet.Models" or "AgentNet.Testing";

    /// <summary>Returns "Shop.cs:42" with the folder, or the name of the method if its assembly has no symbols.</summary>
    public static string Find()
    {
        var frame = Array.Find(new StackTrace(fNeedFileInfo: true).GetFrames(), frame => frame.GetMethod()?.DeclaringType?.Assembly is { } one && IsOwn(one));
        if (frame?.GetFileName() is { } file) return $"{file}:{frame.GetFileLineNumber()}";
        return frame?.GetMethod() is { } method ? $"{method.DeclaringType}.{method.Name}" : "a ready agent";
    }

    private static bool IsOwn(Assembly assembly) =>
        !assembly.IsDynamic && !IsProduct(assembly) && assembly.GetName().Name!.Split('.')[0] is not ("System" or "Microsoft" or "Akka");
}
