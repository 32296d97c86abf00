using System.Xml.Linq;

namespace AgentNet.Repository.Tests.Docs;

/// <summary>Compiles the examples in XML comments, which editors and the API reference show.</summary>
public sealed class ExampleTests
{
    [Theory]
    [InlineData("AgentNet")]
    [InlineData("AgentNet.Gateway")]
    [InlineData("AgentNet.Models")]
    [InlineData("AgentNet.Testing")]
    public void The_examples_of_a_library_compile(string library)
    {
        var examples = XDocument.Load(Path.Combine(AppContext.BaseDirectory, $"{library}.xml")).Descendants("example").ToList();

        examples.ShouldNotBeEmpty();
        examples.SelectMany(example => CodeTests.FindErrors(example.Value.Trim())).ShouldBeEmpty();
    }
}
