/** The recorded system `kiosk`: a Helm release with a claim, a CronJob, Secrets and an Ingress with TLS. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { HostLab } from '../support/hosts/host-lab.ts';
import type { Cluster } from '../support/hosts/kubernetes/cluster.ts';
import { issueCertificate, openBrowser, UNTIL_UP } from '../support/hosts/projects/project.ts';
import { startRegistry } from '../support/hosts/registry.ts';
import { runProgram } from '../support/hosts/shell.ts';
import { busyboxArchive, NOTICE, sessionSecretOf } from './production-hosts.ts';

export const KIOSK_HOST = 'kiosk.example.com';
export const IN_KIOSK = ['-n', 'kiosk', 'exec', 'deployment/web', '--'];

const TEMPLATE = `apiVersion: v1
kind: ConfigMap
metadata: { name: settings }
data: { OPENS_AT: noon }
---
apiVersion: v1
kind: Secret
metadata: { name: session }
stringData: { SESSION_SECRET: ${sessionSecretOf(1)} }
---
apiVersion: v1
kind: Secret
metadata: { name: tls }
type: kubernetes.io/tls
stringData: { tls.crt: {{ quote .Values.chain }}, tls.key: {{ quote .Values.key }} }
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: menus }
spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 10Mi } } }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec:
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec:
      containers:
        - name: web
          image: {{ .Values.image }}
          command: [httpd, -f, -p, '8080', -h, /menus]
          ports: [{ containerPort: 8080 }]
          envFrom: [{ configMapRef: { name: settings } }, { secretRef: { name: session } }]
          volumeMounts: [{ name: menus, mountPath: /menus }]
      volumes: [{ name: menus, persistentVolumeClaim: { claimName: menus } }]
---
apiVersion: batch/v1
kind: CronJob
metadata: { name: reminders }
spec:
  schedule: 0 6 * * 1
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: Never
          containers: [{ name: remind, image: {{ quote .Values.image }}, command: ['true'] }]
---
apiVersion: v1
kind: Service
metadata: { name: web }
spec: { selector: { app: web }, ports: [{ port: 8080 }] }
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: { name: web }
spec:
  ingressClassName: {{ .Values.ingressClass }}
  tls: [{ hosts: [${KIOSK_HOST}], secretName: tls }]
  rules:
    - host: ${KIOSK_HOST}
      http: { paths: [{ path: /, pathType: Prefix, backend: { service: { name: web, port: { number: 8080 } } } }] }
`;

export async function installKiosk(lab: HostLab, cluster: Cluster): Promise<void> {
  const registry = await startRegistry(lab, { tls: true });
  const image = `${registry.address}/canteen/busybox:1`;
  const copy = ['env', 'NO_PROXY=*', 'skopeo', '--insecure-policy', 'copy', '--dest-tls-verify=false'];
  await runProgram([...copy, `docker-archive:${await busyboxArchive(1)}`, `docker://${image}`]);

  const chart = join(lab.folder, 'kiosk');
  mkdirSync(join(chart, 'templates'), { recursive: true });
  writeFileSync(join(chart, 'Chart.yaml'), 'apiVersion: v2\nname: kiosk\nversion: 1.0.0\n');
  writeFileSync(join(chart, 'templates/kiosk.yaml'), TEMPLATE);
  const input = JSON.stringify({ image, ingressClass: cluster.ingressClass, ...issueCertificate(lab, KIOSK_HOST) });
  await cluster.helm(['install', 'kiosk', chart, '-n', 'kiosk', '--create-namespace', '--values=-'], { input });
  await cluster.kubectl(['-n', 'kiosk', 'rollout', 'status', 'deployment', '--timeout=300s']);
  await cluster.kubectl([...IN_KIOSK, 'sh', '-c', 'echo "$0" >/menus/index.html', NOTICE]);
  await cluster.kubectl(['-n', 'kiosk', 'wait', 'ingress/web', '--for=jsonpath={.status.loadBalancer.ingress}']);
  await openBrowser(lab, KIOSK_HOST, cluster.host.address)('/', ...UNTIL_UP);
}
