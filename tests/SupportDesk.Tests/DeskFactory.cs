using AgentNet.Testing;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;

namespace SupportDesk.Tests;

/// <summary>The whole application on a test network, with a scripted model and a database of its own.</summary>
internal sealed class DeskFactory : WebApplicationFactory<Program>
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("support-desk-");

    public TestNetwork Network => Services.GetRequiredService<TestNetwork>();

    public async Task<HttpClient> SignInAsync(string account)
    {
        var browser = CreateClient();
        await browser.SubmitAsync("/login", ("id", account));
        return browser;
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        if (Directory.Exists(_folder.FullName)) _folder.Delete(recursive: true);
    }

    protected override void ConfigureWebHost(IWebHostBuilder builder) => builder
        .UseSetting("ConnectionStrings:Shop", $"Data Source={_folder.FullName}/shop.db;Pooling=false")
        .ConfigureTestServices(services => services.AddTestNetwork().AddScriptedModel().AddDataProtection().UseEphemeralDataProtectionProvider());
}
