using AgentNet;
using AgentNet.People;
using Microsoft.Agents.AI;
using Microsoft.Agents.AI.Workflows;
using Microsoft.Extensions.AI;

IChatClient model = new StandInModel();

// Both versions are in this file, so that you can compare them. A real update is another build.
var builder = WebApplication.CreateBuilder(args);
var isUpdated = builder.Configuration["AgentNet:Version"] == "2.0.0";
builder.AddAgentNet(defaults: "0.5", net => net.AddAgent("desk", _ => isUpdated ? Version2() : Version1()));

var app = builder.Build();
app.MapAgentNet();
app.Run();

// One agent reserves the money, and then orders.
AIAgent Version1() => model.AsAIAgent(name: "purchasing", tools: [Reserve(), Order("place_order")]);

// A triage agent is added in front, and the tool that orders has a new name.
AIAgent Version2()
{
    var order = Order("create_purchase_order").FormerlyNamed("place_order");
    var triage = model.AsAIAgent(name: "triage");
    var purchasing = model.AsAIAgent(name: "purchasing", description: "Orders goods.", tools: [Reserve(), order]);
    return AgentWorkflowBuilder.CreateHandoffBuilderWith(triage).WithHandoff(triage, purchasing).Build().AsAIAgent();
}

AIFunction Reserve() => Tool("reserve_money", "The money is reserved.");

AIFunction Order(string name) =>
    Tool(name, "The order is placed.").ApprovedBy(Addressee.Role("manager"), "Order {count} laptops?");

AIFunction Tool(string name, string result) => AIFunctionFactory.Create((int count) =>
{
    Console.WriteLine($"Running {name}({count}).");
    return result;
}, name);
