using AgentNet.Tasks;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Hosting;

namespace AkkaShop;

/// <summary>A cluster singleton that checks out a cart. It calls the agent like any other service.</summary>
internal sealed class Cashier : ReceiveActor
{
    public Cashier(IRequiredActor<Cart> carts, IServiceProvider services)
    {
        Receive<string>(customer => CheckOutAsync(customer).PipeTo(Sender));

        async Task<string?> CheckOutAsync(string customer)
        {
            var items = await carts.ActorRef.Ask<string>(new ShardingEnvelope(customer, new Cart.Show()), TimeSpan.FromSeconds(30));
            return services.GetService<TaskClient>() is { } agents ? await agents.CallAsync<string>("pack", items) : items;
        }
    }
}
