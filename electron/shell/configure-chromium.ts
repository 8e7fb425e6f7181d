/** Sets Chromium's command-line switches. */
import { app } from 'electron';

/** Must be called once, before the `ready` event. */
export function configureChromium(usesNetwork: boolean): void {
  // As root, Chromium runs with --no-sandbox. Enabling the sandbox in that case kills every child process.
  if (!app.commandLine.hasSwitch('no-sandbox')) app.enableSandbox();
  // The app does not need a GPU, and a crashing GPU process has hung startup on machines without one.
  app.disableHardwareAcceleration();
  // The software fallback is not needed either: there is no 3D rendering, and initialising it slows every startup.
  app.commandLine.appendSwitch('disable-software-rasterizer');
  // Disable Chromium's background traffic. The console does not need a network.
  app.commandLine.appendSwitch('disable-background-networking');
  app.commandLine.appendSwitch('disable-component-update');
  app.commandLine.appendSwitch('disable-domain-reliability');
  app.commandLine.appendSwitch('no-pings');
  // Size the young generation (in MiB) of both processes to avoid a garbage collection before Home has rendered.
  addTo('js-flags', '--min-semi-space-size=16', ' ');
  // Run the unused network service in-process, which saves a process launch at startup. Tested on Linux.
  if (process.platform === 'linux' && !usesNetwork) addTo('enable-features', 'NetworkServiceInProcess2', ',');
}

/** Appends to any value from the command line, because Chromium uses only one occurrence of a switch. */
function addTo(list: string, item: string, between: string): void {
  const named = app.commandLine.getSwitchValue(list);
  app.commandLine.appendSwitch(list, named === '' ? item : `${named}${between}${item}`);
}
