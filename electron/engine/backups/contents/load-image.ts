/** Loads production's image into this laptop's container engine for the duration of one restore. */
import { randomBytes } from 'node:crypto';
import { devNull } from 'node:os';
import { basename } from 'node:path';
import { scriptFile } from '../../base/shell/script-file.ts';
import { ownedFolderMark } from '../../base/tool/owned-folder.ts';
import { isLiving } from '../../base/tool/process-table.ts';
import type { BackupContext } from '../core/context.ts';
import { runProgram } from '../core/run-program.ts';
import { ENGINE_MS, type LocalEngine } from '../servers/container-engine.ts';
import { describeImage, type ServerFamily, type ServerImage } from '../servers/describe-image.ts';
import type { ProductionImage } from '../servers/production-image.ts';
import { runSetupProgram } from '../servers/run-setup-program.ts';
import { toDisplayName } from './count-tables.ts';
import { startTempServer } from './temp-server.ts';

const REMOVE = scriptFile(new URL('./remove-image.sh', import.meta.url));
/** A tag names the process that owns it, like a temporary folder. */
const REPOSITORY = 'localhost/blackstart-restore-test';

export interface LoadedImage {
  image: ServerImage;
  /** Also removes its containers. Never throws. */
  remove(): Promise<void>;
}

/** @throws EngineError if the image is not available, or cannot run here */
export async function loadImage(
  context: BackupContext,
  local: LocalEngine,
  family: ServerFamily,
  production: ProductionImage,
): Promise<LoadedImage> {
  const { clock, signal } = context;
  const { engine } = local;
  const env = { ...context.env, ...local.variables };
  const name = toDisplayName(production.name);
  const tag = `${REPOSITORY}:${ownedFolderMark()}-${randomBytes(4).toString('hex')}`;
  context.progress(`loading production's image ${name}`);
  await removeLeftoverImages(context, local);
  const stream = await production.archive(tag, signal);
  const remover = await startTempServer({
    clock,
    name: basename(engine),
    argv: removalCommand(engine, tag),
    env,
    cwd: '/',
    log: devNull,
    holdsInput: true,
    isReady: () => true,
    withinMs: ENGINE_MS,
    stopWith: 'SIGKILL',
  });
  const remove = (): Promise<void> => remover.close(ENGINE_MS).catch(() => {});
  try {
    const hint = `Check that ${basename(engine)} has free disk space, and that the system's images are intact.`;
    await runSetupProgram([engine, 'load', '--quiet'], { env, signal, cwd: '/', stdin: { stream } }, hint);
    const image = await describeImage(family, { ...local, id: tag, image: name }, { env, signal });
    return { image, remove };
  } catch (thrown) {
    await remove();
    throw thrown;
  }
}

const removalCommand = (engine: string, tag: string): string[] => ['/bin/sh', '-c', REMOVE, 'sh', engine, tag];

/** After a power failure, nothing has removed the image. */
async function removeLeftoverImages(context: BackupContext, { engine, variables }: LocalEngine): Promise<void> {
  const request = { env: variables, cwd: '/', timeoutMs: ENGINE_MS };
  const listed = await runProgram(context, { ...request, argv: [engine, 'images', '--format={{.Tag}}', REPOSITORY] });
  for (const [tag, pid, startTime = ''] of listed.stdout.text.matchAll(/^(\d+)-(\d+)-\w+$/gmu)) {
    if (isLiving({ pid: Number(pid), startTime })) continue;
    await runProgram(context, { ...request, argv: removalCommand(engine, `${REPOSITORY}:${tag}`) });
  }
}
