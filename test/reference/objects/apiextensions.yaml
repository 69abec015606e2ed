# Valid definitions, each with as many fields as can stand together.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.mutate.example.com}
spec:
  group: mutate.example.com
  scope: Namespaced
  names: {plural: widgets, singular: widget, kind: Widget, listKind: WidgetList, shortNames: [wg], categories: [all]}
  conversion: {strategy: None}
  versions:
  - name: v1
    served: true
    storage: true
    subresources: {status: {}, scale: {specReplicasPath: .spec.replicas, statusReplicasPath: .status.replicas, labelSelectorPath: .status.selector}}
    additionalPrinterColumns:
    - {name: Size, type: integer, jsonPath: .spec.size, description: how big, format: int32, priority: 1}
    selectableFields: [{jsonPath: .spec.colour}]
    schema:
      openAPIV3Schema:
        type: object
        description: a widget
        required: [spec]
        properties:
          spec:
            type: object
            x-kubernetes-validations: [{rule: "self.size > 0", message: must be positive, reason: FieldValueInvalid, fieldPath: .size}]
            required: [size]
            properties:
              size: {type: integer, format: int32, minimum: 0, maximum: 10, default: 1, multipleOf: 1}
              replicas: {type: integer}
              colour: {type: string, enum: [red, blue], default: red, maxLength: 10, minLength: 1, pattern: "^[a-z]+$"}
              list: {type: array, maxItems: 5, minItems: 0, items: {type: object, required: [name], properties: {name: {type: string}}}, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [name]}
              set: {type: array, items: {type: string}, x-kubernetes-list-type: set}
              free: {type: object, x-kubernetes-preserve-unknown-fields: true}
              number: {x-kubernetes-int-or-string: true}
              map: {type: object, additionalProperties: {type: string}, maxProperties: 3, x-kubernetes-map-type: granular}
              maybe: {type: string, nullable: true}
          status: {type: object, properties: {replicas: {type: integer}, selector: {type: string}}}
  - name: v1alpha1
    served: true
    storage: false
    deprecated: true
    deprecationWarning: use v1
    schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: gadgets.mutate.example.com}
spec:
  group: mutate.example.com
  scope: Cluster
  names: {plural: gadgets, kind: Gadget}
  preserveUnknownFields: false
  conversion:
    strategy: Webhook
    webhook: {conversionReviewVersions: [v1], clientConfig: {service: {name: hook, namespace: default, path: /convert, port: 8443}}}
  versions:
  - {name: v1beta1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}
