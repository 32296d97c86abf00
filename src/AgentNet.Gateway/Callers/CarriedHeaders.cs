using Microsoft.Extensions.Primitives;

namespace AgentNet.Gateway.Callers;

/// <summary>The few headers that travel with a task. Code that looks up another one is not stopped, since loggers and handlers do so too.</summary>
/// <param name="reportMissing">Gets the name of each header that is looked up in vain.</param>
internal sealed class CarriedHeaders(Action<string> reportMissing) : HeaderDictionary, IHeaderDictionary
{
    StringValues IHeaderDictionary.this[string key]
    {
        get => Has(key) ? this[key] : StringValues.Empty;
        set => this[key] = value;
    }

    bool IDictionary<string, StringValues>.ContainsKey(string key) => Has(key);

    bool IDictionary<string, StringValues>.TryGetValue(string key, out StringValues value)
    {
        Has(key);
        return TryGetValue(key, out value);
    }

    private bool Has(string key)
    {
        if (ContainsKey(key)) return true;

        reportMissing(key);
        return false;
    }
}
