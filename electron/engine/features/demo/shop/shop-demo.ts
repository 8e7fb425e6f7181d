/** The demo's story, stage by stage. The caller must hold the lock of the demo's folder during each call. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { DEMO_OPERATOR, SHOP_DEMO_ID } from '../../../../contract/demo.ts';
import { EngineError } from '../../../../contract/errors.ts';
import { effectOf } from '../../../../contract/production-comparison.ts';
import { SHEETS_NEEDED, type ShopDemo, type ShopStage } from '../../../../contract/shop-demo.ts';
import { iso, toSentence } from '../../../../contract/wording.ts';
import { createSecretStore } from '../../../base/secrets/secret-store.ts';
import type { DataFolder } from '../../../data-folder/open/open-data-folder.ts';
import { runReadinessChecks } from '../../../data-folder/open/run-readiness-checks.ts';
import { readSystems } from '../../../data-folder/open/systems-reader.ts';
import type { LiveRun } from '../../../recovery/run/manager/live-run.ts';
import { loadHome } from '../../status/collect-home.ts';
import { enrollDemoUsers } from '../open-demo.ts';
import { runBackupJob } from './backup-job.ts';
import { testShopBackup } from './compare-shop.ts';
import {
  createShopFolders,
  destroyServer,
  keyFileOf,
  SHOP_SYSTEM,
  shopFoldersOf,
  type ShopFolders,
  writeShopRunbook,
} from './shop-files.ts';
import { bringSheet, createShopKey, type Sheet } from './shop-key.ts';
import { toolEnvironment } from '../../../base/tool/environment.ts';
import { lastWords } from '../../../base/tool/last-words.ts';
import { startSession } from '../../../base/tool/start-session.ts';
import type { DataFolderOptions } from '../../../data-folder/open/folder-options.ts';

const FORGOTTEN_FOLDER = 'receipts';
const START_AGAIN = { hint: 'Start the demo again.' };

export class ShopStory {
  readonly #folder: DataFolder;
  readonly #folders: ShopFolders;
  readonly #sheets: Sheet[];
  readonly #backedUp = ['shop.mjs', 'orders'];
  #shop: RunningShop;
  #stage: ShopStage = 'running';
  #test: ShopDemo['test'] = null;
  #destroyedAt = 0;
  #run: string | null = null;

  private constructor(folder: DataFolder, folders: ShopFolders, sheets: Sheet[], shop: RunningShop) {
    this.#folder = folder;
    this.#folders = folders;
    this.#sheets = sheets;
    this.#shop = shop;
  }

  /** Creates the shop and its key, and starts it. */
  static async begin(folder: DataFolder): Promise<ShopStory> {
    const { dataDir, options } = folder;
    const now = options.clock.now();
    // A restore test compares a backup with the earlier ones at its location, which were of another demo.
    const folders = shopFoldersOf(dataDir, SHOP_SYSTEM, `backups-${now.toString(36)}`);
    createShopFolders(folders, now);
    await enrollDemoUsers(folder);
    const sheets = await createShopKey(folder.escrow.host, folders);
    const shop = await startShop(options, folders.server, 0);
    writeShopRunbook(folders, { node: options.nodePath, port: shop.port }, now);
    return new ShopStory(folder, folders, sheets, shop);
  }

  get stage(): ShopStage {
    return this.#stage;
  }

  async view(): Promise<ShopDemo> {
    const { port } = this.#shop;
    return {
      stage: this.#stage,
      address: addressOf(port),
      page: await readShopPage(port),
      backed_up: [...this.#backedUp],
      test: this.#test,
      sheets: structuredClone(this.#sheets),
      run: this.#run,
      map: this.#stage === 'rebuilt' ? await this.#readMap() : null,
    };
  }

  async order(): Promise<void> {
    await placeOrder(this.#shop.port);
    this.#stage = 'ordered';
  }

  async backUpAndCompare(): Promise<void> {
    const period = await runBackupJob(this.#folders, this.#backedUp);
    const test = await testShopBackup(this.#folder, this.#folders, period);
    if (!test.is_verified) throw new EngineError('bad', `The backup was not verified. ${test.summary}`, START_AGAIN);
    this.#test = test;
    this.#stage = effectOf(test.comparison.rows) === null ? 'fixed' : 'gap-found';
  }

  async fixBackupJob(): Promise<void> {
    if (!this.#backedUp.includes(FORGOTTEN_FOLDER)) this.#backedUp.push(FORGOTTEN_FOLDER);
    await this.backUpAndCompare();
    await this.#runChecks();
  }

  async destroy(): Promise<void> {
    await this.#shop.stop();
    destroyServer(this.#folders);
    this.#destroyedAt = this.#folder.options.clock.now();
    this.#stage = 'destroyed';
  }

  /** @returns whether enough sheets have been brought */
  bring(number: number | undefined): boolean {
    const sheet = this.#sheets.find((one) => one.number === number);
    if (sheet === undefined)
      throw new EngineError('usage', 'There is no such sheet.', { hint: 'Select one of the three.' });
    bringSheet(this.#folders, sheet);
    sheet.is_used = true;
    return this.#sheets.filter(({ is_used }) => is_used).length >= SHEETS_NEEDED;
  }

  async rebuild(): Promise<LiveRun> {
    const request = { id: SHOP_DEMO_ID, mode: 'rehearsal', params: {}, operator: DEMO_OPERATOR.id } as const;
    const live = await this.#folder.runs.start({ ...request, outage_at: iso(this.#destroyedAt) }, 'auto');
    this.#run = live.id;
    this.#stage = 'rebuilding';
    return live;
  }

  /** A rehearsal stops what it has started, so the rebuilt shop is started again for the visitor. */
  async reopenIfRebuilt(): Promise<boolean> {
    if (this.#stage !== 'rebuilding' || this.#folder.runs.view(this.#run ?? '').state !== 'succeeded') return false;
    this.#shop = await startShop(this.#folder.options, this.#folders.newServer, this.#shop.port);
    this.#stage = 'rebuilt';
    return true;
  }

  close(): Promise<void> {
    return this.#shop.stop();
  }

  /** Their results are the evidence on the map. While the server exists, the key comes from there. */
  async #runChecks(): Promise<void> {
    const secrets = createSecretStore();
    secrets.put('backup_key', readFileSync(keyFileOf(this.#folders)), 'the server');
    const { runbook } = this.#folder.library.find(SHOP_DEMO_ID);
    await runReadinessChecks(this.#folder, runbook, { secrets, prove: true }).finally(() => secrets.forgetAll());
  }

  async #readMap(): Promise<ShopDemo['map']> {
    const { options, library } = this.#folder;
    const reader = readSystems(options);
    try {
      return (await loadHome(reader, options.clock.now(), [library.find(SHOP_DEMO_ID).runbook])).mapWith(undefined);
    } finally {
      reader.close();
    }
  }
}

// Runs the demo's shop in a process of its own, which ends with this one.

interface RunningShop {
  port: number;
  stop(): Promise<void>;
}

const addressOf = (port: number): string => `http://127.0.0.1:${port}/`;

/** @param port Zero selects a free one. */
async function startShop({ nodePath, env }: DataFolderOptions, folder: string, port: number): Promise<RunningShop> {
  const session = startSession(nodePath, [join(folder, 'shop.mjs'), String(port)], toolEnvironment(env, []));
  const printed = await session.output.next();
  if (printed.done === true) {
    const { stderr } = await session.ended;
    throw new EngineError('bad', `The sample shop did not start. ${toSentence(lastWords(stderr))}`, {
      hint: 'Start the demo again.',
    });
  }
  return {
    port: Number(Buffer.from(printed.value).toString()),
    async stop() {
      session.stop();
      await session.ended;
    },
  };
}

/** Returns null if nothing answers. */
async function readShopPage(port: number): Promise<ShopDemo['page']> {
  const read = async (path: string): Promise<string> => (await fetch(addressOf(port) + path)).text();
  try {
    return { html: await read(''), text: await read('text') };
  } catch {
    return null;
  }
}

async function placeOrder(port: number): Promise<void> {
  await (await fetch(`${addressOf(port)}orders`, { method: 'POST' })).text();
}
