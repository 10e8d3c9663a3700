import { endIfExpired } from '../session.js';
import { useLayoutEffect, useState } from './view.js';

/** Loads all data that is shown again, as after a change. */
export const reload = () => dispatchEvent(new Event('reload'));

/**
 * Loads data for a component, and returns { data, error }. The last data stays while a load runs, and if it fails.
 *
 * @param inputs the values whose change makes the data load again
 * @param periodMs the pause between loads while the tab is visible; without it, only reload() repeats the load
 */
export function useData(load, inputs, periodMs) {
  const [state, setState] = useState({});
  useLayoutEffect(() => {
    let latest = 0;
    let timer;
    const schedule = () => {
      timer = periodMs && setTimeout(() => (document.hidden ? schedule() : run()), periodMs);
    };
    async function run() {
      clearTimeout(timer);
      const number = ++latest;
      const next = await Promise.resolve().then(load).then(data => ({ data }), error => ({ error }));
      if (number === latest && !(next.error && endIfExpired(next.error))) {
        setState(previous => ({ data: previous.data, ...next }));
        schedule();
      }
    }
    run();
    addEventListener('reload', run);
    return () => {
      latest++;
      clearTimeout(timer);
      removeEventListener('reload', run);
    };
  }, inputs);
  return state;
}
