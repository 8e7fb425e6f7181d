/** A temporary data folder with a real journal, for running runbooks that are defined in a test. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { EngineError } from '../../electron/contract/errors.ts';
import type { RunDocument } from '../../electron/contract/run.ts';
import type { Inject, Runbook } from '../../electron/contract/runbook.ts';
import type { ObservedFault } from '../../electron/contract/suspect.ts';
import { toRunDocument } from '../../electron/engine/recovery/run/state/run-document.ts';
import type { Mode } from '../../electron/contract/vocabulary.ts';
import { systemClock, type Clock } from '../../electron/engine/base/platform/clock.ts';
import type { Journal, JournalEvent } from '../../electron/engine/audit-log/journal/journal.ts';
import { openJournal } from '../../electron/engine/audit-log/journal/open-journal.ts';
import { createPeople, type People } from '../../electron/engine/audit-log/people/people.ts';
import { loadRunbook } from './load-runbook.ts';
import { createRunTool } from '../../electron/engine/base/tool/run-tool.ts';
import { Answers } from '../../electron/engine/recovery/run/manager/answers.ts';
import { runWithAnswers, type RunEnd } from '../../electron/engine/recovery/run/manager/run-with-answers.ts';
import { RunManager } from '../../electron/engine/recovery/run/manager/run-manager.ts';
import type { LiveRun } from '../../electron/engine/recovery/run/manager/live-run.ts';
import type { StartRequest } from '../../electron/engine/recovery/run/manager/start.ts';

export interface LabOptions {
  /** An existing folder to reopen. */
  folder?: string;
  clock?: Clock;
  processEnv?: Record<string, string | undefined>;
  signature?: 'signed' | 'unsigned';
  readiness?: 'READY' | 'NOT_READY';
  /** Backup faults found by earlier readiness checks. */
  faults?: (ObservedFault & { check: string })[];
  /** Resolves a runbook. Defaults to the runbooks that the test has written. */
  findRunbook?: (idOrPath: string) => Runbook;
  stock?: () => readonly Inject[];
}

export interface RunLab {
  folder: string;
  dataDir: string;
  journal: Journal;
  people: People;
  runs: RunManager;
  /** Writes `ID.runbook.md` and returns its path. `front` is added to the front matter. */
  write(body: string, front?: string, id?: string): string;
  /** Runs until the run ends or needs user input. */
  drive(
    body: string,
    given?: Partial<StartRequest> & { front?: string; answers?: unknown; env?: Record<string, string> },
  ): Promise<Done>;
  events(run: string, type?: string): JournalEvent[];
  close(): Promise<void>;
}

export interface Done extends RunEnd {
  run: RunDocument;
  live: LiveRun;
  step(id: string): RunDocument['steps'][number];
}

export const FAST_TOOLS = createRunTool({ graceMs: 300, drainMs: 200 });

export function openLab(options: LabOptions = {}): RunLab {
  const folder = options.folder ?? mkdtempSync(join(tmpdir(), 'bs-run-'));
  const dataDir = join(folder, 'data');
  mkdirSync(join(folder, 'books'), { recursive: true });
  const clock = options.clock ?? systemClock();
  const journal = openJournal({ dataDir, clock });
  const people = createPeople(journal);
  const runs = new RunManager({
    clock,
    runTool: FAST_TOOLS,
    journal,
    dataDir,
    people,
    findRunbook: (id) => ({
      runbook: options.findRunbook?.(id) ?? findBook(folder, id),
      signature: { state: options.signature ?? 'signed', signers: [] },
    }),
    readiness: () => options.readiness ?? 'READY',
    ...(options.faults === undefined ? {} : { faults: () => options.faults ?? [] }),
    processEnv: options.processEnv ?? process.env,
    blackstart: 'blackstart',
    ...(options.stock === undefined ? {} : { stock: options.stock }),
  });
  let closed = false;
  const lab: RunLab = {
    folder,
    dataDir,
    journal,
    people,
    runs,
    write: (body, front = '', id = 'book') => writeBook(folder, id, body, front),
    drive: (body, given = {}) => drive(lab, body, given),
    events: (run, type) => [...journal.events({ run, ...(type === undefined ? {} : { types: [type] }) })],
    async close() {
      if (closed) return;
      closed = true;
      try {
        await runs.close();
      } finally {
        journal.close();
      }
    },
  };
  onTestFinished(async () => {
    await lab.close();
    if (options.folder === undefined) rmSync(folder, { recursive: true, force: true });
  });
  return lab;
}

function findBook(folder: string, id: string): Runbook {
  const path = id.endsWith('.runbook.md') ? id : join(folder, 'books', `${id}.runbook.md`);
  return loadRunbook(path);
}

export function writeBook(folder: string, id: string, body: string, front: string): string {
  const path = join(folder, 'books', `${id}.runbook.md`);
  writeFileSync(
    path,
    `---
blackstart: 1
id: ${id}
title: The ${id}
system: test
owner: tests
reviewed: 2026-11-01
severity: low
scenario: A test.
${front}
---

## Phase

${body}
`,
  );
  return path;
}

async function drive(
  lab: RunLab,
  body: string,
  given: Partial<StartRequest> & { front?: string; answers?: unknown; env?: Record<string, string> },
): Promise<Done> {
  const { front, answers, env, ...request } = given;
  const path = lab.write(body, front);
  const mode: Mode = request.mode ?? 'rehearsal';
  const live = await lab.runs.start({ ...request, id: path, mode, params: request.params ?? {} }, 'auto');
  return finish(lab, live, answers, env);
}

export async function finish(
  lab: RunLab,
  live: LiveRun,
  answers: unknown = {},
  env: Record<string, string> = {},
): Promise<Done> {
  const driven = await runWithAnswers(live, Answers.parse(answers), { people: lab.people, env, folder: lab.folder });
  const run = toRunDocument(lab.runs.view(live.id));
  return {
    ...driven,
    run,
    live,
    step: (id) => {
      const found = run.steps.find((step) => step.id === id);
      if (found === undefined) throw new EngineError('not-found', id);
      return found;
    },
  };
}

/** Returns the Markdown for one step. Its commands run unconfined in a rehearsal, unless it has `modes` of its own. */
export function step(id: string, written: string, prose = ''): string {
  const fields = /^modes:/mu.test(written) ? written : `${written}\nmodes: { rehearsal: run }`;
  return `### Step ${id}\n\n${prose}\n\n\`\`\`yaml step\nid: ${id}\n${fields}\n\`\`\`\n\n`;
}

export function readText(path: string): string {
  return readFileSync(path, 'utf8');
}
