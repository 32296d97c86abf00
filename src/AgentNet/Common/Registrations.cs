using Microsoft.Extensions.DependencyInjection.Extensions;

namespace AgentNet.Common;

/// <summary>Changes what the program has added to its services.</summary>
internal static class Registrations
{
    /// <summary>Replaces a registration by one that wraps its service.</summary>
    /// <param name="wrap">Gets the provider, the service, its key, and whether the wrapper must dispose it.</param>
    public static void Wrap<T>(IServiceCollection services, int index, Func<IServiceProvider, T, object?, bool, T> wrap)
        where T : class
    {
        var own = services[index];

        // Only the container can pass the key to a constructor.
        var keyedType = own.IsKeyedService ? own.KeyedImplementationType : null;
        if (keyedType is not null) services.TryAdd(new ServiceDescriptor(keyedType, own.ServiceKey, keyedType, own.Lifetime));
        services[index] = new ServiceDescriptor(typeof(T), own.ServiceKey, Create, own.Lifetime);

        T Create(IServiceProvider provider, object? key)
        {
            if (InstanceOf(own) is T instance) return wrap(provider, instance, key, false);
            if (keyedType is not null) return wrap(provider, (T)provider.GetRequiredKeyedService(keyedType, key), key, false);

            var created = own.IsKeyedService
                ? own.KeyedImplementationFactory!(provider, key)
                : own.ImplementationFactory?.Invoke(provider) ?? ActivatorUtilities.CreateInstance(provider, own.ImplementationType!);
            return wrap(provider, (T)created, key, true);
        }
    }

    public static object? InstanceOf(ServiceDescriptor service) =>
        service.IsKeyedService ? service.KeyedImplementationInstance : service.ImplementationInstance;
}
