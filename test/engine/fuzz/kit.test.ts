import { describe, expect, it } from 'vitest';
import { EngineError } from '../../../electron/contract/errors.ts';
import { InconclusiveError } from '../../../electron/engine/backups/core/outcome.ts';
import { findKnownHost } from '../../../electron/engine/backups/sources/remote/known-hosts.ts';
import {
  formatRemotes,
  readRemotes,
  remotesAsVariables,
} from '../../../electron/engine/backups/sources/remote/rclone-config.ts';
import { formatCopyIndex, parseCopyIndex } from '../../../electron/engine/backups/sources/kit/copy-index.ts';
import { parseKitAccess } from '../../../electron/engine/backups/sources/s3/s3-credentials.ts';
import { parseRegisterCopy, planRegisterCopy } from '../../../electron/engine/keys/register/copy-register.ts';
import { reduceRegisterEvents } from '../../../electron/engine/keys/register/reduce-register.ts';
import { keysView } from '../../../electron/engine/keys/register/view-register.ts';
import type { JournalEvent } from '../../../electron/engine/audit-log/journal/journal.ts';
import {
  findSecretFile,
  findStorageFile,
  parseKitContents,
} from '../../../electron/engine/runbooks/kit/kit-contents.ts';
import { damaged, fuzz } from '../../support/fuzz.ts';

const JSON_MARKS = ['"', '{', '[', ',', 'null', '0', '-1', '../', '\\'];
const json = (value: unknown): Buffer => Buffer.from(JSON.stringify(value));
const AT = '2026-11-20T09:12:33.000Z';

describe('a corrupt kit file', () => {
  it('names no secret outside its folder', () => {
    const sample = json({
      format: 1,
      recipient: 'age1abc',
      opened_by: null,
      files: [],
      systems: [{ system: 'shop', runbooks: ['shop-rebuild'] }],
      secrets: [{ system: 'shop', name: 'key', runbooks: ['shop-rebuild'], file: 'secrets/shop/key.age' }],
      storage: [{ system: 'shop', at: 's3://bucket/shop/*.tar', file: 'secrets/shop/s3-bucket.age' }],
    });
    const intact = parseKitContents(sample.toString());
    expect(
      ['shop', 'shopping'].map((folder) => intact && findStorageFile(intact, `s3://bucket/${folder}/a.tar`)),
    ).toEqual(['secrets/shop/s3-bucket.age', null]);
    return fuzz(damaged(sample, JSON_MARKS), { rounds: 300 }, (bytes) => {
      const contents = parseKitContents(bytes.toString());
      if (contents === null) return;
      const runbook = { id: 'shop-rebuild', system: 'shop' };
      for (const file of [
        findSecretFile(contents, runbook, 'key'),
        findStorageFile(contents, 's3://bucket/shop/a.tar'),
      ])
        expect(file ?? 'secrets/shop/none').toMatch(/^secrets\/[^./][^/]*\/[^./][^/]*$/u);
    });
  });

  it('changes nothing in the index of a backup unnoticed', () => {
    const file = { name: 'shop/db.sql', size: 3, mtimeMs: 1.5, version: '3 1.5', sha256: 'ab'.repeat(32) };
    const index = { name: 'shop', made_at: '2026-03-01T02:00:00.000Z', files: [file], folders: ['shop/empty'] };
    const text = formatCopyIndex(index, 'key');
    expect(['key', 'other'].map((key) => parseCopyIndex(text, key))).toEqual([index, null]);
    return fuzz(damaged(Buffer.from(text), JSON_MARKS), { rounds: 300 }, (bytes) => {
      expect(parseCopyIndex(bytes.toString(), 'key') ?? index).toEqual(index);
    });
  });

  it('verifies no share, and leaves a register that can be shown', () => {
    const place = { key: 'snapshots', version: 1, generation: 1 };
    const digest = 'ab'.repeat(32);
    const enrolled = {
      ...place,
      why: 'first',
      title: 'Kit',
      purpose: 'Kit',
      algorithm: 'age',
      scheme: 'ssss',
      threshold: 2,
      total: 3,
      diffusion: true,
      commitment: { v: 1, salt: digest, digest },
      secret_bytes: null,
      fingerprint: null,
      kms: null,
      witnesses: 0,
      periods: { share: '6mo', quorum: '1y' },
      by: 'Ada',
    };
    const commitment = { v: 1, scheme: 'ssss', x: 1, method: 'sha256', salt: digest, digest };
    const sample = json({
      facts: [
        { type: 'escrow.enrolled', at: AT, data: enrolled, shown_to_be: 'right' },
        { type: 'escrow.shares', at: null, data: { ...place, shares: [{ slot: 'share 1', commitment }] } },
        { type: 'escrow.lost', at: AT, data: { ...place, x: 2, reason: '', by: 'Ada' } },
      ],
      public_keys: [],
    });
    const show = (bytes: Buffer) => {
      const { events } = planRegisterCopy([], parseRegisterCopy(bytes.toString()));
      const common = { v: 1, seq: 1, prev: '', id: '', wall: AT, boot: '', up: 0 } as const;
      const register = reduceRegisterEvents(events.map((event): JournalEvent => ({ ...event, ...common })));
      return keysView(register, Date.parse(AT), []).keys.flatMap(({ versions }) => versions);
    };
    expect(show(sample)).toMatchObject([{ shares: [{ state: 'never' }] }]);
    return fuzz(damaged(sample, JSON_MARKS), { rounds: 300, refusals: [EngineError] }, (bytes) => {
      expect(show(bytes).flatMap(({ quorum }) => quorum.verified)).toEqual([]);
    });
  });

  it('gives a complete key pair or none', () => {
    const sample = Buffer.from("AWS_ACCESS_KEY_ID='AKIA'\nAWS_SECRET_ACCESS_KEY='it'\\''s'\nAWS_REGION='eu-north-1'\n");
    expect(parseKitAccess(sample.toString()).credentials?.secretAccessKey).toBe("it's");
    return fuzz(damaged(sample, ["'", '\n', '=']), { rounds: 200, refusals: [InconclusiveError] }, (bytes) => {
      expect(parseKitAccess(bytes.toString()).credentials?.secretAccessKey).toBeTruthy();
    });
  });
});

describe('a corrupt user file', () => {
  it('gives only lines for the wanted host', () => {
    const sample = Buffer.from(
      '*.example.com,!nas.example.com ssh-rsa AAAA\n@revoked nas.example.com,db ssh-ed25519 BBBB c\n|1|c2FsdA==|aGFzaA== ssh-rsa CCCC\n',
    );
    expect(findKnownHost(sample.toString(), 'nas.example.com')).toEqual(['@revoked nas.example.com ssh-ed25519 BBBB']);
    return fuzz(damaged(sample, ['*', '?', ',', '!', '|', '[', '{', ' ']), { rounds: 300 }, (bytes) => {
      for (const line of findKnownHost(bytes.toString(), 'nas.example.com'))
        expect(line).toMatch(/^(?:@\S+ )?nas\.example\.com \S+ \S+$/u);
    });
  });

  it('gives remotes that round-trip, even with circular references', () => {
    const sample = Buffer.from(
      '[a]\ntype = crypt\nremote = b:x\n[b]\ntype = union\nupstreams = a:y c:z\n[d]\ntype = local\n',
    );
    expect([...readRemotes('a', {}, sample.toString()).keys()]).toEqual(['a', 'b']);
    return fuzz(damaged(sample, ['[', ']', '=', ':', '\n', 'a:']), { rounds: 300 }, (bytes) => {
      const remotes = readRemotes('a', {}, bytes.toString());
      expect([...readRemotes('a', {}, formatRemotes(remotes)).keys()]).toEqual([...remotes.keys()]);
      for (const name of Object.keys(remotesAsVariables(remotes).env))
        expect(name).toMatch(/^RCLONE_CONFIG_BLACKSTARTKIT\d/u);
    });
  });
});
