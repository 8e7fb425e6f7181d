/**
 * Selects the temporary server for every database format: one on this laptop if it matches the backup, otherwise
 * production's own image, and otherwise the closest one on this laptop.
 */
import { randomBytes } from 'node:crypto';
import { devNull } from 'node:os';
import { basename } from 'node:path';
import { describeError, EngineError } from '../../../contract/errors.ts';
import type { BackupContext } from '../core/context.ts';
import { verdictFromError } from '../core/finding-of.ts';
import { InconclusiveError } from '../core/outcome.ts';
import { QueryFailed, type RestoredBackup } from '../core/restored.ts';
import {
  findLocalEngine,
  listLocalEngines,
  requireOwnProcessor,
  ENGINE_MS,
  type LocalEngine,
} from '../servers/container-engine.ts';
import { type ServerFamily, describeImage, type ServerImage } from '../servers/describe-image.ts';
import { describeImageUse, type ProductionImage } from '../servers/production-image.ts';
import { toDisplayName } from './count-tables.ts';
import { type ServerChoice, RehearsalNeeded, ServerMismatch } from './server-choice.ts';
import { scriptFile } from '../../base/shell/script-file.ts';
import { ownedFolderMark } from '../../base/tool/owned-folder.ts';
import { isLiving } from '../../base/tool/process-table.ts';
import { runProgram } from '../core/run-program.ts';
import { runSetupProgram } from '../servers/run-setup-program.ts';
import { startTempServer } from './temp-server.ts';

/** The reasons that another server may not have. */
const SERVER_REASON = /^(?:(?:extension|locale|plugin|tool)-missing|server-\w+|version|unsupported)$/u;

interface ServerNeed {
  family: ServerFamily;
  /** The release series that the backup states, such as "16" or "10.11". */
  series: string | null | undefined;
}

/** It may be called several times, and must clean up before it throws. */
type Restore<Restored> = (choice: ServerChoice) => Promise<Restored>;

export async function restoreOnMatchingServer<Restored extends RestoredBackup>(
  context: BackupContext,
  need: ServerNeed,
  restore: Restore<Restored>,
): Promise<Restored> {
  const offered = context.productionImages?.() ?? [];
  const images = selectImages(
    offered.filter((one) => 'archive' in one),
    need,
  );
  const isPackaged = offered.some((one) => !('archive' in one) && one.engine === need.family);
  const restoring = restoreOnBestServer(context, need, images, restore);
  return isPackaged && context.needsData !== true ? orRehearsal(context, restoring) : restoring;
}

/** @throws RehearsalNeeded if this laptop lacks the server, or a part of it */
async function orRehearsal<Restored extends RestoredBackup>(
  context: BackupContext,
  restoring: Promise<Restored>,
): Promise<Restored> {
  const result = await orServerProblem(context, restoring);
  if (!(result instanceof Error)) {
    if (result.unproven?.reason !== 'extension-missing') return result;
    await result.stop();
    throw new RehearsalNeeded(result.unproven.reason, result.unproven.message);
  }
  const { summary, evidence } = verdictFromError(result, context.signal);
  const { reason = 'fault' } = evidence;
  const lacksServer = reason === 'not-found' || SERVER_REASON.test(reason);
  throw lacksServer ? new RehearsalNeeded(reason, summary, evidence) : result;
}

async function restoreOnBestServer<Restored extends RestoredBackup>(
  context: BackupContext,
  need: ServerNeed,
  images: readonly ProductionImage[],
  restore: Restore<Restored>,
): Promise<Restored> {
  const [likeliest] = images;
  if (likeliest === undefined) return restore({});
  const hasEngine = listLocalEngines(context).length > 0;
  const first = hasEngine ? await orServerProblem(context, restore({ mustMatch: true })) : new ServerMismatch();
  if (!(first instanceof Error)) return first;

  const tryImage = (image: ProductionImage, mustMatch: boolean): Promise<Restored | Error> =>
    orServerProblem(context, restoreInImage(context, { ...need, image, mustMatch }, restore));
  for (const image of images.length > 1 ? images : []) {
    const matching = await tryImage(image, true);
    if (!(matching instanceof Error)) return matching;
  }
  const inImage = await tryImage(likeliest, false);
  if (!(inImage instanceof Error)) return inImage;

  const last = first instanceof ServerMismatch ? await orServerProblem(context, restore({})) : first;
  const cause = `Production's image ${toDisplayName(likeliest.name)} could not be used instead. ${describeError(inImage)}`;
  return withCause(context, last, cause);
}

/** A system can have several servers of one kind, and an older backup can be from an earlier version. */
function selectImages(all: readonly ProductionImage[], { family, series }: ServerNeed): ProductionImage[] {
  const ofFamily = all.filter(({ engine }) => engine === family);
  const ofSeries = ofFamily.filter(({ version }) => series != null && `${version ?? ''}.`.startsWith(`${series}.`));
  return ofSeries.length > 0 ? ofSeries : ofFamily;
}

/** Returns the error if it is caused by the server. A fault of the backup is thrown, because no server would accept it. */
async function orServerProblem<Restored>(
  { signal }: BackupContext,
  restoring: Promise<Restored>,
): Promise<Restored | Error> {
  try {
    return await restoring;
  } catch (thrown) {
    signal.throwIfAborted();
    if (thrown instanceof EngineError || thrown instanceof QueryFailed) return thrown;
    if (thrown instanceof InconclusiveError && SERVER_REASON.test(thrown.reason)) return thrown;
    throw thrown;
  }
}

async function restoreInImage<Restored extends RestoredBackup>(
  context: BackupContext,
  { family, image, mustMatch }: ServerNeed & { image: ProductionImage; mustMatch: boolean },
  restore: Restore<Restored>,
): Promise<Restored> {
  requireOwnProcessor(image.platform);
  const engine = await findLocalEngine(context);
  const loaded = await loadImage(context, engine, family, image);
  try {
    const restored = await restore({ image: loaded.image, mustMatch });
    if (restored.unproven !== undefined) {
      await restored.stop();
      throw new InconclusiveError(restored.unproven.reason, restored.unproven.message);
    }
    const name = loaded.image.image;
    return {
      ...restored,
      productionImage: name,
      note: [describeImageUse(name), restored.note ?? []].flat().join(' '),
      stop: () => restored.stop().finally(() => loaded.remove()),
    };
  } catch (thrown) {
    await loaded.remove();
    throw thrown;
  }
}

/** The cause only matters if this laptop's own server could not verify the backup either. */
function withCause<Restored extends RestoredBackup>(
  { signal }: BackupContext,
  result: Restored | Error,
  cause: string,
): Restored {
  if (result instanceof Error) {
    const { summary, evidence } = verdictFromError(result, signal);
    throw new InconclusiveError(evidence.reason ?? 'server-missing', `${summary} ${cause}`, evidence);
  }
  const { unproven } = result;
  if (unproven === undefined) return result;
  return { ...result, unproven: { ...unproven, message: `${unproven.message} ${cause}` } };
}

const REMOVE = scriptFile(new URL('./remove-image.sh', import.meta.url));
/** A tag names the process that owns it, like a temporary folder. */
const REPOSITORY = 'localhost/blackstart-restore-test';

interface LoadedImage {
  image: ServerImage;
  /** Also removes its containers. Never throws. */
  remove(): Promise<void>;
}

/**
 * Loads production's image into this laptop's container engine for the duration of one restore.
 * @throws EngineError if the image is not available, or cannot run here
 */
async function loadImage(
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
