// Three nodes of one program, with their traces, metrics and logs in Aspire's dashboard.
var builder = DistributedApplication.CreateBuilder(args);

builder.AddDotnetProject("agents", "../Guides/FirstAgent").WithAgentNet().WithReplicas(3);

builder.Build().Run();
