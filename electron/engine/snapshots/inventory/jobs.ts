/** Tells the services that act on the outside world by themselves from those that a rebuilt site needs. */
import { baseNameOf, detectApplications, repositoryOf } from '../../applications/detect.ts';
import { callsDatabaseClient, isProxy } from './recognise.ts';
import { isTunnelImage } from './tunnels.ts';

export interface ServiceSigns {
  name: string;
  image: string;
  /** Empty if it runs the image's own command. */
  command: readonly string[];
  hasPorts: boolean;
  isInitialiser?: boolean;
  /** Another service depends on it or connects to it, or a proxy routes to it. */
  isContacted?: boolean;
}

/** @param lists Patterns that are separated by spaces. */
const anyOf = (...lists: string[]): string => `(?:${lists.join(' ').replaceAll(' ', '|')})`;
const inName = (...lists: string[]): RegExp => new RegExp(`(?:^|[_.-])${anyOf(...lists)}\\d*(?:$|[_.-])`, 'u');

const ACME_NAME = inName('certbot acme lego dehydrated letsencrypt');
const ACME_PROGRAM = /certbot|acme-companion|acme\.sh|go-acme|letsencrypt/u;
const BACKUP_NAME = inName(
  '(?:db|pg)?backups? restic borg(?:matic)? kopia duplicati duplicity pgbackrest barman wal-?g litestream rclone',
);
const BACKUP_PROGRAM = anyOf('restic borg wal-g pg_dump(?:all)? pg_basebackup mysqldump mariadb-dump mongodump');
const BACKUP_COMMAND = new RegExp(`(?:^|[\\s/])${BACKUP_PROGRAM}(?:\\s|$)`, 'u');
const JOB_NAME = inName(
  '(?:super)?cron(?:ic|d|tab|jobs?)? ofelia [a-z]*scheduler schedule (?:celery)?beat',
  '[a-z]*workers? queues? jobs? consumers? mailer sidekiq resque celery horizon runner',
  'prune cleanup housekeeping watchtower ddclient ddns',
);
const JOB_PROGRAM = anyOf(
  String.raw`crond? cron\.sh supercronic sidekiq (?:rq|celery|task)?worker beat horizon qcluster run_huey`,
  '(?:queue|schedule|jobs):(?:work|listen|run) messenger:consume restic borg wal-g',
);
const JOB_COMMAND = new RegExp(`(?:^|[\\s/])${JOB_PROGRAM}(?:\\s|$)`, 'u');
const BROKER_IMAGE = /^(?:rabbitmq|nats|(?:cp-)?kafka|redpanda|beanstalkd|memcached|(?:eclipse-)?mosquitto)$/u;
const MAIN_NAME = /^(?:app|web|server|api|frontend|backend)$/u;
const SERVER_NAME = inName(
  'app web www ui api admin front(?:end)? back(?:end)? [a-z]*server proxy gateway nginx',
  'websockets? ws streaming cable realtime php',
);
const SERVER_PROGRAM = anyOf(
  '[a-z]*server? web api https? httpd nginx caddy apache2? fpm[\\d.]* g?unicorn uvicorn daphne [auw]+sgi puma',
  'websockets? socketio port bind listen start rails\\ss',
);
const SERVER_COMMAND = new RegExp(`\\b${SERVER_PROGRAM}\\b`, 'u');
/** Services that share one of these images are not parts of one application. */
const BASE_IMAGE = /^(?:alpine|busybox|debian|ubuntu|node|python|php|ruby|golang)$/u;

/**
 * Returns true for a backup job, a scheduler, a queue worker, an ACME client, or a tunnel that no other service needs.
 * @param others The other services of the system.
 */
export function isJob(service: ServiceSigns, others: readonly ServiceSigns[] = []): boolean {
  const { name, image, command, hasPorts } = service;
  const line = command.join(' ');
  const names = [name, baseNameOf(image)];
  if (isTunnelImage(image)) return service.isContacted !== true;
  if (isProxy(image)) return false;
  if (ACME_NAME.test(name) || ACME_PROGRAM.test(`${image} ${line.replace(/ .*/su, '')}`)) return true;
  if (hasPorts || MAIN_NAME.test(name)) return false;
  // A backup that runs once, as before a migration, would still write to production's storage.
  if (isBackupJob(name, image)) return true;
  if (service.isInitialiser === true) return BACKUP_COMMAND.test(line);
  if (BROKER_IMAGE.test(baseNameOf(image))) return false;
  if (names.some((text) => JOB_NAME.test(text)) || JOB_COMMAND.test(line)) return true;
  if (callsDatabaseClient(image, line)) return true;
  const applications = detectApplications([image, ...others.map((other) => other.image)]);
  return applications.some(({ jobs }) => jobs.includes(name)) || isSecondProcess(service, others);
}

export const isBackupJob = (name: string, image: string): boolean =>
  [name, baseNameOf(image)].some((text) => BACKUP_NAME.test(text));

export function writesBackups({ name, image, command }: Pick<ServiceSigns, 'name' | 'image' | 'command'>): boolean {
  const line = command.join(' ');
  return isBackupJob(name, image) || BACKUP_COMMAND.test(line) || /(?:backup|dump)[\w-]*\.sh\b/u.test(line);
}

function servesRequests({ name, command, hasPorts, isContacted = false }: ServiceSigns): boolean {
  if (hasPorts || isContacted || command.length === 0) return true;
  return SERVER_NAME.test(name) || SERVER_COMMAND.test(command.join(' '));
}

/** A service that runs the application's image with another command, and answers no requests, works on its own. */
function isSecondProcess(service: ServiceSigns, others: readonly ServiceSigns[]): boolean {
  if (servesRequests(service) || BASE_IMAGE.test(baseNameOf(service.image))) return false;
  if (service.name === baseNameOf(service.image)) return false;
  // Other services depend on a migration or a worker too, which does not make it the application's server.
  const siblings = others
    .filter(({ image }) => repositoryOf(image) === repositoryOf(service.image))
    .filter(({ name, isInitialiser }) => isInitialiser !== true && !JOB_NAME.test(name));
  return siblings.some((sibling) => servesRequests(sibling) && sibling.command.join(' ') !== service.command.join(' '));
}
