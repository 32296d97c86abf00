using AgentNet;
using Microsoft.Agents.AI.Workflows;
using Microsoft.Extensions.AI;

IChatClient model = new StandInModel();

var builder = WebApplication.CreateBuilder(args);
var mailHangs = builder.Configuration.GetValue<bool>("MailHangs");   // gives you time to kill the process

var refund = AIFunctionFactory.Create((int order) =>
{
    Console.WriteLine($"Process {Environment.ProcessId} pays the refund for order {order}.");
    return $"Order {order} is refunded.";
}, "refund");

var sendReceipt = AIFunctionFactory.Create(async (int order, CancellationToken stop) =>
{
    Console.WriteLine($"Process {Environment.ProcessId} sends the receipt for order {order}.");
    if (mailHangs) await Task.Delay(Timeout.Infinite, stop);
    return "The receipt is on its way.";
}, "send_receipt");

builder.AddAgentNet(defaults: "0.5", net => net.AddAgent("support", _ =>
{
    var triage = model.AsAIAgent(name: "triage", instructions: "Find out what the customer needs.");
    var billing = model.AsAIAgent(name: "billing", description: "Refunds orders.", tools: [refund, sendReceipt]);
    return AgentWorkflowBuilder.CreateHandoffBuilderWith(triage).WithHandoff(triage, billing).Build().AsAIAgent();
}));

var app = builder.Build();
app.MapAgentNet();
app.Run();
