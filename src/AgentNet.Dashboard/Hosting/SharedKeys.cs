using System.Xml.Linq;
using AgentNet.Storage;
using Microsoft.AspNetCore.DataProtection.Repositories;

namespace AgentNet.Dashboard.Hosting;

/// <summary>Stores the keys that protect cookies in the database of the network, so that a cookie of one node is valid on all.</summary>
internal sealed class SharedKeys(DashboardStore store) : IXmlRepository
{
    public IReadOnlyCollection<XElement> GetAllElements() => [.. store.GetKeys().Select(XElement.Parse)];

    public void StoreElement(XElement element, string friendlyName) => store.AddKey(friendlyName, $"{element}");
}
