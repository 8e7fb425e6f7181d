checks:
  key-escrow: key-master-key
  settings-script: tool-bash
  update-script: tool-bash
  target-script: tool-curl
  sandbox-drill: iac
unused_values:
  sample_query: string
unused_services: [kit-image, kit-tls, secret-manager]
runbooks:
  ampora-total-loss:
    renamed:
      build-vm: build-cluster
    removed:
      - cluster-answers
      - take-pg-password
      - last-rotation
      - take-agent-ca
      - lessons
      - have-tls
      - have-manifests
      - have-image
      - make-data-folder
      - take-key
      - take-key-instead
      - key-on-vm
      - tell-executives
      - tell-customers
      - tell-restored
      - have-key
      - take-sample
  ampora-federated:
    renamed:
      agree-on-handover: start-handover
