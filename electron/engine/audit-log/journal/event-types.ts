/** All event types that this version writes. Another version requests this list before it hands over the audit log. */
import { RunEventBody, type RunEventType } from '../../../contract/run/events.ts';

const BY_TOPIC = {
  device: ['key', 'protecting', 'protected', 'protect-failed', 'locked', 'unlocked'],
  run: ['key', 'key-ended', 'hot-wash'],
  record: ['checkpoint', 'damaged', 'cosigned', 'witnessed', 'imported'],
  clock: ['jump', 'rollback', 'compared'],
  report: ['completed', 'issued', 'signed'],
  page: ['signed'],
  pack: ['exported'],
  plan: ['printed'],
  organisation: ['named'],
  finding: ['raised', 'changed', 'secrets-listed'],
  replication: ['started', 'done', 'failed'],
  incident: [
    ...(['opened', 'added', 'removed', 'closed', 'marked-up', 'outage-corrected'] as const),
    ...(['started', 'planned', 'start-failed', 'fenced', 'old-site-accepted', 'resumed', 'handed-over'] as const),
  ],
  outage: ['marked'],
  person: ['enrolled', 'revoked', 'endorsed'],
  check: ['started', 'result'],
  readiness: ['override'],
  runbooks: ['accepted', 'added', 'removed'],
  credential: ['changing', 'changed'],
  credentials: ['placed', 'owned'],
  secret: ['kept'],
  proof: ['started', 'ended', 'accepted'],
  nightly: ['findings', 'untested'],
  restore: ['started', 'ended'],
  backups: ['located'],
  'ssh-key': ['creating', 'installing', 'selected'],
  kit: [
    'pinned',
    'signing',
    'signed',
    'importing',
    'imported',
    'import-failed',
    'packing',
    'packed',
    'verified',
    'adopted',
    'opened',
  ],
  site: ['screenshot', 'opened', 'removed'],
  program: ['changing', 'changed'],
  snapshot: ['storing', 'refreshed', 'accepted', 'removing', 'rehearsed', 'unrehearsed'],
  sandbox: ['restored'],
  baseline: ['storing', 'removing'],
  inventory: ['ignored', 'reopened'],
  access: ['installing'],
  normal: ['opened', 'moved', 'releasing', 'moving-images', 'rebooting', 'result'],
  images: ['serving', 'starting', 'waiting', 'stopping'],
  difference: ['accepted', 'reopened'],
  escrow: [
    'printing',
    'enrolled',
    'shares',
    'custody',
    'away',
    'custodian-revoked',
    'lost',
    'destroyed',
    'retired',
    'set',
    'set-removed',
    'place',
    'fingerprint',
    'verified',
    'verified-shares',
    'samples',
    'key-used',
    'other-key-used',
    'signed',
    'ceremony',
    'ceremony-step',
    'ceremony-ended',
    'combining',
    'combined',
    'obtained',
    'copied',
  ],
} as const;
type Topics = typeof BY_TOPIC;

export type EventType =
  | RunEventType
  | 'attestation'
  | { [Topic in keyof Topics]: `${Topic}.${Topics[Topic][number]}` }[keyof Topics];

export function listEventTypes(): string[] {
  return [
    ...RunEventBody.options.map(({ shape }) => shape.type.value),
    'attestation',
    ...Object.entries(BY_TOPIC).flatMap(([topic, names]) => names.map((name) => `${topic}.${name}`)),
  ];
}
