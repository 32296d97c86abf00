using System.Runtime.CompilerServices;
using AgentNet.Gateway;

// Programs that were built with an earlier version look for it in this assembly.
[assembly: TypeForwardedTo(typeof(PrivateNetworkGuard))]
