using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using AgentNet.Dashboard.Access;
using AgentNet.Dashboard.Hosting;
using AgentNet.Dashboard.Network;
using AgentNet.Gateway.Access;
using AgentNet.Gateway.Api.Audit;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Dashboard.Tests;

/// <summary>Finds mistakes in a new page that would otherwise show only when it is opened, or not at all.</summary>
public sealed partial class WiringTests(GuardedNode node) : IClassFixture<GuardedNode>
{
    [Fact]
    public async Task Every_service_that_a_page_injects_exists()
    {
        var monitor = ActivatorUtilities.CreateInstance<NetworkMonitor>(node.Services, new ClusterLog(TimeProvider.System));
        await using var services = DashboardServices.Create(node.Services, new DashboardOptions(), monitor).BuildServiceProvider();
        var known = services.GetRequiredService<IServiceProviderIsService>();

        DashboardServices.FindInjected().ShouldContain(typeof(AgentNet.Schedules.ScheduleClient));
        DashboardServices.FindInjected().Where(type => !known.IsService(type)).ShouldBeEmpty();
    }

    [Fact]
    public void Every_change_has_the_name_permission_and_audit_of_its_route()
    {
        var routes =
            from endpoint in node.Services.GetRequiredService<EndpointDataSource>().Endpoints.OfType<RouteEndpoint>()
            from method in endpoint.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods ?? []
            select (
                Action: RequestAudit.ActionOf(method, endpoint.RoutePattern.RawText!),
                endpoint.Metadata.GetMetadata<RequiredPermission>()?.Permission,
                IsRecorded: endpoint.Metadata.GetMetadata<RequestAudit.OnlyRefusals>() is null);
        var changes = ReadSources().SelectMany(text => Change().Matches(text))
            .Select(call => (Action: call.Groups[2].Value, Permission: call.Groups[1].Value == "Do" ? Permission.Operate : Permission.Use))
            .Concat([(Action: Operator.RetryAction, Permission: Permission.Use), (Action: Operator.SubmitAction, Permission: Permission.Use)])
            .Select(change => (change.Action, (Permission?)change.Permission, change.Action != Operator.SubmitAction)).ToList();

        changes.Count.ShouldBeGreaterThan(20);
        changes.Except(routes).Select(change => change.Item1).ShouldBe(["cluster.members.kill"], "Only the dashboard can kill a node.");
    }

    private static IEnumerable<string> ReadSources([CallerFilePath] string thisFile = "") => Directory
        .GetFiles(Path.Combine(Path.GetDirectoryName(thisFile)!, "../../src/AgentNet.Dashboard"), "*", SearchOption.AllDirectories)
        .Where(file => Path.GetExtension(file) is ".cs" or ".razor").Select(File.ReadAllText);

    [GeneratedRegex("""\b(Do|Use|Try|Change)Async\(\s*"([a-z.]+)",""")]
    private static partial Regex Change();
}
