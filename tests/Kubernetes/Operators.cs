using AgentNet.Repository.Tests.Manifests;

namespace KubernetesTests;

/// <summary>Stands in for CloudNativePG and KEDA. The API server accepts any fields in their objects: ManifestTests checks those.</summary>
internal static class Operators
{
    /// <summary>Makes the kinds of their objects known to the API server.</summary>
    public static Task InstallAsync() => Shell.RunScriptAsync(string.Concat(
        from type in OperatorTypes.Map.Keys
        let parts = type.Split('/')
        let plural = $"{parts[2].ToLowerInvariant()}s"
        select $$"""
            kubectl apply -f - <<END
            apiVersion: apiextensions.k8s.io/v1
            kind: CustomResourceDefinition
            metadata: { name: {{plural}}.{{parts[0]}} }
            spec:
              group: {{parts[0]}}
              scope: Namespaced
              names: { kind: {{parts[2]}}, plural: {{plural}} }
              versions:
                - { name: {{parts[1]}}, served: true, storage: true, schema: { openAPIV3Schema: { type: object, x-kubernetes-preserve-unknown-fields: true } } }
            END
            until [ "$(kubectl get crd {{plural}}.{{parts[0]}} -o 'jsonpath={.status.conditions[?(@.type=="Established")].status}')" = True ]; do sleep 0.2; done

            """));

    /// <summary>Creates a database, and the two secrets that CloudNativePG creates with the name of its cluster.</summary>
    public static async Task CreateDatabaseAsync()
    {
        const string Password = "password-of-the-operator";
        await Machine.CreateDatabaseAsync("app", Password);
        await Shell.RunScriptAsync($$"""
            name=$(kubectl -n agentnet get clusters.postgresql.cnpg.io -o 'jsonpath={.items[0].metadata.name}')
            kubectl -n agentnet create secret generic "$name-app" --from-literal=password={{Password}} \
              --from-literal=uri=postgresql://app:{{Password}}@{{Machine.DatabaseHost}}:5432/app
            kubectl -n agentnet create secret generic "$name-ca" --from-file={{Machine.Authority}}
            """);
    }
}
