using Conformance;
using Conformance.A2A;
using Conformance.Chats;
using Conformance.Commands;
using Conformance.Mcp;
using Conformance.Models;
using Conformance.OpenApi;

// Checks a node against the rules of the protocols that it speaks, also with their official JavaScript clients, and what commands print. With the
// argument "commands" or "models", it checks only the rules for commands or for language models, which need no packages. With "chats",
// it checks only MapAgentChat.
if (args is [ChatRules.AgentArgument, var url, var gates]) return await ChatRules.RunAgentAsync(url, gates);

var report = new Report();
if (args is [] or ["chats"]) await ChatRules.CheckAsync(report);
if (args is ["chats"]) return report.End();

if (args is not ["models"]) await CommandRules.CheckAsync(report);
if (args is ["commands"]) return report.End();

await ModelRules.CheckAsync(report);
if (args is ["models"]) return report.End();

foreach (var folder in new[] { "A2A", "Mcp", "OpenApi" }) _ = report.InstallAsync(folder);
await using var node = await TestNode.StartAsync();
await A2ARules.CheckAsync(node, report);
await report.RunJavaScriptAsync("A2A", node.Url);
await McpRules.CheckAsync(node, report);
await report.RunJavaScriptAsync("Mcp", $"{node.Url}/mcp");
await OpenApiRules.CheckAsync(node, report);
return report.End();
