namespace ClusterTests;

/// <summary>A story cannot run on this machine. It does not count as passed. With AGENTNET_ALL_TESTS, which .ci/run sets, it fails.</summary>
internal sealed class StoryLeftOutException(string reason) : Exception(reason);
