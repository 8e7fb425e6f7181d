/** Runs an application defined by a Compose file. All services share the network of the throwaway host. */
import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { EngineError } from '../../../contract/errors.ts';
import { shellText } from '../../../contract/quoting.ts';
import { lastWords } from '../../base/tool/last-words.ts';
import { askProgram, type ProgramAnswer, startAttached } from '../../base/tool/start-attached.ts';
import { type AppRuntime, LAUNCHER, livePortOf, pathInCopy, writeInHost } from './app-runtime.ts';
import { environmentOf, volumesOf } from './compose-data.ts';
import { type ComposeService, readComposeServices } from './compose-services.ts';
import { SOCKET_FOLDERS } from './database-bridge.ts';
import { type IsolationSpec, requireProgram } from './isolation-spec.ts';
import { TRY_ENGINE } from '../scripts/engine.ts';
import { enterHost, type HostPlan, MissingPrerequisiteError, type ThrowawayHost } from '../throwaway-host.ts';
import { engineOfFamily } from '../../databases/registry.ts';
import { databaseFamily } from '../../snapshots/inventory/recognise.ts';

const PREFIX = 'app';
/** The containers' ids are unknown, so everyone in the host gets access. */
const COPY_FILES = `tar -c -C / -- ".$0" | "$@" sh -c 'tar -x --no-same-owner -C / && chmod -R a+rwX,ug-s "$0"' "$0"`;
const COPY_IMAGE = 'image=$1; shift; "$0" save --quiet -- "$image" | "$@" docker load --quiet';

export class ComposeRuntime implements AppRuntime {
  readonly port: number | null;
  readonly names: string[];
  readonly #spec: IsolationSpec;
  readonly #podman: string;
  readonly #services: ComposeService[];
  /** The service that listens on the port. */
  readonly #front: ComposeService | undefined;
  readonly #ends = new Map<string, Promise<number>>();
  #enter: string[] = [];

  /** @throws MissingPrerequisiteError */
  constructor(spec: IsolationSpec, compose: NonNullable<IsolationSpec['compose']>) {
    this.#spec = spec;
    this.#podman = requireProgram(spec, 'podman', 'podman');
    const all = readComposeServices(compose, new Map(Object.entries(spec.variables)));
    this.names = all.flatMap(({ hostNames }) => hostNames);
    this.#services = all.filter((service) => !this.#isReplaced(service));
    const front = spec.address === null ? undefined : this.#findFront();
    this.#front = front?.service;
    this.port = spec.address === null ? null : (spec.port ?? front?.port ?? 80);
  }

  #isReplaced(service: ComposeService): boolean {
    const { replaced, postgres, mysql } = this.#spec;
    if (service.hostNames.some((name) => replaced.includes(name))) return true;
    const engine = engineOfFamily(databaseFamily(service.image ?? '', []));
    return Object.entries({ postgres, mysql }).some(([id, restored]) => id === engine?.id && restored.length > 0);
  }

  #findFront(): { service: ComposeService; port: number } | undefined {
    const ports = this.#services.flatMap((service) => service.ports.map((port) => ({ service, ...port })));
    if (this.#spec.port !== null) return ports.find(({ port }) => port === this.#spec.port);
    const publishedAs = (wanted: number | null) => ports.find(({ published }) => published === wanted);
    return publishedAs(livePortOf(this.#spec)) ?? publishedAs(80) ?? ports.find(({ port }) => port > 0);
  }

  #ask(...argv: string[]): Promise<ProgramAnswer> {
    return askProgram(argv, this.#spec.tools);
  }

  plan(): HostPlan {
    return { kind: 'containers', mounts: this.#copies().map((copy) => ['disk', '-', dirname(copy)]) };
  }

  #copies(): string[] {
    const all = this.#spec.files.map(({ copy }) => copy);
    return all.filter((copy) => !all.some((other) => copy.startsWith(`${other}/`)));
  }

  async check(host: ThrowawayHost): Promise<void> {
    if (this.#services.length === 0)
      throw new MissingPrerequisiteError('At least one service other than the database in the Compose file.');
    for (const { name, image } of this.#services) {
      if (image === undefined)
        throw new MissingPrerequisiteError(
          `An image for service ${name} in the Compose file. Building images is not supported.`,
        );
      if ((await this.#ask(this.#podman, 'image', 'exists', '--', image)).status !== 0)
        throw new MissingPrerequisiteError(`Image ${image} on this laptop. Add it with podman pull or podman load.`);
    }
    const tried = await this.#ask(...enterHost(host), 'sh', '-c', TRY_ENGINE, 'host');
    if (tried.status !== 0)
      throw new MissingPrerequisiteError(
        `A container engine that works in a user namespace. Error: ${lastWords(tried.stderr)}.`,
      );
  }

  async start(host: ThrowawayHost): Promise<{ ended: Promise<string> }> {
    this.#enter = enterHost(host);
    const choices = this.#services.map((one) => `${one.hostNames.map(shellText).join('|')}) name=${one.name} ;;`);
    await writeInHost(
      host,
      LAUNCHER,
      `name=$1; shift; case $name in ${choices.join(' ')} esac; exec docker exec "${PREFIX}-$name" "$@"`,
    );
    const loaded = new Map<string, string>();
    const commands = new Map<ComposeService, string[]>();
    for (const service of this.#services) {
      const image = service.image ?? '';
      if (!loaded.has(image))
        loaded.set(
          image,
          /Loaded image[^:]*: (\S+)/u.exec(await this.#copy(COPY_IMAGE, this.#podman, image))?.[1] ?? image,
        );
      commands.set(service, await this.#commandOf(service, loaded.get(image) ?? image, host));
    }
    for (const copy of this.#copies()) await this.#copy(COPY_FILES, pathInCopy(copy, ''));
    for (const service of this.#services) await this.#startService(service, commands, []);
    const front = this.#ends.get(this.#front?.name ?? '');
    const ended = front?.then((status) => `Service ${this.#front?.name ?? ''} exited with status ${status}.`);
    return { ended: ended ?? Promise.all(this.#ends.values()).then(() => 'All services have exited.') };
  }

  async #copy(script: string, ...args: string[]): Promise<string> {
    const done = await this.#ask('/bin/sh', '-c', script, ...args, ...this.#enter);
    if (done.status === 0) return done.stdout;
    throw new EngineError('bad', `Could not copy ${args.at(-1) ?? ''} into the sandbox: ${lastWords(done.stderr)}.`, {
      hint: 'Check the free disk space.',
    });
  }

  async #commandOf(service: ComposeService, image: string, host: ThrowawayHost): Promise<string[]> {
    const { name, entrypoint, command, user, workingDir } = service;
    const leaveOut = (what: string): void => void process.stdout.write(`Skipped for service ${name}: ${what}.\n`);
    for (const field of service.leftOut) leaveOut(field);
    await writeInHost(host, `/run/${name}.env`, environmentOf(service, this.#spec, leaveOut));
    const volumes = [
      ...SOCKET_FOLDERS.map((folder) => `/run/${folder}:/run/${folder}`),
      ...volumesOf(service, this.#spec, PREFIX, leaveOut),
    ];
    const [program = '', ...args] = entrypoint ?? [];
    return [
      ...this.#enter,
      'docker',
      'run',
      `--name=${PREFIX}-${name}`,
      '--network=host',
      '--pull=never',
      '--security-opt=no-new-privileges',
      '--log-driver=none',
      `--env-file=/run/${name}.env`,
      ...volumes.map((volume) => `--volume=${volume}`),
      ...service.tmpfs.map((path) => `--tmpfs=${path}`),
      ...(entrypoint ? [`--entrypoint=${program}`] : []),
      ...(user === undefined ? [] : [`--user=${user}`]),
      ...(workingDir === undefined ? [] : [`--workdir=${workingDir}`]),
      '--',
      image,
      ...args,
      ...(command ?? []),
    ];
  }

  async #startService(
    service: ComposeService,
    commands: Map<ComposeService, string[]>,
    waiting: string[],
  ): Promise<void> {
    if (this.#ends.has(service.name) || waiting.includes(service.name)) return;
    for (const { name, condition } of service.dependencies) {
      const needed = this.#services.find((one) => one.name === name);
      if (needed === undefined) continue;
      await this.#startService(needed, commands, [...waiting, service.name]);
      await this.#waitFor(needed, condition);
    }
    this.#ends.set(service.name, startAttached(commands.get(service) ?? [], this.#spec.tools));
  }

  async #waitFor({ name, healthCheck }: ComposeService, condition: string): Promise<void> {
    const ended = this.#ends.get(name);
    if (ended === undefined) return;
    if (condition === 'service_completed_successfully' && (await ended) !== 0)
      throw new EngineError('bad', `Service ${name} failed, and other services depend on it.`, {
        hint: 'Check its output above.',
      });
    if (condition !== 'service_healthy') return;
    const [kind, ...words] = healthCheck;
    const isHealthy = async (): Promise<boolean> =>
      kind === 'NONE' ||
      (await this.#ask(...this.#enter, 'sh', LAUNCHER, name, ...(kind === 'CMD' ? words : ['sh', '-c', ...words])))
        .status === 0;
    while (!(await isHealthy()))
      if ((await Promise.race([ended, sleep(1000, null)])) !== null)
        throw new EngineError('bad', `Service ${name} exited, and other services depend on it.`, {
          hint: 'Check its output above.',
        });
  }
}
