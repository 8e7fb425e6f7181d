/** The engine's utility process, as the shell sees it: started, started again when it dies, and given the ports of pages. */
import { homedir } from 'node:os';
import { join } from 'node:path';
import { app, utilityProcess, type MessagePortMain, type UtilityProcess } from 'electron';
import { findNodeForChildren } from './child-node.ts';
import type { ErrorEnvelope } from './contract/errors.ts';
import { type EngineProcessOptions, ShellNotice, type ShellToEngineMessage } from './contract/shell-engine-messages.ts';
import { PROGRAM_FOLDER } from './engine/base/platform/app-layout.ts';
import { findDataDir } from './engine/base/platform/data-dir.ts';
import { withoutInjectingVariables } from './security.ts';

/** How long an engine may take to end by itself before it is killed. Its journal is safe either way. */
const END_MS = 5_000;
/** How long an engine may stay silent after its start before it is killed and started again; each time it gets twice as long. */
const SILENT_MS = 20_000;
/** So many deaths without having been ready in between, and it is not started again. */
const MAX_FAILED_STARTS = 3;

export type EngineStatus = { state: 'starting' } | { state: 'ready' } | { state: 'failed'; error: ErrorEnvelope };

/** The folder with `build/`; in a package it is beside the archive, because a plain Node cannot read inside one. */
export function programRoot(): string {
  return app.isPackaged ? join(process.resourcesPath, PROGRAM_FOLDER) : join(__dirname, '..', '..');
}

/** Tests lose patience sooner. */
function startTimeoutMs(): number {
  return __UNPACKAGED__ ? Number(process.env['BLACKSTART_ENGINE_PATIENCE_MS'] ?? SILENT_MS) : SILENT_MS;
}

function forkEngine(options: EngineProcessOptions): UtilityProcess {
  return utilityProcess.fork(join(programRoot(), 'build', 'engine', 'engine-host.mjs'), [JSON.stringify(options)], {
    serviceName: 'Blackstart engine',
    // Electron would take every file named *.asar for a folder, also one in a backup.
    env: { ...withoutInjectingVariables(process.env), ELECTRON_NO_ASAR: '1' },
    stdio: 'inherit',
  });
}

/** @returns the data folder that command line and environment name */
export function dataDirFromCommandLine(): string {
  // With no display server Chromium knows no `--data-dir=…` of ours, but keeps it for us.
  const named = app.commandLine.getSwitchValue('data-dir');
  return findDataDir(named === '' ? undefined : named, {
    platform: process.platform,
    env: process.env,
    home: homedir(),
    cwd: process.cwd(),
  });
}

export class EngineSupervisor {
  readonly #dataDir: string;
  readonly #statusListeners: ((status: EngineStatus) => void)[] = [];
  #running: UtilityProcess | undefined;
  #status: EngineStatus = { state: 'starting' };
  #deaths = 0;
  #silence: NodeJS.Timeout | undefined;
  #ending = false;
  #ended: (() => void) | undefined;
  #nextPage = 1;
  /** Whether a run is under way. */
  keepAwake = false;
  onKeepAwake: (keep: boolean) => void = () => undefined;

  constructor(dataDir: string) {
    this.#dataDir = dataDir;
  }

  get status(): EngineStatus {
    return this.#status;
  }

  onStatus(listener: (status: EngineStatus) => void): void {
    this.#statusListeners.push(listener);
  }

  /** Once Electron is ready. */
  start(): void {
    if (this.#running !== undefined || this.#ending) return;
    const node = findNodeForChildren();
    if (node === null) {
      this.#fail(
        'The Node that checks keys and backups is missing.',
        app.isPackaged ? 'Install Blackstart again.' : 'Start the console with npm start.',
      );
      return;
    }
    this.#setStatus({ state: 'starting' });
    const running = forkEngine({ dataDir: this.#dataDir, node });
    running.on('message', (message) => this.#handleNotice(ShellNotice.parse(message)));
    running.once('exit', (status) => this.#died(`exit status ${status}`));
    this.#running = running;
    this.#silence = setTimeout(() => running.kill(), startTimeoutMs() * 2 ** this.#deaths);
  }

  /** After a failure: forget the deaths and try once more. */
  retry(): void {
    this.#deaths = 0;
    if (this.#running === undefined) {
      this.start();
      return;
    }
    // It said that it cannot start but has not ended yet; its death starts the next one.
    this.#setStatus({ state: 'starting' });
    this.#running.kill();
  }

  /**
   * @param watch a run, for a page that only listens to it
   * @returns the page's number, or null when no engine serves pages now
   */
  connect(port: MessagePortMain, watch?: string): number | null {
    if (this.#running === undefined || this.#status.state !== 'ready') return null;
    const page = this.#nextPage++;
    this.#send({ page, state: 'open', watch: watch ?? null }, [port]);
    return page;
  }

  disconnect(page: number): void {
    this.#send({ page, state: 'closed' });
  }

  /** Asks the engine to end in order, kills it when it does not; resolves when it is gone. */
  stop(): Promise<void> {
    this.#ending = true;
    const running = this.#running;
    if (running === undefined) return Promise.resolve();
    return new Promise((resolve) => {
      const timer = setTimeout(() => running.kill(), END_MS);
      this.#ended = () => {
        clearTimeout(timer);
        resolve();
      };
      this.#send({ end: true });
    });
  }

  #send(message: ShellToEngineMessage, ports: MessagePortMain[] = []): void {
    this.#running?.postMessage(message, ports);
  }

  #handleNotice(notice: ShellNotice): void {
    clearTimeout(this.#silence);
    if ('alive' in notice) return;
    if ('ready' in notice) {
      this.#deaths = 0;
      this.#setStatus({ state: 'ready' });
    } else if ('failed' in notice) {
      this.#setStatus({ state: 'failed', error: notice.failed });
    } else {
      this.keepAwake = notice.keepAwake;
      this.onKeepAwake(notice.keepAwake);
    }
  }

  #died(how: string): void {
    if (this.#running === undefined) return;
    this.#running = undefined;
    clearTimeout(this.#silence);
    this.#ended?.();
    if (this.#ending || this.#status.state === 'failed') return;
    this.#deaths += 1;
    if (this.#deaths >= MAX_FAILED_STARTS) {
      this.#fail(`The engine ended ${MAX_FAILED_STARTS} times before it was ready (${how}).`);
      return;
    }
    this.start();
  }

  #fail(message: string, hint?: string): void {
    this.#setStatus({ state: 'failed', error: { code: 'internal', message, ...(hint === undefined ? {} : { hint }) } });
  }

  #setStatus(status: EngineStatus): void {
    this.#status = status;
    if (status.state !== 'ready' && this.keepAwake) this.#handleNotice({ keepAwake: false });
    for (const listener of this.#statusListeners) listener(status);
  }
}
