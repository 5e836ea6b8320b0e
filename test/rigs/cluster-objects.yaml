# The objects that kubernetes.sh creates in a new cluster, besides its volumes.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: ssd
  annotations: { storageclass.kubernetes.io/is-default-class: "true" }
provisioner: kubernetes.io/no-provisioner
allowVolumeExpansion: true
---
# The machines share the cores of one host, so production CPU requests would leave pods pending.
apiVersion: admissionregistration.k8s.io/v1beta1
kind: MutatingAdmissionPolicy
metadata: { name: small-cpu-requests }
spec:
  matchConstraints:
    resourceRules: [{ apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods] }]
  reinvocationPolicy: Never
  mutations:
    - patchType: JSONPatch
      jsonPatch:
        expression: >
          object.spec.containers.transformList(at, container, container.?resources.?requests.?cpu.hasValue(),
            JSONPatch{ op: "replace", path: "/spec/containers/" + string(at) + "/resources/requests/cpu", value: "50m" })
    - patchType: JSONPatch
      jsonPatch:
        expression: >
          object.spec.?initContainers.orValue([]).transformList(at, container, container.?resources.?requests.?cpu.hasValue(),
            JSONPatch{ op: "replace", path: "/spec/initContainers/" + string(at) + "/resources/requests/cpu", value: "50m" })
---
apiVersion: admissionregistration.k8s.io/v1beta1
kind: MutatingAdmissionPolicyBinding
metadata: { name: small-cpu-requests }
spec: { policyName: small-cpu-requests }
