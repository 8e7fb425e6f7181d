/** Finds the described applications that a system runs. */
import type { Application } from './application.ts';
import { APPLICATIONS } from './catalogue.ts';

/** Returns an image's name without its tag and digest. */
export const repositoryOf = (image: string): string => image.replace(/@.*/u, '').replace(/:[^/]*$/u, '');

export const baseNameOf = (image: string): string => repositoryOf(image).replace(/^.*\//u, '');

function imagePattern({ detect }: Application): RegExp {
  const names = detect.images.map((name) => name.replaceAll('.', '\\.').replaceAll('*', '[^/]*'));
  return new RegExp(`(?:^|/)(?:${names.join('|')})$`, 'u');
}

const BY_IMAGE = APPLICATIONS.map((application) => ({ application, pattern: imagePattern(application) }));

export function applicationOfImage(image: string): Application | undefined {
  const repository = repositoryOf(image);
  return BY_IMAGE.find(({ pattern }) => pattern.test(repository))?.application;
}

/** @param settings The names of variables and secrets, and the paths of config files. */
export function detectApplications(images: readonly string[], settings: readonly string[] = []): Application[] {
  const byImage = images.flatMap((image) => applicationOfImage(image) ?? []);
  const bySetting = APPLICATIONS.filter(({ detect }) => settings.some((name) => detect.settings?.test(name)));
  return [...new Set([...byImage, ...bySetting])];
}
