# A CA of the company, and the Certificate of docs/clusters/tls.md. cert-manager renews it two minutes after it was issued.
apiVersion: cert-manager.io/v1
kind: Issuer
metadata: {name: root}
spec: {selfSigned: {}}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {name: company-ca}
spec:
  isCA: true
  commonName: company-ca
  secretName: company-ca
  issuerRef: {name: root}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata: {name: company-ca}
spec: {ca: {secretName: company-ca}}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {name: runtime-tls}
spec:
  secretName: runtime-tls
  dnsNames: [runtime.e2e-cert-manager.svc, "*.runtime-nodes.e2e-cert-manager.svc", rabbit.example.com]
  issuerRef: {name: company-ca}
  duration: 1h
  renewBefore: 58m
