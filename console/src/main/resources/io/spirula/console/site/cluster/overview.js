import { get } from '../api.js';
import { chart } from '../ui/chart.js';
import { bytes, count, duration, milliseconds, operations, plural, rate } from '../ui/format.js';
import { h } from '../ui/view.js';
import { card, columns, figures, fill, heading, link, progress } from '../ui/widgets.js';
import { healthy } from './health.js';
import { problemCard } from './problems.js';

const PROBLEMS_MAX = 10;

export const overview = {
  path: '/overview', title: 'Overview', group: 'Cluster', icon: 'speedometer2', scope: 'monitor',
  load: () => Promise.all(['health/minimal', 'health/problems', 'task', 'history?points=240', 'health/usable_space']
    .map(path => get(`api/${path}`))),
  view: ({ data: [status, found, { executing_tasks: tasks }, history, usable] }) => [
    heading('Overview'),
    problems(found),
    totals(status, usable),
    tasks.length > 0 && card('Recovery and tasks', tasks.map(task),
      `Recovering ${rate(status.client_perf.recovering_bytes_per_sec)}`),
    charts(history),
  ],
};

function problems({ problems: all, total }) {
  const shown = all.filter(problem => !problem.muted).slice(0, PROBLEMS_MAX);
  return [
    all.every(problem => problem.severity === 'HEALTH_OK' && !problem.muted) && healthy(),
    shown.map(problem => problemCard(problem)),
    total > shown.length && h('p', {}, link('#/health', `${plural(total - shown.length, 'more problem')}`
      + `${all.some(problem => problem.muted) ? ', muted ones included' : ''}`)),
  ];
}

/** Returns the figure for free space. It depends on a pool's layout, and the fullest pool's comes first. */
function freeSpace([main, ...others], raw) {
  const used = fill(raw.total_used_raw_bytes / (raw.total_bytes || 1), 'Used capacity');
  if (!main) {
    return ['Raw space free', bytes(raw.total_avail_bytes), used];
  }
  return ['Usable space', bytes(main.bytes), [
    [`with ${main.layout}`, ...others.slice(0, 2).map(one => `or ${bytes(one.bytes)} with ${one.layout}`)].join(', '),
    h('div', {}, `${bytes(raw.total_avail_bytes)} of ${bytes(raw.total_bytes)} raw free`), used,
  ]];
}

function task({ name, progress: done, remaining_seconds: remaining }) {
  const title = name.replace('progress/', '');
  return h('div.mb-3', {},
    h('div.d-flex.flex-wrap.justify-content-between.mb-1', {}, h('span.text-break.me-3', {}, title),
      h('span', {}, `${done} %, ${remaining === null ? 'no estimate yet' : `about ${duration(remaining)} left`}`)),
    progress(done / 100, title));
}

function totals(status, usable) {
  const { osd_map: { osds }, df, pg_info: pgs, mon_status: mons, pools, mgr_map: mgr, gateways } = status;
  const pgsWith = word =>
    count(Object.entries(pgs.statuses).reduce((sum, [state, number]) => sum + (state.includes(word) ? number : 0), 0));
  const missing = pgs.object_stats.num_objects_degraded;
  return figures([
    freeSpace(usable, df.stats),
    ['OSDs up', `${osds.filter(osd => osd.up).length} of ${osds.length}`, `${osds.filter(osd => osd.in).length} in`],
    ['PGs clean', `${pgsWith('clean')} of ${pgsWith('')}`, `in ${plural(pools.length, 'pool')}`],
    ['Objects', count(pgs.object_stats.num_objects),
      missing === 0 ? 'all have their copies' : `${plural(missing, 'copy', 'copies')} missing`],
    ['Monitors', `${mons.quorum.length} of ${mons.monmap.mons.length}`, `in quorum; manager ${mgr.active_name}`],
    gateways.total > 0 && ['Gateways up', `${gateways.up} of ${gateways.total}`, link('#/gateways', 'List them')],
  ]);
}

function charts(history) {
  const one = (title, format, binary, series) => chart({
    title, format, binary, times: history.time, series: Object.entries(series).map(([name, of]) => [name, history[of]]),
  });
  return columns(
    one('Throughput', rate, true, { read: 'read_bytes_sec', written: 'write_bytes_sec' }),
    one('Operations', operations, false, { reads: 'read_op_per_sec', writes: 'write_op_per_sec' }),
    one('Capacity', bytes, true, { used: 'used_bytes' }),
    one('Commit latency', milliseconds, false, { mean: 'commit_latency_ms', worst: 'worst_commit_latency_ms' }));
}
