/** Declares where a merged server differs from production on purpose. No side effects. */
import type { Deviation } from '../../../comparison/host/compare-disks.ts';
import type { Snapshot } from '../../../../contract/snapshot.ts';
import { isInside } from '../../../snapshots/sources/host-files.ts';
import { ACCOUNT_FILES } from '../account-files.ts';
import { pathMatcher } from '../name-patterns.ts';
import { NOT_NEEDED, OWN_PATHS } from '../not-restored.ts';
import type { MergeRequest } from './request.ts';

/** `Merge/Deviations.pm` records these codes too. */
const REASONS = {
  'own-package': { allows: 'anything', text: 'of packages that the target has in its own version' },
  // Minimal images leave out manuals and translations.
  'same-package': { allows: 'absence', text: "missing from the target's own copy of their package" },
  'own-edit': { allows: 'content', text: "edited on the target, where production has the package's version" },
  merged: { allows: 'content', text: "merged with the target's" },
  adapted: { allows: 'content', text: 'adapted to the new server' },
  paused: { allows: 'anything', text: 'paused' },
  reverted: { allows: 'anything', text: 'not in the accepted snapshot' },
  sandbox: { allows: 'anything', text: "the sandbox's own" },
  own: { allows: 'anything', text: "the new server's own" },
  'not-needed': { allows: 'anything', text: 'not needed' },
  'left-out': { allows: 'anything', text: 'excluded, or restored later' },
} as const satisfies Record<string, Pick<Deviation, 'allows' | 'text'>>;

type Reason = keyof typeof REASONS;

const SHARED_FILES = [...ACCOUNT_FILES.map((name) => `/etc/${name}`), '/var/lib/dpkg'];

function ofPaths(reason: Reason, paths: readonly string[]): Deviation {
  return { ...REASONS[reason], covers: ({ path }) => paths.some((declared) => isInside(path, declared)) };
}

/** What the snapshot stores is expected, whatever its folder is called. */
function ofPatterns(reason: Reason, patterns: readonly string[], stored: readonly string[]): Deviation {
  const match = pathMatcher(patterns);
  const covers: Deviation['covers'] = ({ path }) => {
    const { length } = match(path);
    return length > 0 && !stored.some((folder) => folder.length > length && isInside(path, folder));
  };
  return { ...REASONS[reason], covers };
}

/** A file that production has edited is installed, whichever version its package has. */
function ofPackages(reason: Reason, ids: readonly string[], edited: ReadonlySet<string>): Deviation {
  const packages = new Set(ids);
  return { ...REASONS[reason], covers: (entry) => packages.has(entry.package) && !edited.has(entry.path) };
}

/**
 * @param request Its settings are as they were installed.
 * @param recorded The answer to `list-deviations`.
 */
export function listDeviations(snapshot: Snapshot, request: MergeRequest, recorded: readonly string[]): Deviation[] {
  const named = (reason: Reason): string[] =>
    recorded.flatMap((line) => (line.startsWith(`${reason} `) ? line.slice(reason.length + 1) : []));
  const parts = snapshot.storage?.parts ?? [];
  const stored = parts.flatMap((part) => (part.class === 'settings' ? part.path : []));
  const unstored = parts.flatMap((part) => (part.class === 'unstored' ? part.path : []));
  const installed = new Map(request.settings.map(({ path, content }) => [path, content.length]));
  const altered = snapshot.files.filter(({ path, size }) => installed.get(path) !== size).map(({ path }) => path);
  const edited = new Set(installed.keys());
  const { left_out: leftOut = [], devices } = request.setup;
  return [
    ofPaths('merged', [...SHARED_FILES, ...named('merged')]),
    ofPaths('adapted', [...altered, ...named('adapted')]),
    ofPaths('reverted', request.reverted ?? []),
    ofPaths('sandbox', named('sandbox')),
    ofPatterns('own', OWN_PATHS, []),
    ofPatterns('not-needed', NOT_NEEDED, stored),
    ofPaths('paused', [
      ...altered.filter((path) => !installed.has(path) && !SHARED_FILES.includes(path)),
      ...named('paused'),
    ]),
    ofPaths('left-out', [...leftOut, ...devices, ...unstored]),
    ofPaths(
      'own-edit',
      named('own-edit').filter((path) => !edited.has(path)),
    ),
    ofPackages('own-package', named('own-package'), edited),
    ofPackages('same-package', named('same-package'), edited),
  ];
}
