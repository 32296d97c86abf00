// A shop whose customers chat with an agent. docs/start/support-desk.md builds it step by step.
global using AgentNet;
global using AgentNet.People;
global using Microsoft.EntityFrameworkCore;
global using Microsoft.Extensions.AI;

var builder = WebApplication.CreateBuilder(args);
builder.Services.AddRazorPages();
builder.Services.AddAuthentication().AddCookie(cookie => cookie.LoginPath = cookie.AccessDeniedPath = "/login");
builder.Services.AddDbContext<ShopDb>(db => db.UseSqlite(builder.Configuration.GetConnectionString("Shop"))).AddScoped<SupportAgent>();

if (!builder.Configuration.GetSection("Models:default").Exists()) builder.Services.AddSingleton<IChatClient, DemoModel>();
builder.AddAgentNet(defaults: "0.5", net => net
    .AddConfiguredModels()
    .AddAgent("support", services => services.GetRequiredService<SupportAgent>().Create(), agent => agent.FileTypes = ["image/png", "image/jpeg"])
    .AddAgent<Delivery>()
    .AddOutbox<ShopDb>()
    .AddCommitLog<ShopDb>());

var app = builder.Build();
using (var scope = app.Services.CreateScope()) scope.ServiceProvider.GetRequiredService<ShopDb>().Database.EnsureCreated();

app.Use((http, next) =>
{
    http.Response.Headers.ContentSecurityPolicy = "default-src 'self'; require-trusted-types-for 'script'";
    return next(http);
});
app.UseStaticFiles();
app.MapRazorPages().RequireAuthorization();
app.MapAgentChat("/chat", "support").RequireAuthorization();
app.MapAgentInbox("/inbox", inbox => inbox.FindName = DemoAccounts.FindNameAsync).RequireAuthorization(policy => policy.RequireRole("staff"));
app.Run();
