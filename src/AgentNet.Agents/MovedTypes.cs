using System.Runtime.CompilerServices;

// Programs that were compiled when these types were in this assembly find them in AgentNet.Models.
[assembly: TypeForwardedTo(typeof(AgentNet.AIAgentOptions))]
[assembly: TypeForwardedTo(typeof(AgentNet.EvaluatorHosting))]
[assembly: TypeForwardedTo(typeof(AgentNet.FrameworkWorkflows))]
[assembly: TypeForwardedTo(typeof(AgentNet.FunctionApproval))]
[assembly: TypeForwardedTo(typeof(AgentNet.ModelAgentHosting))]
[assembly: TypeForwardedTo(typeof(AgentNet.NewMessageBehavior))]
[assembly: TypeForwardedTo(typeof(AgentNet.ReadyAgents.Models.ModelAgentOptions))]
[assembly: TypeForwardedTo(typeof(AgentNet.ReadyAgents.Models.ModelOptions))]
