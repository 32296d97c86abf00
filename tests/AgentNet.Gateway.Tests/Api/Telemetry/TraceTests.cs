using System.Diagnostics;
using System.Net.Http.Json;
using Akka.Actor;
using Akka.Event;
using Microsoft.Extensions.DependencyInjection;
using OpenTelemetry;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;

namespace AgentNet.Gateway.Tests.Telemetry;

[Collection(nameof(GatewayNode))]
[NotUnder(Profile.Replicated, "A replicated store admits only the nodes of its list.")]
[NotUnder(Profile.SecondTenant, "Nodes belong to the whole network.")]
public sealed class TraceTests(GatewayNode node)
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task One_trace_follows_a_request_to_the_agent_on_another_node_and_on_to_those_that_it_asks(bool programExportsItself)
    {
        await using var collector = await Collector.StartAsync();
        await using var other = await GatewayNode.StartAsync(
            "unused", net => Configure(net, programExportsItself), [("AgentNet:Service", "relay"), .. node.JoinSettings, .. collector.Settings]);
        await Wait.UntilAsync(() => node.GetAsync("/v1/agents?capability=relay"), found => found["agents"]!.AsArray().Count > 0);

        // It depends on who has left already.
        var name = other.Services.GetRequiredService<AgentNetOptions>().Name;

        var trace = ActivityTraceId.CreateRandom().ToHexString();
        var request = new HttpRequestMessage(HttpMethod.Post, "/v1/tasks?wait=true")
        {
            Headers = { { "traceparent", $"00-{trace}-{ActivitySpanId.CreateRandom().ToHexString()}-01" } },
            Content = JsonContent.Create(new { capability = "relay", input = new { name = "Ada" } }),
        };
        (await (await node.Http.SendAsync(request)).Content.ReadAsStringAsync()).ShouldContain("Hello, Ada! 3");

        await Wait.UntilAsync(() => collector.PathsIn(trace).Count() >= 8 && collector.LogLinesIn(trace).Any());
        collector.PathsIn(trace).ShouldBe(
        [
            "POST /v1/tasks",
            "POST /v1/tasks > submit relay",
            "POST /v1/tasks > submit relay > queue relay",
            $"POST /v1/tasks > submit relay > run relay at {name}",
            $"POST /v1/tasks > submit relay > run relay at {name} > receive add at n1",
            $"POST /v1/tasks > submit relay > run relay at {name} > submit greet",
            $"POST /v1/tasks > submit relay > run relay at {name} > submit greet > queue greet",
            $"POST /v1/tasks > submit relay > run relay at {name} > submit greet > run greet at n1",
        ]);
        collector.LogLinesIn(trace).ShouldHaveSingleItem().ShouldContain("Relaying ");
        collector.Senders.Distinct().ShouldBe([programExportsItself ? "program" : name]);
        await other.StopAsync();
    }

    private static void Configure(AgentNetBuilder net, bool programExportsItself)
    {
        net.AddAgent<Relay>();
        if (!programExportsItself) return;

        net.Services.AddOpenTelemetry()
            .ConfigureResource(resource => resource.AddService("program", serviceInstanceId: "program"))
            .WithTracing(tracing => tracing.AddAspNetCoreInstrumentation())
            .UseOtlpExporter();
    }

    [Agent("relay")]
    private sealed class Relay(ActorSystem system)
    {
        [Capability("relay")]
        public async Task<string> RelayAsync(Person person, TaskContext context)
        {
            // What actors log.
            system.Log.Warning("Relaying {0}.", person.Name);
            return $"{await context.CallAsync<string>("greet", person)} {await context.AskAsync<int>("tester", "add", new[] { 1, 2 })}";
        }
    }
}
