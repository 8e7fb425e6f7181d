/** An S3 bucket in MinIO on its own host, behind TLS from the lab's CA. */
import { dirname } from 'node:path';
import type { HostLab } from './host-lab.ts';
import type { Host } from './host.ts';
import { installCertificate } from './projects/project.ts';
import { condaProgram } from './roots.ts';
import { retried } from './shell.ts';

export const BUCKET = 'backups';
export const BUCKET_KEYS = { AWS_ACCESS_KEY_ID: 'backup-writer', AWS_SECRET_ACCESS_KEY: 'made-up-store-secret-9Kd' };

export interface Bucket {
  host: Host;
  endpoint: string;
  /** Lists the digest of every stored file. */
  digests(): Promise<string>;
}

export async function startBucket(lab: HostLab): Promise<Bucket> {
  const host = await lab.startHost({ name: 's3', overlay: dirname(await condaProgram('minio')) });
  await installCertificate(lab, host, { hostName: host.address, folder: '/etc/minio' });
  await host.run(`cd /etc/minio; mv fullchain.pem public.crt; mv privkey.pem private.key; mkdir -p /srv/${BUCKET}`);
  const settings = [
    `MINIO_ROOT_USER=${BUCKET_KEYS.AWS_ACCESS_KEY_ID} MINIO_ROOT_PASSWORD=${BUCKET_KEYS.AWS_SECRET_ACCESS_KEY}`,
    'MINIO_BROWSER=off MINIO_UPDATE=off',
  ];
  await host.startDaemon('minio', `env ${settings.join(' ')} /minio server --certs-dir /etc/minio /srv`);
  const endpoint = `https://${host.address}:9000`;
  await host.run(retried(`curl -fksS ${endpoint}/minio/health/cluster`));
  return { host, endpoint, digests: () => host.run(`find /srv/${BUCKET} -type f -exec sha256sum {} + | sort`) };
}
