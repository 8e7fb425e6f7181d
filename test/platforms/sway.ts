/** A real, headless Wayland compositor with two screens that reports each window's position. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chownSync, existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { vi } from 'vitest';
import { z } from 'zod';
import { waylandEnv } from './tabletop-windows.ts';

export const SCREENS = ['HEADLESS-1', 'HEADLESS-2'] as const;
const NOBODY = 65_534;

const TreeNode = z.object({
  name: z.string().nullable(),
  shell: z.string().optional(),
  visible: z.boolean().optional(),
  fullscreen_mode: z.int().optional(),
  get nodes() {
    return z.array(TreeNode);
  },
});
type TreeNode = z.infer<typeof TreeNode>;

export interface Sway {
  /** Environment for programs that run on this desktop. */
  env: Record<string, string>;
  /** Runs a sway(5) command. */
  command(line: string): void;
  /** Runs a program on this desktop. */
  run(program: string, ...words: string[]): void;
  windows(): { title: string | null; screen: string | null; isVisible: boolean; isFullScreen: boolean }[];
  stop(): Promise<void>;
}

const windowsBelow = (node: TreeNode): TreeNode[] =>
  node.shell === undefined ? node.nodes.flatMap(windowsBelow) : [node];

export async function startSway(): Promise<Sway> {
  const folder = mkdtempSync(join(tmpdir(), 'bs-test-sway-'));
  const isRoot = process.getuid?.() === 0; // Sway refuses to run as root.
  if (isRoot) chownSync(folder, NOBODY, NOBODY);
  writeFileSync(join(folder, 'config'), 'xwayland disable\nswaybg_command -\noutput * mode 1920x1080\n');
  const own = { PATH: '/usr/bin:/bin', XDG_RUNTIME_DIR: folder, SWAYSOCK: join(folder, 'sway.sock') };
  const sway = spawn('sway', ['--config', join(folder, 'config')], {
    env: { ...own, HOME: folder, WLR_BACKENDS: 'headless', WLR_HEADLESS_OUTPUTS: '2', WLR_RENDERER: 'pixman' },
    stdio: ['ignore', 'ignore', 'inherit'],
    ...(isRoot ? { uid: NOBODY, gid: NOBODY } : {}),
  });
  const ended = once(sway, 'exit');
  const sockets = [own.SWAYSOCK, join(folder, 'wayland-1')];
  await vi.waitUntil(() => sway.exitCode !== null || sockets.every((path) => existsSync(path)), 180_000);
  const env = waylandEnv(folder, 'wayland-1');
  const run = (program: string, ...words: string[]): string =>
    execFileSync(program, words, { env: { ...own, ...env }, encoding: 'utf8' });
  return {
    env,
    run,
    command: (line) => run('swaymsg', line),
    windows: () =>
      TreeNode.parse(JSON.parse(run('swaymsg', '--type', 'get_tree'))).nodes.flatMap((screen) =>
        windowsBelow(screen).map(({ name, visible, fullscreen_mode }) => ({
          title: name,
          screen: screen.name,
          isVisible: visible === true,
          isFullScreen: fullscreen_mode === 1,
        })),
      ),
    stop: async () => {
      sway.kill();
      await ended;
      rmSync(folder, { recursive: true, force: true });
    },
  };
}
