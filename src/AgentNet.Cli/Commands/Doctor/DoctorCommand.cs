using AgentNet.Cli.Hosting;
using AgentNet.Gateway;

namespace AgentNet.Cli.Commands.Doctor;

internal static class DoctorCommand
{
    public static CliCommand Create()
    {
        var command = new CliCommand("doctor", "Finds what is wrong with settings, machine, node and tasks, and says what to do", "agentnet doctor");
        command.SetAction(async context =>
        {
            var findings = new List<Finding>();
            await ExamineAsync(context, findings);
            context.Print(findings, () => context.PrintTable(["", "CHECK", "FOUND"], findings.SelectMany(ToRows)));
            return findings.Any(finding => finding.Status == "wrong") ? ExitCode.Failed : ExitCode.Done;
        });
        return command;
    }

    private static async Task ExamineAsync(CommandContext context, List<Finding> findings)
    {
        try
        {
            AgentNetOptions.Read<GatewayOptions>(context.Configuration, GatewayOptions.Section);
            findings.AddRange([Finding.Ok("settings", "can be read"), .. MachineChecks.Run(context.Options), .. await SetupChecks.RunAsync(context.Configuration, context.CancellationToken)]);
        }
        catch (AgentNetException wrong)
        {
            findings.Add(Finding.Wrong("settings", wrong.Message, "Correct it. Nothing else can be checked before."));
            return;
        }

        findings.AddRange(NodeChecks.CheckWithoutApi(context));
        try
        {
            await NodeChecks.RunAsync(context, findings);
        }
        catch (AgentNetHttpException failure) when (failure.Code == "no-node")
        {
            if (!context.HasNode) findings.Add(MachineChecks.CheckPort(context.Configuration["urls"] ?? NodeHost.UsualUrl));
            findings.Add(Finding.Warning("node", failure.Message));
        }
        catch (AgentNetHttpException refused)
        {
            // After its first sentence, a message says what to do. The remedy of its code would repeat that.
            findings.Add(refused.Message.Split(". ", 2) is [var found, var advice]
                ? Finding.Wrong("node", $"{found}.", advice)
                : Finding.Wrong("node", refused.Message, ProblemCatalog.Find(refused.Code)?.Remedy ?? "See its log."));
        }
    }

    private static IEnumerable<string?[]> ToRows(Finding finding)
    {
        yield return [finding.Status, finding.Check, finding.Found];
        if (finding.Remedy is not null) yield return [null, null, $"-> {finding.Remedy}"];
    }
}
