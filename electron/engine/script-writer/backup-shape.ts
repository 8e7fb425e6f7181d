/** Tells how a backup is packed. The system file does not say, so this comes from its restore tests. */
import { factsOf } from '../../contract/backup-facts.ts';
import type { BackupFormatId } from '../../contract/check.ts';
import { isVerified } from '../../contract/nightly.ts';
import type { RestoreTestNode } from '../../contract/restore-test-tree.ts';
import type { RestoreTest } from '../../contract/restore-test.ts';
import type { ManualStaging } from '../databases/core/manual-staging.ts';
import { FILES } from '../backups/contents/content.ts';
import { FORMAT_IDS, FORMATS } from '../detection/formats/registry.ts';
import { endsIn, hasBackupName } from '../backups/names/extensions.ts';
import type { Level } from '../restore/plan/opened-path.ts';
import { RESTORE_TEST_ENDED, readRestoreTests } from '../checks/restore-test/read-restore-tests.ts';
import type { JournalReader } from '../audit-log/journal/journal.ts';
import { toWritablePattern } from '../base/files/writable-text.ts';
import { parseRepositoryAddress } from '../../contract/repository-address.ts';

export interface BackupShape {
  /** Matches all restore points. */
  pattern: string;
  level: Level;
  parts: readonly RestoreTestNode[];
  /** The top-level paths. That of a folder ends in a slash. */
  roots: readonly string[];
  /** Some restore points depend on earlier ones. */
  isChained: boolean;
}

export interface TestedShape extends BackupShape {
  at: string;
  stanza: string | undefined;
}

const FOLDER_FORMATS: readonly BackupFormatId[] = ['folder', 'git-bare', 'mydumper', 'litestream'];

const LAYER_OF_ENDING = new Map(
  Object.entries({
    gz: 'gzip',
    tgz: 'gzip',
    zst: 'zstd',
    zstd: 'zstd',
    xz: 'xz',
    bz2: 'bzip2',
    lz4: 'lz4',
    lz: 'lzip',
    lzma: 'lzma',
    age: 'age',
    gpg: 'gpg',
    pgp: 'gpg',
    enc: 'openssl',
  }),
);

/** Outermost first. */
function layersOfName(name: string): string[] {
  const [, stem = '', ending = ''] = /^(.*)\.(\w+)$/su.exec(name) ?? [];
  const layer = LAYER_OF_ENDING.get(ending.toLowerCase());
  return layer === undefined ? [] : [layer, ...layersOfName(stem)];
}

/** A restore test does not record the layers of a nested part. */
export function levelOfName(engine: BackupFormatId, name: string): Level {
  const format = FORMATS[engine];
  const isFolder =
    'repository' in format ||
    FOLDER_FORMATS.includes(engine) ||
    (format.marks.folder !== undefined && !hasBackupName(name));
  return { engine, name, isFolder, layers: isFolder ? [] : layersOfName(name), cipher: undefined, evidence: {} };
}

function shapeOf({ backup, copy, outcome, evidence, tree }: RestoreTest): TestedShape[] {
  const { engine, pattern, source, layers, cipher } = backup;
  if (engine === null || !isVerified(outcome)) return [];
  const {
    roots = [],
    sha256,
    depends_on: chain = [],
    barman_cloud: isCloud = false,
    endpoint = null,
    no_password = false,
  } = factsOf(evidence);
  const named = levelOfName(engine, copy.name);
  const isFolder = named.isFolder && layers.length === 0 && sha256 == null;
  const level = { ...named, isFolder, layers, cipher, evidence: { barman_cloud: isCloud, endpoint, no_password } };
  return [
    {
      at: source.at,
      stanza: source.stanza,
      pattern,
      level,
      parts: tree?.parts ?? [],
      roots,
      isChained: chain.length > 0,
    },
  ];
}

/** Cached because the start page asks whether the printed plan is out of date. The journal is append-only. */
const READ = new WeakMap<object, { to: number; shapes: Map<string, TestedShape> }>();

/** Returns the latest shape of each backup series, oldest first. */
export function readShapes(journal: Pick<JournalReader, 'events' | 'blobs'>): TestedShape[] {
  const read = READ.get(journal) ?? { to: 0, shapes: new Map<string, TestedShape>() };
  READ.set(journal, read);
  const events = [...journal.events({ after: read.to, types: [RESTORE_TEST_ENDED] })];
  read.to = events.at(-1)?.seq ?? read.to;
  for (const shape of readRestoreTests({ blobs: journal.blobs, events: () => events.values() }).flatMap(shapeOf)) {
    const key = JSON.stringify([shape.pattern, shape.stanza]);
    const isChained = shape.isChained || read.shapes.get(key)?.isChained === true;
    read.shapes.delete(key);
    read.shapes.set(key, { ...shape, isChained });
  }
  return [...read.shapes.values()];
}

function engineOfName(name: string, { formats }: ManualStaging): BackupFormatId | undefined {
  const endings = /(?:\.\w+)*$/u.exec(name.toLowerCase())?.[0].split('.') ?? [];
  const matches = endings.flatMap((ending) => FORMAT_IDS.filter((engine) => formats[engine]?.includes(ending)));
  // A dump inside an archive cannot be found without a restore test.
  const isArchive = endings.some((ending) => endsIn('archive').test(`.${ending}`));
  return matches.findLast((engine) => !isArchive || FORMATS[engine].content === FILES);
}

export function findTestedShape(
  shapes: readonly TestedShape[],
  { at, stanza }: { at: string; stanza?: string | undefined },
): TestedShape | undefined {
  const own = shapes.filter((one) => stanza === undefined || one.stanza === stanza);
  const [only, other] = own.filter((one) => one.at === at);
  return (
    own.findLast(({ pattern }) => [pattern, toWritablePattern(pattern)].includes(at)) ??
    (other === undefined ? only : undefined)
  );
}

/** Returns undefined if the name does not tell, or if it does not tell how the backup is encrypted. */
export function guessShape(
  { at, engine: given, key }: { at: string; engine?: BackupFormatId | undefined; key?: string | undefined },
  staging: ManualStaging,
): BackupShape | undefined {
  const engine = given ?? parseRepositoryAddress(at)?.program ?? engineOfName(at, staging);
  if (engine === undefined || (key !== undefined && !('repository' in FORMATS[engine]))) return undefined;
  const level = levelOfName(engine, at);
  return { pattern: at, level, parts: [], roots: [], isChained: false };
}
