import { expect, it } from 'vitest';
import type { SecretSpec } from '../../../../electron/contract/front-matter.ts';
import { secretsOfProbe } from '../../../../electron/engine/runbooks/format/probe-secrets.ts';
import { probeOfBackup } from '../../../../electron/engine/runbooks/system-file/backups.ts';

const TYPED: SecretSpec = { sources: ['prompt'] };
const BACKUP = probeOfBackup({
  at: 's3://shop/borg',
  key: 'nas',
  credentials: 'a-profile',
  or_at: { at: 's3://copy/borg', credentials: 'secret:offsite' },
});

it('a backup needs its key, the passphrase of that key, and the logins that are secrets', () => {
  const secrets = { nas: TYPED, nas_passphrase: TYPED, offsite: TYPED, offsite_passphrase: TYPED };
  expect(secretsOfProbe(BACKUP, { secrets })).toEqual(['nas', 'nas_passphrase', 'offsite']);
});

it('a key needs no passphrase unless one is declared', () => {
  expect(secretsOfProbe(BACKUP, { secrets: { nas: TYPED } })).toEqual(['nas']);
});
