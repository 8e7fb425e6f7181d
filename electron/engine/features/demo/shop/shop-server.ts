/** Runs the demo's shop in a process of its own, which ends with this one. */
import { join } from 'node:path';
import { EngineError } from '../../../../contract/errors.ts';
import type { ShopDemo } from '../../../../contract/shop-demo.ts';
import { toSentence } from '../../../../contract/wording.ts';
import { toolEnvironment } from '../../../base/tool/environment.ts';
import { lastWords } from '../../../base/tool/last-words.ts';
import { startSession } from '../../../base/tool/start-session.ts';
import type { DataFolderOptions } from '../../../data-folder/open/folder-options.ts';

export interface RunningShop {
  port: number;
  stop(): Promise<void>;
}

export const addressOf = (port: number): string => `http://127.0.0.1:${port}/`;

/** @param port Zero selects a free one. */
export async function startShop(
  { nodePath, env }: DataFolderOptions,
  folder: string,
  port: number,
): Promise<RunningShop> {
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
export async function readShopPage(port: number): Promise<ShopDemo['page']> {
  const read = async (path: string): Promise<string> => (await fetch(addressOf(port) + path)).text();
  try {
    return { html: await read(''), text: await read('text') };
  } catch {
    return null;
  }
}

export async function placeOrder(port: number): Promise<void> {
  await (await fetch(`${addressOf(port)}orders`, { method: 'POST' })).text();
}
