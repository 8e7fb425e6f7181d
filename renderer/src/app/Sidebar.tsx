/** The sidebar, with the navigation entries, the open runs and long work. */
import type { LongTask } from '../../../electron/contract/long-task.ts';
import { Glyph } from '../components/Glyph.tsx';
import { StageMeter, useTasks } from '../components/LongTask.tsx';
import type { HomeView } from '../../../electron/contract/home.ts';
import { StatusIcon } from '../components/StatusLabels.tsx';
import { RUN_LABELS, TASK } from '../components/texts.ts';
import { useNavigation } from './navigation.ts';
import { routeToRun, routeToTask } from './route-to-work.ts';
import type { Entry } from './entries.ts';
import { NAVIGATION } from './texts.ts';

function TaskEntry({ task, home }: { task: LongTask; home: HomeView }) {
  const { go } = useNavigation();
  const hasEnded = task.state === 'ended';
  const title = hasEnded ? TASK.ended(task.title) : task.title;
  const stage = task.stages.find(({ state }) => state === 'running');
  return (
    <button type="button" className="rail-task" title={title} onClick={() => go(routeToTask(task, home))}>
      <span className={hasEnded ? 'st' : 'st c-blue'}>
        <Glyph tone={hasEnded ? 'grey' : 'blue'} shape={hasEnded ? 'confirmed' : undefined} />
        <span className="cut">{title}</span>
      </span>
      {stage !== undefined && !hasEnded && <StageMeter stage={stage} />}
    </button>
  );
}

/** @param settled True once queries that the home screen does not need may start. */
export function Sidebar({
  entries,
  current,
  home,
  settled,
  onPalette,
  onKeys,
}: {
  entries: readonly Entry[];
  current: Entry;
  home: HomeView | null;
  settled: boolean;
  onPalette(): void;
  onKeys(): void;
}) {
  const { go } = useNavigation();
  const tasks = useTasks(settled);
  const button = ({ name, title, icon: Icon, parts, badge: Badge }: Entry) => (
    <button
      key={name}
      type="button"
      aria-current={name === current.name ? 'page' : undefined}
      onClick={() => go(parts[0].route)}
    >
      <Icon size={16} strokeWidth={1.75} aria-hidden="true" />
      {title}
      {home !== null && <Badge home={home} settled={settled} />}
    </button>
  );
  return (
    <nav className="rail" aria-label={NAVIGATION.label}>
      {entries.filter(({ name }) => name !== 'laptop').map(button)}
      {home !== null && home.open_runs.length > 0 && (
        <>
          <hr />
          <h2 className="label rail-head">{NAVIGATION.openRuns}</h2>
          {home.open_runs.map((run) => (
            <button
              key={run.id}
              type="button"
              className="rail-run"
              title={run.title}
              onClick={() => go(routeToRun(run, home))}
            >
              <StatusIcon state={RUN_LABELS[run.state]} />
              <span className="title">{run.title}</span>
            </button>
          ))}
        </>
      )}
      <div className="foot">
        {home !== null && tasks.map((task) => <TaskEntry key={task.id} task={task} home={home} />)}
        <button type="button" className="row" onClick={onPalette}>
          <span>{NAVIGATION.search}</span>
          <kbd>Ctrl K</kbd>
        </button>
        <button type="button" className="row" onClick={onKeys}>
          <span>{NAVIGATION.shortcuts}</span>
          <kbd>?</kbd>
        </button>
      </div>
      <hr />
      {entries.filter(({ name }) => name === 'laptop').map(button)}
    </nav>
  );
}
