using System.Reflection;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Common;

/// <summary>
/// A released constructor cannot change, and a new public one would make its services public for good. So a public class gets further services through
/// one internal constructor, which the container itself would not call.
/// </summary>
internal static class InternalConstructors
{
    /// <summary>Adds a singleton that is created by its internal constructor. A parameter with a default value is an optional service.</summary>
    public static IServiceCollection AddWithInternalConstructor<T>(this IServiceCollection services) where T : class => services.AddSingleton(provider =>
    {
        var constructor = typeof(T).GetConstructors(BindingFlags.Instance | BindingFlags.NonPublic).Single();
        var arguments = Array.ConvertAll(constructor.GetParameters(), parameter =>
            parameter.GetCustomAttribute<FromKeyedServicesAttribute>() is { } keyed ? provider.GetRequiredKeyedService(parameter.ParameterType, keyed.Key)
            : parameter.HasDefaultValue ? provider.GetService(parameter.ParameterType)
            : provider.GetRequiredService(parameter.ParameterType));
        return (T)constructor.Invoke(BindingFlags.DoNotWrapExceptions, binder: null, arguments, culture: null);
    });
}
