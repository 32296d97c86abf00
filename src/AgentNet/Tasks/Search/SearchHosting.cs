using AgentNet.Language;
using AgentNet.Registry;

namespace AgentNet.Tasks.Search;

internal static class SearchHosting
{
    public static IServiceCollection AddSearch(this IServiceCollection services) => services.AddSingleton<CapabilitySearch>().AddSingleton<Embeddings>();
}
