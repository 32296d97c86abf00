using System.Xml.Linq;
using Microsoft.AspNetCore.DataProtection.Repositories;

namespace AgentNet.Gateway.Access.DataProtection;

/// <summary>Keeps the keys that protect cookies in the store of the network, so that a cookie of one node is valid on all.</summary>
/// <param name="add">Stores a key under a name, unless that name exists.</param>
internal sealed class SharedKeys(Func<IEnumerable<string>> read, Action<string, string> add) : IXmlRepository
{
    private bool _isEmpty;

    public IReadOnlyCollection<XElement> GetAllElements()
    {
        var keys = read().Select(XElement.Parse).ToList();
        _isEmpty = keys.Count == 0;
        return keys;
    }

    // Nodes that start together would each create a first key, and could miss those of the others for a day. With one name, only one is stored.
    public void StoreElement(XElement element, string friendlyName)
    {
        add(_isEmpty && element.Name == "key" ? "key-first" : friendlyName, $"{element}");
        _isEmpty = false;
    }
}
