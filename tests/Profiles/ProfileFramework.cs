using System.Reflection;
using System.Runtime.CompilerServices;
using AgentNet.Tenants;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace AgentNet.Tests.Profiles;

/// <summary>
/// Leaves out the tests that a profile excludes, and runs the others for their tenants. xUnit reaches a test only through this chain of runners.
/// </summary>
internal sealed class ProfileFramework(IMessageSink diagnostics) : XunitTestFramework(diagnostics)
{
    private static readonly AsyncLocal<StrongBox<string>> Collection = new();

    /// <summary>The tenant of the test that runs in the caller's collection. A fixture keeps the box, and so knows the tenant of each later test.</summary>
    public static StrongBox<string>? TenantOfCollection => Collection.Value;

    protected override ITestFrameworkExecutor CreateExecutor(AssemblyName assemblyName) =>
        TestProfile.Chosen == Profile.None ? base.CreateExecutor(assemblyName) : new Executor(assemblyName, SourceInformationProvider, DiagnosticMessageSink);

    private static Profile ExclusionsOf(ITestMethod test) => test.Method.ToRuntimeMethod().GetCustomAttributes<NotUnderAttribute>()
        .Concat(test.TestClass.Class.ToRuntimeType().GetCustomAttributes<NotUnderAttribute>())
        .Aggregate(Profile.None, (all, one) => all | one.Profiles);

    /// <summary>Each class is in one of three thirds, by its name.</summary>
    private static bool IsInChosenThird(ITestClass tests) =>
        Environment.GetEnvironmentVariable("AGENTNET_THIRD") is not { Length: > 0 } third || $"{tests.Class.Name.Sum(letter => letter) % 3}" == third;

    private sealed class Executor(AssemblyName name, ISourceInformationProvider sources, IMessageSink diagnostics)
        : XunitTestFrameworkExecutor(name, sources, diagnostics)
    {
        protected override async void RunTestCases(
            IEnumerable<IXunitTestCase> testCases, IMessageSink executionMessageSink, ITestFrameworkExecutionOptions executionOptions)
        {
            var included = testCases.Where(test =>
                IsInChosenThird(test.TestMethod.TestClass) && !TestProfile.Has(ExclusionsOf(test.TestMethod) & ~Profile.SecondTenant));
            using var runner = new AssemblyRunner(TestAssembly, included, DiagnosticMessageSink, executionMessageSink, executionOptions);
            await runner.RunAsync();
        }
    }

    private sealed class AssemblyRunner(
        ITestAssembly assembly, IEnumerable<IXunitTestCase> tests, IMessageSink diagnostics, IMessageSink results, ITestFrameworkExecutionOptions options)
        : XunitTestAssemblyRunner(assembly, tests, diagnostics, results, options)
    {
        private readonly SemaphoreSlim _running = new(options.MaxParallelThreadsOrDefault());

        public override void Dispose()
        {
            _running.Dispose();
            base.Dispose();
        }

        protected override async Task<RunSummary> RunTestCollectionAsync(
            IMessageBus messageBus, ITestCollection testCollection, IEnumerable<IXunitTestCase> testCases, CancellationTokenSource cancellationTokenSource)
        {
            await _running.WaitAsync(cancellationTokenSource.Token);
            try
            {
                Collection.Value = new StrongBox<string>("");
                var errors = new ExceptionAggregator(Aggregator);
                var runner = new CollectionRunner(
                    testCollection, testCases, DiagnosticMessageSink, messageBus, TestCaseOrderer, errors, cancellationTokenSource);
                return await runner.RunAsync();
            }
            finally
            {
                _running.Release();
            }
        }
    }

    private sealed class CollectionRunner(
        ITestCollection collection, IEnumerable<IXunitTestCase> tests, IMessageSink diagnostics, IMessageBus bus,
        ITestCaseOrderer orderer, ExceptionAggregator errors, CancellationTokenSource cancellation)
        : XunitTestCollectionRunner(collection, tests, diagnostics, bus, orderer, errors, cancellation)
    {
        protected override Task<RunSummary> RunTestClassAsync(ITestClass testClass, IReflectionTypeInfo @class, IEnumerable<IXunitTestCase> testCases) =>
            new ClassRunner(
                testClass, @class, testCases, DiagnosticMessageSink, MessageBus, TestCaseOrderer, new(Aggregator),
                CancellationTokenSource, CollectionFixtureMappings)
                .RunAsync();
    }

    private sealed class ClassRunner(
        ITestClass testClass, IReflectionTypeInfo type, IEnumerable<IXunitTestCase> tests, IMessageSink diagnostics, IMessageBus bus,
        ITestCaseOrderer orderer, ExceptionAggregator errors, CancellationTokenSource cancellation, IDictionary<Type, object> fixtures)
        : XunitTestClassRunner(testClass, type, tests, diagnostics, bus, orderer, errors, cancellation, fixtures)
    {
        protected override async Task<RunSummary> RunTestMethodAsync(
            ITestMethod testMethod, IReflectionMethodInfo method, IEnumerable<IXunitTestCase> testCases, object[] constructorArguments)
        {
            var sharesNode = constructorArguments.Any(argument => argument is IAsyncLifetime);
            string[] tenants = !TestProfile.Has(Profile.Tenant) ? [""]
                : sharesNode && !ExclusionsOf(testMethod).HasFlag(Profile.SecondTenant) ? TestProfile.Tenants
                : [TestProfile.Tenants[0]];
            var summary = new RunSummary();
            foreach (var tenant in tenants)
            {
                Collection.Value!.Value = tenant;
                using (tenant == "" ? Tenant.UseAll() : Tenant.Use(tenant)) summary.Aggregate(await base.RunTestMethodAsync(testMethod, method, testCases, constructorArguments));
                if (summary.Failed > 0) break;
            }

            return summary;
        }
    }
}
