using AgentNet.Pools;
using Microsoft.Extensions.Configuration;

namespace AgentNet.Tests.HostedWorkers;

public sealed class HostedWorkerOptionsTests
{
    [Theory]
    [InlineData("Instances", "3", 3, 3)]
    [InlineData("Instances", "1..10", 1, 10)]
    [InlineData("Folder", "/", 1, 1)]
    public void Instances_are_a_number_or_a_range(string setting, string value, int min, int max) =>
        Read(("Command", "python3 countdown.py"), (setting, value)).HostedWorkers["countdown"].ReadInstances().ShouldBe(new InstanceRange(min, max));

    [Theory]
    [InlineData("Instances", "5..1", "'AgentNet:HostedWorkers:countdown:Instances' cannot be '5..1'. Write a number such as 3, or a range such as 1..10, from 1 to 1000.")]
    [InlineData("Instances", "0", "cannot be '0'")]
    [InlineData("Instances", "1..2..3", "cannot be '1..2..3'")]
    [InlineData("Instances", "all", "cannot be 'all'")]
    [InlineData("Memory", "512", "'AgentNet:HostedWorkers:countdown:Memory' cannot be '512'. Write it like 512Mi or 2Gi.")]
    [InlineData("Cpu", "0", "'AgentNet:HostedWorkers:countdown:Cpu' cannot be '0'. Use a number of processors")]
    [InlineData("Command", " ", "'AgentNet:HostedWorkers:countdown' has no Command.")]
    [InlineData("Comand", "python3", "There is no setting 'AgentNet:HostedWorkers:countdown:Comand'; did you mean 'Command'?")]
    [InlineData("Image", "countdown:1", "has an Image, so it can have neither Command nor Folder.")]
    [InlineData("Runtime", "runsc", "has no Image. Runtime, Network and Url are only for containers.")]
    [InlineData("Sandbox", "true", "has no Image. Sandbox and Gpus are only for containers.")]
    [InlineData("StartTimeout", "0s", "StartTimeout")]
    public void Wrong_settings_are_refused(string setting, string value, string reason) => Refuse(reason, ("Command", "python3 countdown.py"), (setting, value));

    [Theory]
    [InlineData("lan", "http://localhost:8080", "has a network of its own, 'lan', from which it cannot reach this node at localhost. Set Url")]
    [InlineData("host", "node1:8080", "Url' cannot be 'node1:8080'. Write it like https://node1.example.com:8443.")]
    public void Containers_must_be_able_to_reach_a_node(string network, string url, string reason)
    {
        Refuse(reason, ("Image", "countdown:1"), ("Network", network), ("Url", url));

        Refuse("has a network of its own", ("Image", "countdown:1"), ("Network", "lan"));
        Read(("Image", "countdown:1"), ("Network", network), ("Url", "https://node1.example.com:8443"));
        Read(("Image", "countdown:1"), ("Network", "container:node"));
    }

    [Theory]
    [InlineData("Network", "host", "The network 'host' could reach all ports at localhost")]
    [InlineData("Network", "container:node", "could reach all ports at localhost")]
    [InlineData("Network", "slirp4netns:allow_host_loopback=true", "could reach all ports at localhost")]
    [InlineData("Url", "http://host.docker.internal:8080", "Remove Url")]
    [InlineData("Runtime", "runsc", "Set Network and Url")]
    [InlineData("Gpus", "0,1", "Gpus' cannot be '0,1'. Write all, a number such as 2, or device=0,1.")]
    public void A_sandbox_rejects_what_would_open_or_break_it(string setting, string value, string reason) =>
        Refuse(reason, ("Image", "countdown:1"), ("Sandbox", "true"), (setting, value));

    [Theory]
    [InlineData(false, null, false)]
    [InlineData(false, true, true)]
    [InlineData(true, null, true)]
    [InlineData(true, false, false)]
    public void A_container_is_a_sandbox_with_the_new_defaults(bool hasNewDefaults, bool? setting, bool isSandbox)
    {
        var worker = new AgentNet.HostedWorkers.HostedWorkerOptions { Image = "countdown:1", Sandbox = setting };

        worker.Complete("countdown", new AgentNetOptions { Defaults = hasNewDefaults ? "0.4" : "0.3" });

        (worker.IsSandbox, worker.StartTimeout is not null).ShouldBe((isSandbox, hasNewDefaults));
    }

    [Fact]
    public void A_node_does_not_start_without_the_folder_of_a_worker()
    {
        var worker = Read(("Command", "python3 countdown.py"), ("Folder", "no/such/folder")).HostedWorkers["countdown"];

        Should.Throw<AgentNetException>(() => worker.CheckFolder("countdown")).Message.ShouldStartWith("The folder of 'AgentNet:HostedWorkers:countdown' does not exist: ");
    }

    private static void Refuse(string reason, params (string Name, string Value)[] settings)
    {
        var refusal = Should.Throw<AgentNetException>(() => Read(settings));

        refusal.Code.ShouldBe("invalid-setting");
        refusal.Message.ShouldContain(reason);
    }

    private static AgentNetOptions Read(params (string Name, string Value)[] settings) => AgentNetOptions.Read(new ConfigurationBuilder().AddInMemoryCollection(
        settings.GroupBy(setting => setting.Name).Select(same => KeyValuePair.Create($"AgentNet:HostedWorkers:countdown:{same.Key}", (string?)same.Last().Value))).Build());
}
