/**
 * Helper process that spawns programs for the engine and reports their exit status.
 *
 * It must stay small. Linux copies the page tables on every fork, so forking from the engine takes ten times as long as
 * forking from here. This file therefore imports as little as possible and avoids the engine's process library. The
 * helper exits with the engine. Its children keep running, as they would if the engine were their parent.
 */
import { spawn, type ChildProcess } from 'node:child_process';
import { closeSync, constants, openSync } from 'node:fs';
import { z } from 'zod';
import { startTimeOf } from './process-table.ts';
import { SpawnRequest, type SpawnerNotice } from './spawner-protocol.ts';

const WithCode = z.object({ code: z.string() });

function tell(notice: SpawnerNotice): void {
  if (process.connected) process.send?.(notice, undefined, undefined, () => undefined); // Ignore send errors, because the engine may have exited.
}

/** Opens a program's stdio by path. The descriptors are closed again once the child has inherited them. */
function openAll({ stdin, stdout, stderr }: SpawnRequest): number[] {
  const opened: number[] = [];
  try {
    opened.push(openSync(stdin ?? '/dev/null', constants.O_RDONLY));
    for (const path of [stdout, stderr]) opened.push(openSync(path, constants.O_WRONLY));
    return opened;
  } catch (thrown) {
    opened.forEach((descriptor) => closeSync(descriptor));
    throw thrown;
  }
}

function spawnWith(request: SpawnRequest): ChildProcess {
  const descriptors = openAll(request);
  try {
    return spawn(request.program, request.arguments, {
      cwd: request.cwd,
      env: request.env,
      stdio: descriptors,
      detached: true,
    });
  } finally {
    descriptors.forEach((descriptor) => closeSync(descriptor));
  }
}

function start(request: SpawnRequest): void {
  const id = request.start;
  const refuse = (thrown: unknown): void => tell({ refused: id, code: WithCode.safeParse(thrown).data?.code ?? null });
  try {
    const child = spawnWith(request);
    child.once('error', (error) => (child.pid === undefined ? refuse(error) : undefined));
    if (child.pid === undefined) return;
    // The child is not reaped during this tick, so its start time is readable even if it has already exited.
    tell({ started: id, pid: child.pid, startTime: startTimeOf(child.pid) });
    child.once('exit', (exitCode, signal) => tell({ ended: id, exitCode, signal }));
  } catch (thrown) {
    refuse(thrown);
  }
}

// Ignore signals sent to the whole process group. The engine handles them and decides when the spawner exits.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => undefined);
process.on('message', (message) => start(SpawnRequest.parse(message)));
process.on('disconnect', () => process.exit());
tell({ ready: true });
