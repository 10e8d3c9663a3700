// The uploads, restores and deletions of this tab. They go on while the user opens other pages.
import { endIfExpired } from '../session.js';
import { reload } from '../ui/data.js';
import { bytes, count, plural } from '../ui/format.js';
import { toast } from '../ui/toast.js';
import { h, useState, useWindowEvent } from '../ui/view.js';
import { button, card, progress } from '../ui/widgets.js';

export const TASKS_MAX = 100_000;
const RUNNING_MAX = 3;
const FAILURES_SHOWN = 5;
const REDRAW_MS = 200;

const running = new Set();
let queued = [];
let failed = [];
let finished = 0;
let redraw = null;

function changed() {
  redraw ??= setTimeout(() => {
    redraw = null;
    dispatchEvent(new Event('taskchange'));
  }, REDRAW_MS);
}

/** Queues tasks: objects with title, run({ signal, advance }), and size if they advance by bytes and not by objects. */
export function enqueue(tasks) {
  if (queued.length + failed.length + tasks.length > TASKS_MAX) {
    throw new Error(`The console handles up to ${count(TASKS_MAX)} files at a time.`);
  }
  queued = queued.concat(tasks);
  startQueued();
}

function startQueued() {
  while (running.size < RUNNING_MAX && queued.length > 0) {
    run({ ...queued.shift(), done: 0, controller: new AbortController() });
  }
  changed();
}

async function run(task) {
  const { signal } = task.controller;
  const advance = amount => {
    task.done += amount;
    changed();
  };
  running.add(task);
  try {
    await task.run({ signal, advance });
    finished++;
  } catch (error) {
    if (!signal.aborted && !endIfExpired(error)) {
      failed.push({ ...task, error });
    }
  }
  running.delete(task);
  startQueued();
  if (running.size === 0) {
    if (failed.length > 0) {
      toast(`${plural(failed.length, 'task')} failed. ${failed[0].error.message}`, 'warning');
    } else if (finished > 0) {
      toast(finished > 1 || signal.aborted ? `Finished ${plural(finished, 'task')}.` : `Finished: ${task.title}`);
    }
    finished = 0;
    reload();
  }
}

function cancelAll() {
  queued = [];
  failed = [];
  running.forEach(task => task.controller.abort());
  changed();
}

addEventListener('userchange', cancelAll);
addEventListener('beforeunload', event => running.size > 0 && event.preventDefault());

const line = task => h('div.task', { key: task.controller },
  h('span.text-truncate', {}, task.title),
  h('span.text-body-secondary', {},
    task.size === undefined ? plural(task.done, 'object') : `${bytes(task.done)} of ${bytes(task.size)}`),
  button('Cancel', () => task.controller.abort(), { icon: 'x-lg', kind: 'icon', name: `Cancel: ${task.title}` }),
  task.size > 0 && progress(task.done / task.size, task.title));

/** A card with the tasks that run or have failed. */
export function Tasks() {
  const [, update] = useState();
  useWindowEvent('taskchange', () => update({}));
  const total = finished + running.size + queued.length;
  return running.size + failed.length > 0 && card(
    running.size > 0
      ? `${count(finished)} of ${plural(total, 'task')} done`
      : `${plural(failed.length, 'task')} failed`,
    [
      [...running].map(line),
      failed.slice(0, FAILURES_SHOWN).map(task =>
        h('p.text-danger-emphasis.text-break', {}, `${task.title}: ${task.error.message}`)),
    ],
    [
      failed.length > 0 && button('Retry', () => enqueue(failed.splice(0)), { icon: 'arrow-clockwise' }),
      button(running.size > 0 ? 'Cancel all' : 'Clear', cancelAll),
    ]);
}
