/** Reads the state and the logs of the services on a rebuilt host, to explain why a step fails. */
import { EngineError } from '../../contract/errors.ts';
import type { Instance } from '../snapshots/sources/measure/services/instance.ts';
import { describeServices, selectInstance } from '../snapshots/sources/measure/services/measure-services.ts';
import { platformOf } from './registry.ts';
import type { Readers } from './measuring.ts';
import type { RebuiltServices, RebuildContext } from '../rebuild/context.ts';

/** A failed explanation must not replace the failure that it explains. */
async function orNothing<T>(signal: AbortSignal, read: () => Promise<T[]>): Promise<T[]> {
  try {
    return await read();
  } catch (thrown) {
    if (thrown instanceof EngineError || signal.aborted) return [];
    throw thrown;
  }
}

/** Adds `services` to the context. It logs in once, and only if they are read. */
export async function withRebuiltServices<T>(
  context: RebuildContext,
  work: (context: RebuildContext) => Promise<T>,
): Promise<T> {
  const { comparing, mask, settings, signal } = context;
  const { measuring } = platformOf(settings);
  const access = comparing?.access ?? null;
  if (access === null || mask === undefined) return work(context);
  const withReaders = measuring.rebuilt({ ...context, access });
  const login = Promise.withResolvers<Readers>();
  const finished = Promise.withResolvers<void>();
  let session: Promise<void> | undefined;
  let instances: Instance[] = [];
  const logIn = (): Promise<Readers> => {
    session ??= withReaders(signal, (readers) => {
      login.resolve(readers);
      return finished.promise;
    }).catch(login.reject);
    return login.promise;
  };
  const services: RebuiltServices = {
    list: () =>
      orNothing(signal, async () => {
        const deployment = context.snapshot();
        const readers = await logIn();
        const listed = await readers.instances({ deployment, site: 'live', now: context.clock.now() });
        if ('unmeasured' in listed) return [];
        instances = listed;
        return describeServices(listed, { deployment, site: 'live' });
      }),
    readLog: (name) =>
      orNothing(signal, async () => {
        // The secrets are only masked once the snapshot is open.
        await context.open();
        const instance = selectInstance(instances, name, 'live');
        return instance === undefined ? [] : (await logIn()).log(instance, mask);
      }),
  };
  try {
    return await work({ ...context, services });
  } finally {
    finished.resolve();
    await session;
  }
}
