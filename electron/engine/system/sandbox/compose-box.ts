/** Runs an application defined by a Compose file. All services run under Podman in this process's network namespace. */
import { writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { EngineError } from '../../../contract/errors.ts';
import { ownedFolderMark } from '../../base/tool/owned-folder.ts';
import { isLiving, MARKER_NAME } from '../../base/tool/process-table.ts';
import { askProgram, type ProgramAnswer, runAtEnd, startAttached } from '../../base/tool/start-attached.ts';
import { type AppRuntime, hostsFile, lastLineOf, livePortOf, pathInCopy } from './box.ts';
import { environmentOf, volumesOf } from './compose-data.ts';
import { type ComposeService, interpolate, readComposeFile } from './compose-file.ts';
import { SOCKET_FOLDERS } from './database-bridge.ts';
import { MissingPrerequisiteError, type IsolationSpec, requireProgram } from './isolation-spec.ts';

const PREFIX = 'bs-app';
/**
 * `$1` is the Podman binary and `$2` is the name prefix. The remaining arguments are folders whose ownership is
 * reclaimed from container users.
 */
const REMOVE = `podman="$1"; name="$2"; shift 2
"$podman" ps --all --quiet --filter "name=^$name" | xargs -r "$podman" rm --force --time 0 --volumes
"$podman" volume ls --quiet | grep "^$name" | xargs -r "$podman" volume rm --force
for folder; do chown -hR 0:0 "$folder"; done`;
const SERVER_IMAGES = {
  postgres: /(?:^|\/)(?:postgres(?:ql)?|postgis|pgvector|pgvecto-rs|timescaledb)(?::|@|$)/u,
  mysql: /(?:^|\/)(?:mysql|mariadb|percona(?:-server)?)(?::|@|$)/u,
};

export class ComposeRuntime implements AppRuntime {
  readonly port: number | null;
  readonly #order: IsolationSpec;
  readonly #podman: string[];
  readonly #name = `${PREFIX}-${ownedFolderMark()}`;
  readonly #names: string[];
  readonly #services: ComposeService[];
  /** The service that listens on the port. */
  readonly #front: ComposeService | undefined;
  readonly #ends = new Map<string, Promise<number>>();
  #remove: (() => Promise<number>) | null = null;

  /** @throws MissingPrerequisiteError */
  constructor(spec: IsolationSpec, compose: NonNullable<IsolationSpec['compose']>) {
    this.#order = spec;
    this.#podman = [requireProgram(spec, 'podman', 'podman')];
    const all = readComposeFile(compose);
    this.#names = [hostname(), ...spec.hosts, ...all.flatMap(namesOf)];
    this.#services = all.filter((service) => !this.#isReplaced(service));
    const door = spec.address === null ? undefined : this.#findDoor();
    this.#front = door?.service;
    this.port = spec.address === null ? null : (spec.port ?? door?.port ?? 80);
  }

  #fill(text: string): string {
    return interpolate(text, this.#order.variables);
  }

  #isReplaced(service: ComposeService): boolean {
    const { replaced, postgres, mysql } = this.#order;
    const image = this.#fill(service.image ?? '');
    if (namesOf(service).some((name) => replaced.includes(name))) return true;
    return (
      (postgres.length > 0 && SERVER_IMAGES.postgres.test(image)) ||
      (mysql.length > 0 && SERVER_IMAGES.mysql.test(image))
    );
  }

  #findDoor(): { service: ComposeService; port: number } | undefined {
    const doors = this.#services.flatMap((service) =>
      [...service.ports, ...service.expose.map((target) => ({ target, published: '' }))].map(
        ({ target, published }) => ({
          service,
          port: Number(this.#fill(target)),
          published: Number(this.#fill(published)),
        }),
      ),
    );
    if (this.#order.port !== null) return doors.find(({ port }) => port === this.#order.port);
    const publishedAs = (wanted: number | null) => doors.find(({ published }) => published === wanted);
    return publishedAs(livePortOf(this.#order)) ?? publishedAs(80) ?? doors.find(({ port }) => port > 0);
  }

  #ask(...words: string[]): Promise<ProgramAnswer> {
    return askProgram([...this.#podman, ...words], this.#order.tools);
  }

  /** Publishes no ports and never pulls images. */
  #isolation(name: string): string[] {
    const network = [`--network=ns:/proc/${process.pid}/ns/net`, '--no-hosts', '--http-proxy=false'];
    return [`--name=${this.#name}-${name}`, ...network, '--pull=never', '--security-opt=no-new-privileges'];
  }

  #program({ image = '', entrypoint, command, user, working_dir }: ComposeService): string[] {
    const fill = (word: string): string => this.#fill(word);
    return [
      ...(entrypoint ? [`--entrypoint=${JSON.stringify(entrypoint.map(fill))}`] : []),
      ...(user === undefined ? [] : [`--user=${fill(user)}`]),
      ...(working_dir === undefined ? [] : [`--workdir=${fill(working_dir)}`]),
      ...['--', fill(image), ...(command ?? []).map(fill)],
    ];
  }

  #removeAtEnd(name: string, folders: readonly string[]): () => Promise<number> {
    // Remove the step's marker, so the cleanup shell is not killed together with the step.
    const env = { ...this.#order.tools, [MARKER_NAME]: undefined };
    return runAtEnd(REMOVE, [...this.#podman, `${name}-`, ...folders], env);
  }

  async check(): Promise<void> {
    const [first] = this.#services;
    if (first === undefined)
      throw new MissingPrerequisiteError('At least one service other than the database in the Compose file.');
    await this.#removeLeftovers();
    for (const { name, image } of this.#services) {
      if (image === undefined)
        throw new MissingPrerequisiteError(
          `An image for service ${name} in the Compose file. Building images is not supported.`,
        );
      if ((await this.#ask('image', 'exists', '--', this.#fill(image))).status !== 0)
        throw new MissingPrerequisiteError(
          `Image ${this.#fill(image)} on this laptop. Add it with podman pull or podman load.`,
        );
    }
    this.#remove = this.#removeAtEnd(this.#name, []);
    const made = await this.#ask('create', ...this.#isolation('trial'), ...this.#program(first));
    const tried = made.status === 0 ? await this.#ask('init', `${this.#name}-trial`) : made;
    await this.stop();
    if (tried.status !== 0)
      throw new MissingPrerequisiteError(
        `A Podman installation that can start service ${first.name}. Error: ${lastLineOf(tried)}`,
      );
  }

  /** Removes containers and volumes left behind by a power failure. */
  async #removeLeftovers(): Promise<void> {
    const containers = await this.#ask('ps', '--all', '--format={{.Names}}');
    if (containers.status !== 0)
      throw new MissingPrerequisiteError(`A working Podman installation. Error: ${lastLineOf(containers)}`);
    const names = `${containers.stdout}\n${(await this.#ask('volume', 'ls', '--quiet')).stdout}`;
    for (const [name, pid, startTime = ''] of names.matchAll(
      new RegExp(String.raw`^${PREFIX}-(\d+)-(\d+)(?=-)`, 'gmu'),
    ))
      if (!isLiving({ pid: Number(pid), startTime })) await this.#removeAtEnd(name, [])();
  }

  async start(): Promise<{ ended: Promise<string> }> {
    const { files, folder, tools } = this.#order;
    const copies = files
      .map(({ copy }) => copy)
      .filter((copy) => !files.some((other) => copy.startsWith(`${other.copy}/`)));
    this.#remove = this.#removeAtEnd(this.#name, copies);
    writeFileSync(join(folder, 'hosts'), hostsFile(this.#names), { mode: 0o644 });
    const commands = new Map(this.#services.map((service) => [service, this.#commandOf(service)]));
    // The containers' UIDs are unknown, so grant access to all. The parent folder remains inaccessible to other local
    // users.
    for (const copy of copies) await askProgram(['chmod', '-R', 'a+rwX,ug-s', pathInCopy(copy, '')], tools);
    for (const service of this.#services) await this.#startService(service, commands, []);
    const front = this.#ends.get(this.#front?.name ?? '');
    const ended = front?.then((status) => `Service ${this.#front?.name ?? ''} exited with status ${status}.`);
    return { ended: ended ?? Promise.all(this.#ends.values()).then(() => 'All services have exited.') };
  }

  #commandOf(service: ComposeService): string[] {
    const { folder } = this.#order;
    const leaveOut = (what: string): void =>
      void process.stdout.write(`Skipped for service ${service.name}: ${what}.\n`);
    for (const field of service.leftOut) leaveOut(field);
    const envFile = join(folder, `${service.name}.env`);
    writeFileSync(envFile, environmentOf(service, this.#order, leaveOut), { mode: 0o600 });
    const volumes = [
      `${join(folder, 'hosts')}:/etc/hosts:ro,z`,
      ...SOCKET_FOLDERS.map((name) => `${join(folder, name)}:/run/${name}:z`),
      ...volumesOf(service, this.#order, this.#name, leaveOut),
    ];
    return [
      ...[...this.#podman, 'run', ...this.#isolation(service.name), '--log-driver=none', `--env-file=${envFile}`],
      ...volumes.map((volume) => `--volume=${volume}`),
      ...service.tmpfs.map((path) => `--tmpfs=${path}`),
      ...this.#program(service),
    ];
  }

  async #startService(
    service: ComposeService,
    commands: Map<ComposeService, string[]>,
    waiting: string[],
  ): Promise<void> {
    if (this.#ends.has(service.name) || waiting.includes(service.name)) return;
    for (const [name, { condition }] of Object.entries(service.depends_on)) {
      const needed = this.#services.find((one) => one.name === name);
      if (needed === undefined) continue;
      await this.#startService(needed, commands, [...waiting, service.name]);
      await this.#waitFor(needed, condition);
    }
    if (this.#remove === null) return;
    this.#ends.set(service.name, startAttached(commands.get(service) ?? [], this.#order.tools).ended);
  }

  async #waitFor({ name, healthcheck }: ComposeService, condition: string | undefined): Promise<void> {
    const ended = this.#ends.get(name);
    if (ended === undefined) return;
    if (condition === 'service_completed_successfully' && (await ended) !== 0)
      throw new EngineError('bad', `Service ${name} failed, and other services depend on it.`, {
        hint: 'Check its output above.',
      });
    if (condition !== 'service_healthy') return;
    const written = healthcheck?.test ?? ['NONE'];
    const [kind, ...words] = (typeof written === 'string' ? ['CMD-SHELL', written] : written).map((word) =>
      this.#fill(word),
    );
    const isHealthy = async (): Promise<boolean> =>
      kind === 'NONE' || (await this.run(kind === 'CMD' ? words : ['sh', '-c', ...words], name)).status === 0;
    while (!(await isHealthy()))
      if ((await Promise.race([ended, sleep(1000, null)])) !== null)
        throw new EngineError('bad', `Service ${name} exited, and other services depend on it.`, {
          hint: 'Check its output above.',
        });
  }

  run(argv: readonly string[], service = ''): Promise<ProgramAnswer> {
    const name = this.#services.find((one) => namesOf(one).includes(service))?.name ?? service;
    return this.#ask('exec', `${this.#name}-${name}`, ...argv);
  }

  async stop(): Promise<void> {
    const remove = this.#remove;
    this.#remove = null;
    await remove?.();
  }
}

function namesOf({ name, container_name, hostname: host }: ComposeService): string[] {
  return [name, container_name, host].filter((one) => one !== undefined);
}
