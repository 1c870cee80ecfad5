# The list of machines in a file for `cpctl apply`. docs/apply.md describes the fields.
type: object
required: [spec]
properties:
  apiVersion: {type: string}
  kind: {type: string}
  spec:
    type: object
    required: [hosts]
    properties:
      user: {type: string}
      cpctl: {type: string}
      kubelet: {type: string}
      images: {type: array, items: {type: string}}
      manifests:
        type: array
        items: # A string is read as {file: STRING}.
          type: object
          properties:
            file: {type: string}
            name: {type: string, maxLength: 53, pattern: '^[a-z0-9]([-a-z0-9]*[a-z0-9])?$'}
            url: {type: string}
            sha256: {type: string}
            chart: {type: string}
            repo: {type: string}
            version: {type: string}
            namespace: {type: string}
            values: {type: string}
      registryCredentials: {type: string}
      ignore: {type: array, items: {type: string}}
      proxy:
        type: object
        properties:
          url: {type: string}
          noProxy: {type: array, items: {type: string}}
      hosts:
        type: array
        maxItems: 1000
        items:
          type: object
          required: [address, role]
          properties:
            address: {type: string}
            role: {type: string, enum: [control-plane, worker]}
            user: {type: string}
            port: {type: integer, minimum: 1, maximum: 65535}
            name: {type: string}
            nodeIP: {type: string}
            pool: {type: string}
            zone: {type: string}
