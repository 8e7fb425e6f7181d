/** The checks of the sample data, one for each prerequisite. A check's id is its prerequisite. */
import { CheckBlock } from '../../../../contract/check.ts';
import { Prerequisite } from '../../../../contract/prerequisites.ts';
import type { Check } from '../../../../contract/runbook.ts';
import type { Backup } from '../../../../contract/system.ts';
import { probeOfBackup } from '../../../runbooks/system-file/backups.ts';
import type { DemoFile } from './demo-file.ts';
import { SAMPLE, type Sample } from './sample.ts';
import { latestRowQuery } from './sample-tables.ts';

/** Describes what `sealValue` writes. */
const CIPHER = {
  kind: 'aead',
  alg: 'aes-256-gcm',
  prefix: 'enc:v1:',
  encoding: 'base64url',
  key: { encoding: 'utf8', kdf: 'sha256' },
  layout: 'nonce:12,ct,tag:16',
};

/** @param folder A template for the sample folder. */
export function describeSampleBackup(folder: string, demo: DemoFile, { backup, format }: Sample): Backup {
  const { database } = demo.backup;
  return {
    at: `${folder}/${backup}`,
    engine: format,
    ...(format === 'pgbackrest' ? { stanza: database, database } : {}),
    rows: Object.fromEntries(Object.entries(demo.tables).map(([table, { rows }]) => [table, rows])),
    newest: latestRowQuery(demo),
  };
}

export function listSampleChecks(folder: string, demo: DemoFile, sample: Sample, rpo: string | undefined): Check[] {
  const tls = `${folder}/${SAMPLE.tls}`;
  const fields = {
    backups: { ...probeOfBackup(describeSampleBackup(folder, demo, sample)), title: 'Restore test', rpo },
    keys: {
      kind: 'known-answer',
      title: 'Decryption of a value from the backup',
      secret: demo.master_key,
      answer: { ...CIPHER, file: `${folder}/${SAMPLE.encryptedValue}` },
    },
    tls: {
      kind: 'tls',
      title: demo.hostname,
      cert: `${tls}/server.crt`,
      key: `${tls}/server.key`,
      ca: `${tls}/ca.crt`,
      names: [demo.hostname],
      min_validity: '14d',
    },
    images: {
      kind: 'image',
      title: 'OCI layout',
      at: `${folder}/${SAMPLE.image}`,
      format: 'oci',
      digest: sample.image_digest,
    },
    config: { kind: 'manifests', title: 'Kubernetes manifests', how: 'sums', path: `${folder}/${SAMPLE.manifests}` },
  };
  return Prerequisite.options.map((id) => {
    const block = { ...fields[id], id, severity: 'blocker', expires: '1d' };
    return { id, line: 1, block: CheckBlock.parse(JSON.parse(JSON.stringify(block))) };
  });
}
