/** Makes renderer calls to an in-process engine, and parses each result the way the renderer does. */
import { METHODS, type MethodName, type MethodParams, type MethodResult } from '../../electron/contract/methods.ts';
import type { ConsoleEngine } from '../../electron/engine/window-api/page-engine.ts';
import { callHandler } from '../../electron/engine/window-api/serve-page.ts';

export async function callEngine<M extends MethodName>(
  engine: Pick<ConsoleEngine, 'handlers' | 'around'>,
  method: M,
  params: MethodParams<M>,
): Promise<MethodResult<M>> {
  const schemas: { [K in MethodName]: { result: { parse(value: unknown): MethodResult<K> } } } = METHODS;
  return schemas[method].result.parse(await callHandler(engine.handlers, method, params, engine.around));
}
