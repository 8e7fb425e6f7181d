// Import rules for dependency-cruiser. Paths are relative to the repository root.

/**
 * The engine's layers and their folders, lowest first. A folder may only import folders listed before it.
 * @type {[layer: string, folders: string][]}
 */
const LAYERS = [
  ['base', 'platform signed-note files secrets document shell tool assertion'],
  ['audit-log', 'verify journal people credentials service-status witnesses action-items'],
  ['findings', ''],
  ['applications', ''],
  ['keys', ''],
  [
    'backups',
    'servers names core commands layers file-types contents sources streamed transfer formats target-restore',
  ],
  ['databases', ''],
  // A runbook and its system file are parsed together.
  ['runbooks', '(format|system-file) kit own-runbooks authoring'],
  ['detection', 'formats restore-points recognise applications parts'],
  ['comparison', ''],
  ['restore', 'consistency stored-data read judge open verify plan target-dumps staging step key-trial'],
  ['rds', ''],
  ['checks', 'readiness restore-test'],
  ['snapshots', 'compose-file store image-server links checks inventory sources'],
  ['sandbox', ''],
  ['rebuild', ''],
  ['health', ''],
  ['platforms', ''],
  ['recovery', 'prepare run/state incident comms point-selection tabletop run/rules run/steps run/ad-hoc run/manager'],
  ['reports', 'signed-pages run-report imported-runs replicate'],
  ['data-folder', 'installation open exercises'],
  ['features', 'server-login test-targets start-incident rehearsal'],
  [
    'features',
    'coverage health-checks refresh servers system-plan status recovery-plan nightly demo annual-summary audit-pack',
  ],
  ['features', 'keys test-and-restore editing after-incident'],
  ['features', 'lost-server catch-up add-system system-settings kit nightly-server'],
  ['features', 'plan-tabletop rebuilt-site return-to-normal editor'],
  ['window-api', ''],
];
export const FLOORS = LAYERS.flatMap(([layer, folders]) =>
  folders === '' ? layer : folders.split(' ').map((folder) => `${layer}/${folder}`),
);

const CONTRACT = 'electron/contract/';
const VERIFIER = 'electron/verifier/';
const ENGINE = 'electron/engine/';
const PLATFORM = `${ENGINE}base/platform/`;
const SHELL = 'electron/shell/';
/** The top-level components, and what each may import besides itself. */
const PARTS = {
  contract: [CONTRACT, []],
  verifier: [VERIFIER, [CONTRACT]],
  engine: [ENGINE, [CONTRACT, VERIFIER]],
  cli: ['electron/cli/', [CONTRACT, VERIFIER, ENGINE]],
  scripts: ['(scripts|electron/setup)/', [CONTRACT, ENGINE]],
  shell: [SHELL, [CONTRACT, PLATFORM]],
  renderer: ['renderer/', [CONTRACT]],
};

/** Packages that are restricted to specific components. */
const PACKAGES = {
  electron: ['electron', [SHELL, 'scripts/']],
  processes: ['(execa|@lydell/node-pty)', [`${ENGINE}base/tool/`]],
  sqlite: ['(@types/)?better-sqlite3', [`${ENGINE}(audit-log/journal|audit-log/verify|databases/sqlite)/`]],
  s3: ['(@aws-sdk|@smithy)/[^/]+', [`${ENGINE}(backups|checks|reports/replicate)/`]],
};

/** Files outside `base/tool/` that may spawn processes, with the reason for each. */
const STARTS_PROGRAMS = {
  'audit-log/verify/verify-in-child.ts': 'The verifier shares no code with the rest of the engine.',
  'keys/child/call-key-child.ts':
    'Keys pass through its pipes, so they must not be masked and must be wiped afterwards.',
  'backups/contents/temp-server.ts':
    'The server runs until it receives its own stop signal, and writes directly to its log.',
};

const at = (paths) => `^(${paths.join('|')})`;
const onFloors = (floors) => at(floors.map((floor) => `${ENGINE}${floor}/`));
const rule = (name, comment, from, to) => ({ name, comment, severity: 'error', from, to });

/** Folders covered by the rule. */
export const SCOPE = ['electron', 'renderer', 'scripts', 'test'];

export const config = {
  forbidden: [
    ...Object.entries(PARTS).map(([name, [part, allowed]]) =>
      rule(
        `part-${name}`,
        `This component may import ${allowed.join(' and ') || 'no other components'}.`,
        { path: at([part]) },
        { path: '^(electron|renderer|scripts|test)/', pathNot: at([part, ...allowed]) },
      ),
    ),
    ...FLOORS.map((folder, floor) =>
      rule(
        `floor-${folder}`,
        'An engine folder may only import folders listed before it in LAYERS.',
        { path: onFloors([folder]) },
        { path: at([ENGINE]), pathNot: onFloors(FLOORS.slice(0, floor + 1)) },
      ),
    ),
    rule(
      'floor-missing',
      'Every engine folder must be listed in LAYERS.',
      { path: at([ENGINE]), pathNot: onFloors(FLOORS) },
      {},
    ),
    rule(
      'hosts-share-tasks',
      'Code shared by the CLI and the window belongs in features/.',
      { path: at(['electron/cli/']) },
      { path: at([`${ENGINE}window-api/`]) },
    ),
    rule(
      'verifier-is-independent',
      'The verifier must not share code with the journal writer.',
      { path: at([`${ENGINE}audit-log/verify/`]) },
      { path: at([ENGINE]), pathNot: at([`${ENGINE}(audit-log/verify|base/signed-note)/`]) },
    ),
    rule(
      'no-node-in-the-page',
      'The renderer is sandboxed, the contract also runs in the renderer, and the verifier runs in a browser.',
      { path: at([CONTRACT, VERIFIER, 'renderer/src/']) },
      { dependencyTypes: ['core'] },
    ),
    ...Object.entries(PACKAGES).map(([name, [packages, allowed]]) =>
      rule(
        `package-${name}`,
        `Only ${allowed.join(' and ')} may use this package.`,
        { path: '^(electron|renderer|scripts)/', pathNot: at(allowed) },
        { path: `(^|/)node_modules/${packages}/|^${packages}$` }, // Also matches unresolved type-only and native packages.
      ),
    ),
    rule(
      'starts-programs',
      'Processes must be spawned through base/tool/.',
      { path: '^electron/', pathNot: at(['base/tool/', ...Object.keys(STARTS_PROGRAMS)].map((path) => ENGINE + path)) },
      { path: '^(node:)?child_process$' },
    ),
    rule(
      'screens-by-table',
      'The window frame may only reference screens through its screen table.',
      { path: '^renderer/src/app/', pathNot: '^renderer/src/app/screens\\.tsx$' },
      { path: '^renderer/src/screens/.*Screen\\.tsx$' },
    ),
  ],
};
